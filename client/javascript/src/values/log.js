// Writes to the application's logger, or else to the console.

'use strict';

const {escaped} = require('./escapes.js');
const {copyForLog, reasonOf} = require('./reasons.js');

/** pino and the console would replace such a placeholder with the whole error. */
const PLACEHOLDER = /%(?=[%cdfijoOs])/g;

class Log {
    #logger;

    /** @param {import('../../api.js').ConnectionOptions['logger']} logger */
    constructor(logger) {
        this.#logger = logger;
    }

    /** @param {string} message */
    info(message) {
        (this.#logger ?? console).info(escaped(message));
    }

    /** @param {string} message */
    warn(message) {
        (this.#logger ?? console).warn(escaped(message));
    }

    /**
     * Adds the reason to the message, because some loggers ignore a second argument.
     * @param {'warn' | 'error'} level
     * @param {string} event
     * @param {unknown} error
     */
    failure(level, event, error) {
        const message = escaped(`${event}: ${reasonOf(error)}`);
        const copy = copyForLog(error);
        if (!copy) {
            (this.#logger ?? console)[level](message);
        } else if (this.#logger) {
            this.#logger[level](message.replace(PLACEHOLDER, '%%'), copy);
        } else {
            console[level](`${message}\n${copy.stack}`.trimEnd());
        }
    }
}

exports.Log = Log;

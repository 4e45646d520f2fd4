// Writes to the application's logger, or else to the console.

'use strict';

const {escaped} = require('./escapes.js');
const {reasonOf, stacksOf} = require('./reasons.js');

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
     * Adds the reason to the message, because some loggers ignore a second argument. The console does not get the
     * error, because it would print all its properties, such as the headers of a request.
     * @param {'warn' | 'error'} level
     * @param {string} event
     * @param {unknown} error
     */
    failure(level, event, error) {
        const message = escaped(`${event}: ${reasonOf(error)}`);
        if (this.#logger) {
            this.#logger[level](message.replace(PLACEHOLDER, '%%'), error);
        } else {
            console[level](`${message}\n${stacksOf(error)}`.trimEnd());
        }
    }
}

exports.Log = Log;

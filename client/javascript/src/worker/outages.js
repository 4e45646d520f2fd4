// Logs the start and the end of an outage once, however many of a worker's loops and runs meet it.

'use strict';

class Outages {
    /** @type {Map<object, string>} */
    #causes = new Map();
    #subject;
    #log;

    /** @param {string} subject @param {import('../connection/settings.js').Settings['log']} log */
    constructor(subject, log) {
        this.#subject = subject;
        this.#log = log;
    }

    get cause() {
        return [...this.#causes.values()].at(0);
    }

    /** @param {object} source the loop or the run @param {Error} error */
    onFailure(source, error) {
        if (this.#causes.size === 0) {
            this.#log.warn(`${this.#subject} waits for the cluster: ${error.message}`);
        }
        this.#causes.set(source, error.message);
    }

    /** @param {object} source */
    onSuccess(source) {
        const hadFailed = this.#causes.delete(source);
        if (hadFailed && this.#causes.size === 0) {
            this.#log.info(`${this.#subject} continues`);
        }
    }
}

exports.Outages = Outages;

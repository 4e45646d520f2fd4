// The retry policy and the time limit of a worker or a route. Each is a constant, or a function of the job.

'use strict';

/** @import * as api from '../../api.js' */
const {millis} = require('./fields.js');
const {refuseAsync, refusePromise, RetryPolicy} = require('./retry-policy.js');

/** @param {number} limit */
function checkedLimit(limit) {
    if (millis(limit) === 0) {
        throw new RangeError(`a time limit must be positive, but is ${limit}`);
    }
    return limit;
}

/** @template Given, Checked */
class HandlerOption {
    /** @type {Checked | undefined} */
    constant;
    /** @type {api.OfJob<Given> | undefined} */
    #function;
    #check;

    /** @param {Given | api.OfJob<Given> | undefined} given @param {(given: Given) => Checked} check */
    constructor(given, check) {
        this.#check = check;
        if (typeof given === 'function') {
            this.#function = /** @type {api.OfJob<Given>} */ (given);
        } else if (given !== undefined) {
            this.constant = check(given);
        }
    }

    /** @param {api.Job} job */
    of(job) {
        if (!this.#function) {
            return this.constant;
        }
        const given = refusePromise(this.#function(job));
        return given === undefined || given === null ? undefined : this.#check(given);
    }
}

class HandlerOptions {
    /** @param {api.HandlerOptions} options @param {string} owner for messages */
    constructor({retry, timeLimit}, owner) {
        refuseAsync('retry', retry);
        refuseAsync('timeLimit', timeLimit);
        this.owner = owner;
        this.retry = new HandlerOption(retry, (/** @type {api.RetryPolicy} */ given) => new RetryPolicy(given));
        this.timeLimit = new HandlerOption(timeLimit, checkedLimit);
        this.hasTimeLimit = timeLimit !== undefined && timeLimit !== Infinity;
    }
}

exports.HandlerOptions = HandlerOptions;

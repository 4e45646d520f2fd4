// Decides how often, and after which delays, a handler's failures are retried.

'use strict';

/** @import * as api from '../../api.js' */
const {Retry} = require('./errors.js');
const {checkOptions, millis} = require('./fields.js');
const {kindOf} = require('./json.js');

const LONGEST_DELAY_MS = 366 * 86_400_000;
/** So many doublings take any delay beyond the longest one. */
const MAX_DOUBLINGS = 64;

/**
 * Refuses a promise, whose rejection must not end the process.
 * @template T
 * @param {T} value
 */
function refusePromise(value) {
    if (kindOf(value) === 'Promise') {
        Promise.resolve(value).catch(() => {});
        throw new TypeError('the function has returned a promise; it must not be async');
    }
    return value;
}

/** @param {string} option @param {unknown} value */
function refuseAsync(option, value) {
    if (kindOf(value) === 'AsyncFunction') {
        throw new TypeError(`the function for ${option} must not be async`);
    }
}

/** @param {boolean} holds @param {string} expectation @param {unknown} value */
function check(holds, expectation, value) {
    if (!holds) {
        const shown = typeof value === 'number' ? value : `of the type ${kindOf(value)}`;
        throw new RangeError(`in a retry policy, ${expectation}, but is ${value === undefined ? 'missing' : shown}`);
    }
}

/** @param {unknown} value @param {number} least */
const isAtLeast = (value, least) => typeof value === 'number' && value >= least;

/** @param {unknown} value */
const isClass = value => typeof value === 'function' && value.prototype !== undefined;

class RetryPolicy {
    #delay;
    #maxDelay;
    #jitter;
    #rejectOn;

    /** @param {api.RetryPolicy} options */
    constructor(options) {
        if (kindOf(options) !== 'Object') {
            throw new TypeError(`retry needs a policy such as {attempts: 3, delay: 5000}, not a ${kindOf(options)}`);
        }
        checkOptions(options, 'attempts delay maxDelay jitter rejectOn');
        const {delay, maxDelay = Infinity, jitter = 0.25, rejectOn = []} = options;
        const attempts = options.attempts ?? undefined;
        refuseAsync('delay', delay);
        const firstDelay = typeof delay === 'function' ? 0 : delay;
        if (attempts !== undefined) {
            check(Number.isInteger(attempts) && attempts > 0, 'attempts must be a positive whole number', attempts);
        }
        check(isAtLeast(firstDelay, 0), 'delay must be milliseconds, such as 5000, or a function', delay);
        check(isAtLeast(maxDelay, firstDelay), 'maxDelay must not be below delay', maxDelay);
        check(isAtLeast(jitter, 0) && jitter <= 1, 'jitter must be from 0 to 1', jitter);
        if (!Array.isArray(rejectOn) || !rejectOn.every(isClass)) {
            throw new TypeError('in a retry policy, rejectOn must be an array of error classes');
        }
        this.attempts = attempts;
        this.#delay = delay;
        this.#maxDelay = maxDelay;
        this.#jitter = jitter;
        this.#rejectOn = [...rejectOn];
    }

    /** @param {unknown} error */
    rejects(error) {
        return !(error instanceof Retry) && this.#rejectOn.some(type => error instanceof type);
    }

    /** @param {number} attempt */
    isExhausted(attempt) {
        return attempt >= (this.attempts ?? Infinity);
    }

    /**
     * The jitter comes after maxDelay, so that the jobs that have reached it still spread.
     * @param {number} attempt
     * @param {unknown} error
     * @param {number} random from 0 to 1
     */
    delayAfter(attempt, error, random) {
        const delay = this.#delay;
        const doublings = Math.min(attempt - 1, MAX_DOUBLINGS);
        const grown = typeof delay === 'function' ? refusePromise(delay(attempt, error)) : delay * 2 ** doublings;
        check(isAtLeast(grown, 0), 'delay must be a number that is not negative', grown);
        const capped = Math.min(millis(grown), this.#maxDelay);
        return Math.min(millis(capped * (1 + this.#jitter * random)), LONGEST_DELAY_MS);
    }
}

exports.LONGEST_DELAY_MS = LONGEST_DELAY_MS;
exports.refuseAsync = refuseAsync;
exports.refusePromise = refusePromise;
exports.RetryPolicy = RetryPolicy;

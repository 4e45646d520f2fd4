// Applies a client's middleware to sends and to handlers.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {NewJob} from './fields.js' */
const {callToEnd} = require('./early-return.js');
const {checkObject, encode} = require('./fields.js');
const {Invocation} = require('./invocation.js');

/** @param {api.Middleware} candidate */
function isMiddleware(candidate) {
    const methods = [candidate?.send, candidate?.run].filter(method => method !== undefined);
    return methods.length > 0 && methods.every(method => typeof method === 'function');
}

class MiddlewareChain {
    #senders;
    #runners;

    /** @param {readonly api.Middleware[]} list */
    constructor(list = []) {
        if (!Array.isArray(list) || !list.every(isMiddleware)) {
            throw new TypeError('middleware must be an array of objects that have a method send, run or both');
        }
        this.#senders = list.flatMap(each => each.send?.bind(each) ?? []);
        this.#runners = list.flatMap(each => each.run?.bind(each) ?? []);
    }

    get wrapsSends() {
        return this.#senders.length > 0;
    }

    /**
     * Applies the middleware, validates the fields, and passes them to an action, whose error no middleware can hide.
     * @template T
     * @param {string} queue
     * @param {api.Fields} fields
     * @param {(encoded: NewJob['fields']) => Promise<T>} action
     */
    send(queue, fields, action) {
        return this.wrapsSends
            ? this.aroundSend(queue, fields, changed => action(encode(changed)))
            : action(encode(fields));
    }

    /**
     * Returns the validated fields of each job.
     * @param {string} queue
     * @param {api.Fields[]} jobs
     */
    async applyToAll(queue, jobs) {
        const encoded = [];
        for (const fields of jobs) {
            encoded.push(await this.aroundSend(queue, fields, encode));
        }
        return encoded;
    }

    /**
     * Leaves the validation to the action.
     * @template T
     * @param {string} queue
     * @param {api.Fields} fields
     * @param {(changed: api.Fields) => T | Promise<T>} action
     */
    async aroundSend(queue, fields, action) {
        checkObject(fields);
        const outgoing = {queue, fields: {...fields}};
        Object.defineProperty(outgoing, 'queue', {writable: false});
        const invocation = new Invocation(this.#senders, outgoing, async () => action(outgoing.fields), {
            mustAwait: false,
        });
        await invocation.run();
        return /** @type {Promise<T>} */ (invocation.result);
    }

    /**
     * An early return becomes an error inside the middleware, which can then roll back.
     * @param {api.Handler} handler
     * @returns {api.Handler}
     */
    wrap(handler) {
        if (this.#runners.length === 0) {
            return job => callToEnd(handler, job);
        }
        return job => new Invocation(this.#runners, job, () => callToEnd(handler, job), {mustAwait: true}).run();
    }
}

exports.MiddlewareChain = MiddlewareChain;

// Applies a client's middleware to sends and to handlers.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {NewJob} from './fields.js' */
const {checkObject, encode} = require('./fields.js');
const {Invocation} = require('./invocation.js');
const {isUnreadable} = require('./unreadable.js');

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

    /** @param {api.Handler} handler @returns {api.Handler} */
    wrap(handler) {
        if (this.#runners.length === 0) {
            return handler;
        }
        return async job => {
            const invocation = new Invocation(this.#runners, job, async () => handler(job), {mustAwait: true});
            await invocation.run();
            // A job whose handler was canceled or never reached is not done just because the error was caught.
            await invocation.result?.catch(error => {
                if (job.signal.aborted || isUnreadable(job, error)) {
                    throw error;
                }
            });
        };
    }
}

exports.MiddlewareChain = MiddlewareChain;

// Iterates over a queue's jobs, and reads each page when it is needed.

'use strict';

const {checkOptionsObject} = require('../values/fields.js');
const {statusOf} = require('./job-handle.js');
const {MAX_RECORDS, pages} = require('./job-store.js');
const {checkedStates, LISTED, STORED} = require('./states.js');

const NOT_AN_ARRAY = 'listJobs returns no array; use for await, or await Array.fromAsync(queue.listJobs())';

class Listing {
    #store;
    #query;

    /**
     * @param {import('./job-store.js').JobStore} store
     * @param {string | readonly string[]} states
     * @param {{newestFirst?: boolean}} options
     */
    constructor(store, states = LISTED, options = {}) {
        checkOptionsObject(options, 'newestFirst');
        const {newestFirst = false} = options;
        this.#store = store;
        this.#query = {states: checkedStates(states, STORED), newestFirst, count: MAX_RECORDS};
        if (newestFirst && this.#query.states.length > 1) {
            throw new TypeError('newestFirst needs a single state');
        }
    }

    async *[Symbol.asyncIterator]() {
        for await (const records of pages(this.#store, this.#query)) {
            yield* records.map(record => statusOf(this.#store, record));
        }
    }

    // Without these, a listing would pass for an array without jobs.

    get length() {
        throw new TypeError(NOT_AN_ARRAY);
    }

    get 0() {
        throw new TypeError(NOT_AN_ARRAY);
    }

    toJSON() {
        throw new TypeError(NOT_AN_ARRAY);
    }
}

exports.Listing = Listing;

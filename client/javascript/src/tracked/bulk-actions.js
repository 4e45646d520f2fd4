// Cancels or retries the jobs that are in one state, page by page.

'use strict';

/** @import {JobRecord} from './job-record.js' */
/** @import {JobStore} from './job-store.js' */
const {JobsError, kindOf} = require('../values/errors.js');
const {isRefusal} = require('./errors.js');
const {isJobId, keyReference, MAX_RECORDS, pages, suffixOf} = require('./job-store.js');
const {checkedState, RETRIABLE, STORED} = require('./states.js');

/**
 * Returns the ID of a job's message as one number.
 * @param {JobRecord} record
 */
function orderOf({position}) {
    const [time, sequence] = suffixOf(String(position)).split('-');
    return (BigInt(time) << 64n) + BigInt(sequence);
}

class BulkActions {
    #store;
    #action;
    #states;
    #result = {changed: 0, refused: 0, superseded: 0, uncertain: 0};

    /** @param {JobStore} store @param {'cancel' | 'retry'} action @param {string} state */
    constructor(store, action, state) {
        this.#store = store;
        this.#action = action;
        this.#states = [checkedState(state, action === 'retry' ? RETRIABLE : STORED)];
    }

    async run() {
        const {value: newest} = await pages(this.#store, {states: this.#states, newestFirst: true, count: 1}).next();
        try {
            if (newest) {
                await this.#changeUpTo(orderOf(newest[0]));
            }
            return this.#result;
        } catch (cause) {
            const event = `${this.#action}All has failed after changing at least ${this.#result.changed} jobs`;
            throw new JobsError(`${event}: ${cause.message}`, {cause, kind: kindOf(cause)});
        }
    }

    /**
     * Without a bound, jobs that keep dying would be requeued forever.
     * @param {bigint} last
     */
    async #changeUpTo(last) {
        for await (const page of pages(this.#store, {states: this.#states, newestFirst: false, count: MAX_RECORDS})) {
            const references = page.filter(record => orderOf(record) <= last).map(record => record.reference);
            const superseded = await this.#findSuperseded(references.filter(isJobId));
            this.#result.superseded += superseded.length;
            await this.#change(references.filter(reference => !superseded.includes(reference)));
            if (references.length < page.length) {
                return;
            }
        }
    }

    /** @param {string[]} ids */
    async #findSuperseded(ids) {
        if (this.#action !== 'retry' || !this.#states.includes('dead') || ids.length === 0) {
            return [];
        }
        const latest = await this.#store.get(ids.map(suffixOf).map(keyReference), false);
        return ids.filter((id, i) => latest[i].reference !== id);
    }

    /** @param {string[]} references */
    async #change(references) {
        const verdicts = references.length > 0 ? await this.#store[this.#action](references, this.#states) : [];
        for (const verdict of verdicts) {
            if (verdict === 'changed' || verdict === 'uncertain') {
                this.#result[verdict]++;
            } else if (typeof verdict === 'string' && isRefusal(verdict)) {
                this.#result.refused++;
            }
        }
        const failure = verdicts.find(verdict => typeof verdict !== 'string');
        if (failure) {
            throw failure;
        }
    }
}

exports.BulkActions = BulkActions;

// Finds and changes a queue's jobs in the cluster.

'use strict';

/** @import {Link} from '../connection/link.js' */
/** @import {JobStore, Query, Verdict} from './job-store.js' */
/** @import {Waiter} from './waiter.js' */
const {hasCode, isRetriable} = require('../values/errors.js');
const {explained} = require('../setup/remedies.js');
const {isJobId, isKey, suffixOf} = require('./job-store.js');
const {parseRecord} = require('./records.js');
const {WAITING} = require('./states.js');

/** @param {Link} link @param {string} name @param {string} queue @param {import('../values/fields.js').Command} words */
async function read(link, name, queue, words) {
    try {
        return await link.call(name, queue, ...words);
    } catch (error) {
        throw explained(error, queue, 'read');
    }
}

/** @param {Link} link @param {string} queue @param {string[]} references @param {boolean} isFull */
async function lookUp(link, queue, references, isFull) {
    const records = await read(link, 'XJOBGET', queue, isFull ? ['FULL', ...references] : references);
    return references.map((reference, i) => parseRecord(records[i], reference));
}

/** Cancels or retries one job. */
class Change {
    /** @type {Verdict | undefined} */
    verdict;
    #hasLostReply = false;

    /** @param {string[]} command @param {boolean} isRepeatable whether it is safe to repeat after a lost reply */
    constructor(command, isRepeatable) {
        this.command = command;
        this.isRepeatable = isRepeatable;
    }

    /** @param {[number, Buffer] | Error} reply */
    onReply(reply) {
        if (Array.isArray(reply)) {
            const verdict = reply[0] === 1 ? 'changed' : String(reply[1]);
            const mayBeOwnWork = this.#hasLostReply && (verdict === 'canceled' || verdict === 'unknown');
            this.verdict = mayBeOwnWork ? 'uncertain' : verdict;
        } else if (hasCode(reply, 'UNCERTAIN')) {
            this.#hasLostReply = true;
            this.verdict = this.isRepeatable ? undefined : 'uncertain';
        } else if (!isRetriable(reply)) {
            this.verdict = reply;
        }
    }
}

/** @implements {JobStore} */
class ClusterStore {
    #link;
    #lazyQueues;
    #calls;
    #warnings;
    #poller;

    /**
     * @param {string} queue
     * @param {import('../producer/producer.js').Producer} producer
     * @param {{add: (waiter: Waiter) => void}} poller
     */
    constructor(queue, {link, setup, calls, warnings}, poller) {
        this.queue = queue;
        this.#link = link;
        this.#lazyQueues = setup.lazyQueues;
        this.#calls = calls;
        this.#warnings = warnings;
        this.#poller = poller;
    }

    /** @template T @param {Promise<T>} call */
    track(call) {
        return this.#calls.track(call);
    }

    /** @param {Waiter} waiter */
    watch(waiter) {
        this.#poller.add(waiter);
    }

    /** @param {string[]} references @param {boolean} isFull */
    async get(references, isFull) {
        const records = await this.#repeat(() => lookUp(this.#link, this.queue, references, isFull));
        for (const {state, reference} of records) {
            if (state === 'unknown' && isKey(reference)) {
                this.#warnings.onUnknownKey(this.queue, suffixOf(reference));
            }
        }
        return records;
    }

    /** @param {string} cursor @param {Query} query */
    async list(cursor, {states, newestFirst, count}) {
        const words = [cursor, count, ...(newestFirst ? ['REV'] : []), ...states];
        /** @type {[Buffer, unknown[][]]} */
        const [next, records] = await this.#repeat(() => read(this.#link, 'XJOBLIST', this.queue, words));
        return {cursor: String(next), records: records.map(record => parseRecord(record))};
    }

    /** @param {string[]} references @param {string[]} states */
    cancel(references, states) {
        const isForProducers = references.every(isJobId) && states.every(state => WAITING.includes(state));
        const changes = references.map(reference => new Change(['XJOBCANCEL', this.queue, reference, ...states], true));
        return this.#apply(changes, isForProducers ? 'add' : 'manage');
    }

    /** @param {string[]} references @param {string[]} states */
    retry(references, states) {
        // A repeat could requeue a job that has died again meanwhile.
        const changes = references.map(reference => new Change(['XJOBRETRY', this.queue, reference, ...states], false));
        return this.#apply(changes, 'manage');
    }

    /** @param {Change[]} changes @param {'add' | 'manage'} right */
    async #apply(changes, right) {
        const attempt = () => this.#send(changes.filter(change => !change.verdict));
        const failure = await this.#repeat(attempt).catch(error => error);
        /** @type {Verdict[]} */
        const verdicts = changes.map(change => change.verdict ?? failure);
        return verdicts.map(verdict => (typeof verdict === 'string' ? verdict : explained(verdict, this.queue, right)));
    }

    /** @param {Change[]} changes */
    async #send(changes) {
        const replies = await this.#link.pipeline(changes.map(change => change.command));
        changes.forEach((change, i) => change.onReply(replies[i]));
        const undecided = changes.findIndex(change => !change.verdict);
        if (undecided >= 0) {
            throw replies[undecided];
        }
    }

    /** @template T @param {() => Promise<T>} attempt */
    #repeat(attempt) {
        return this.#link.retry(() => this.#lazyQueues.declare(this.queue).then(attempt));
    }
}

exports.ClusterStore = ClusterStore;
exports.lookUp = lookUp;

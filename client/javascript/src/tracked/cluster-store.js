// Finds and changes a queue's jobs in the cluster.

'use strict';

/** @import {Link} from '../connection/link.js' */
/** @import {JobStore, Query, Verdict} from './job-store.js' */
/** @import {Waiter} from './waiter.js' */
const {hasCode, isRetriable} = require('../values/errors.js');
const {PLAIN_ID, scheduledStream} = require('../values/fields.js');
const {explained} = require('../setup/remedies.js');
const {isRefusal} = require('./errors.js');
const {History} = require('./history.js');
const {isKey, isPosition, suffixOf} = require('./job-store.js');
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

/** @param {string[]} references @param {string[]} states */
function rightToCancel(references, states) {
    return !references.some(isPosition) && states.every(state => WAITING.includes(state)) ? 'add' : 'manage';
}

/** Cancels or retries one job. */
class Change {
    /** @type {Verdict | undefined} */
    verdict;
    #hasLostReply = false;

    /**
     * @param {string[]} command
     * @param {boolean} isRepeatable whether it is safe to repeat after a lost reply
     * @param {(verdict: string) => boolean} hidesEffect whether a repeat can get this after a successful first try
     */
    constructor(command, isRepeatable, hidesEffect = verdict => verdict === 'canceled' || verdict === 'unknown') {
        this.command = command;
        this.isRepeatable = isRepeatable;
        this.hidesEffect = hidesEffect;
    }

    /** @param {[number, Buffer] | Error} reply */
    onReply(reply) {
        if (Array.isArray(reply)) {
            const verdict = reply[0] === 1 ? 'changed' : String(reply[1]);
            this.verdict = this.#hasLostReply && this.hidesEffect(verdict) ? 'uncertain' : verdict;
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
    plainId = PLAIN_ID;
    #link;
    #setup;
    #producer;
    #poller;

    /**
     * @param {string} queue
     * @param {import('../producer/producer.js').Producer} producer
     * @param {{add: (waiter: Waiter) => void}} poller
     */
    constructor(queue, producer, poller) {
        this.queue = queue;
        this.#link = producer.link;
        this.#setup = producer.setup;
        this.#producer = producer;
        this.#poller = poller;
    }

    /** @template T @param {Promise<T>} call */
    track(call) {
        return this.#producer.calls.track(call);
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
                this.#producer.warnings.onUnknownKey(this.queue, suffixOf(reference));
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
        const changes = references.map(reference => new Change(['XJOBCANCEL', this.queue, reference, ...states], true));
        return this.#apply(changes, rightToCancel(references, states));
    }

    /** @param {string} reference @param {string[]} states @returns {Promise<Verdict>} */
    async cancelWithEarlier(reference, states) {
        const command = ['XJOBCANCEL', this.queue, reference, 'EARLIER', ...states];
        // By the key, a repeat could reach a later job. The reply names only the state of the latest one.
        const change = new Change(command, !isKey(reference), each => each !== 'changed' && !isRefusal(each));
        const [verdict] = await this.#apply([change], rightToCancel([reference], states));
        return verdict;
    }

    /** @param {string} key */
    async scheduledPosition(key) {
        const command = ['XINFO', 'SCHEDULED', scheduledStream(this.queue), 'KEY', key];
        const [message] = await this.#repeat(() => this.#link.call(...command));
        return message && `scheduled:${message[0]}`;
    }

    /** @param {string} position */
    async runNow(position) {
        const [verdict] = await this.#apply([new Change(['XJOBRETRY', this.queue, position, 'NOW'], false)], 'manage');
        return verdict;
    }

    /** @param {string} reference @param {string} [group] */
    failures(reference, group) {
        return this.#repeat(() => new History(this.#link, this.#setup).failures(this.queue, reference, group));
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
        return this.#link.retry(() => this.#setup.lazyQueues.declare(this.queue).then(attempt));
    }
}

exports.ClusterStore = ClusterStore;
exports.lookUp = lookUp;

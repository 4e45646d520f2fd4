// Carries out a queue's calls on the cluster.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {Backend} from './queue.js' */
const {hasCode, SendError} = require('../values/errors.js');
const {asMap, required, scheduledStream, TIME} = require('../values/fields.js');
const {Job} = require('../values/job.js');
const {Link} = require('../connection/link.js');
const {ClusterStore} = require('../tracked/cluster-store.js');
const {explained} = require('../setup/remedies.js');
const {JobHandle} = require('../tracked/job-handle.js');
const {JobPoller} = require('../tracked/job-poller.js');
const {isIssuedId, keyReference} = require('../tracked/job-store.js');
const {parseMessage} = require('../tracked/records.js');
const {isRule} = require('../tracked/recurring-jobs.js');
const {checkedKey, isValidKey} = require('../tracked/submission.js');
const {callingRun} = require('../worker/job-run.js');

/** A worker shows itself every ten seconds. */
const LIVE_WORKER_MS = 30_000;

/** @param {Buffer | undefined} time */
const ruleOf = time => (isRule(time) ? String(time).replace(/ skip-if-\w+$/, '') : undefined);

/** @implements {Backend} */
class ClusterBackend {
    #link;
    #setup;
    #producer;

    /**
     * @param {Link} link
     * @param {import('../setup/setup.js').Setup} setup
     * @param {import('../producer/producer.js').Producer} producer
     */
    constructor(link, setup, producer) {
        this.#link = link;
        this.#setup = setup;
        this.#producer = producer;
        this.poller = new JobPoller(new Link(link.settings), setup.lazyQueues);
    }

    /** @template T @param {Promise<T>} call */
    track(call) {
        return this.#producer.calls.track(call);
    }

    /** @param {import('../values/fields.js').NewJob[]} jobs @param {string} [deduplicationId] */
    add(jobs, deduplicationId) {
        return this.#producer.send(jobs, deduplicationId);
    }

    /** @param {string} queue @param {import('../tracked/submission.js').SubmittedJob[]} jobs */
    async submit(queue, jobs) {
        this.#setup.noteTracking(queue, Promise.resolve(true));
        const caller = callingRun()?.job;
        const ids = await this.#producer.send(jobs).catch(error => {
            throw new SendError(explained(error.cause, queue, 'add'), error.added, error.uncertain);
        });
        const idsForNow = ids.filter((_, i) => !jobs[i].submission.time && !jobs[i].submission.predecessor);
        if (caller?.queue === queue && idsForNow.includes(caller.id)) {
            this.#producer.warnings.onOwnKeySubmitted(caller);
        }
        return ids;
    }

    /** @param {string} queue */
    store(queue) {
        return new ClusterStore(queue, this.#producer, this.poller);
    }

    /** @param {import('../values/fields.js').NewJob} job @param {api.Overlap} [overlap] */
    async addRecurring(job, overlap = 'skip-if-waiting') {
        const time = overlap === 'allow' ? job.time : `${job.time} ${overlap}`;
        await this.#producer.send([{...job, time}]);
    }

    /** @param {string} queue @param {string} key */
    async cancel(queue, key) {
        const byId = isIssuedId(required(key)) ? await JobHandle.cancelIfId(this.store(queue), key) : undefined;
        return byId === undefined ? this.#cancelKey(queue, key) : byId;
    }

    /** @param {string} queue @param {string} key */
    async #cancelKey(queue, key) {
        let isUncertain = false;
        await this.#link.retry(() => this.#setup.checked(queue, true));
        /** @param {Error} error */
        const onFailure = error => {
            isUncertain ||= hasCode(error, 'UNCERTAIN');
        };
        const attempt = () => this.#cancelOnce(queue, key);
        const count = await this.#link.retry(attempt, {onFailure});
        if (count > 0) {
            return true;
        }
        return isUncertain ? null : false;
    }

    /**
     * Returns how many jobs it has canceled.
     * @param {string} queue
     * @param {string} key
     */
    async #cancelOnce(queue, key) {
        if (!key.isWellFormed() && (await this.#setup.isTracked(queue))) {
            // Once encoded, it could equal the key of a tracked job, which XCANCEL would delete.
            checkedKey(key);
        }
        const cancelPlain = ['XCANCEL', scheduledStream(queue), key];
        if (isValidKey(key) && (await this.#setup.isTracked(queue))) {
            try {
                return await this.#cancelBothKinds(queue, key, cancelPlain);
            } catch (error) {
                // A right on the schedule is enough for plain jobs.
                if (!hasCode(error, 'NOGROUP', 'NOPERM')) {
                    throw error;
                }
            }
        }
        return this.#link.call(...cancelPlain);
    }

    /** @param {string} queue @param {string} key @param {string[]} cancelPlain @returns {Promise<number>} */
    async #cancelBothKinds(queue, key, cancelPlain) {
        const cancelTracked = ['XJOBCANCEL', queue, keyReference(key), 'EARLIER'];
        const [[tracked], plain] = await this.#link.transaction([cancelTracked, cancelPlain]);
        return tracked + plain;
    }

    /** @param {string} queue @param {string | undefined} namedGroup @param {boolean} isPaused */
    async setPaused(queue, namedGroup, isPaused) {
        try {
            await this.#link.retry(async () => {
                const group = await this.#setup.group(queue, namedGroup);
                await this.#link.call('XGROUP', isPaused ? 'PAUSE' : 'RESUME', queue, group);
            });
        } catch (error) {
            throw hasCode(error, 'NOPERM') ? explained(error, queue, 'manage') : error;
        }
    }

    /** @param {string} queue @param {string} [namedGroup] */
    isPaused(queue, namedGroup) {
        return this.#link.retry(async () => {
            const group = await this.#setup.group(queue, namedGroup);
            const waiting = asMap(await this.#link.call('XINFO', 'WAITING', queue, group, 'FULL'));
            return waiting['paused-since'] > 0;
        });
    }

    /** @param {string} queue @param {number} most */
    async scheduled(queue, most) {
        await this.#link.retry(() => this.#setup.checked(queue, true));
        const stream = scheduledStream(queue);
        const found = new Map();
        let cursor = '0';
        do {
            const count = Math.min(100, most - found.size);
            const command = ['XINFO', 'SCHEDULED', stream, count, 'CURSOR', cursor, 'FULL'];
            const [next, page] = await this.#link.ask(...command);
            const reads = page.map((/** @type {Buffer[]} */ [id]) => this.#link.ask('XRANGE', stream, id, id));
            const messages = await Promise.all(reads);
            for (const [id, time, skippedRuns] of page) {
                for (const [, words] of messages.shift()) {
                    const {jobId, stored} = parseMessage(words);
                    found.set(String(id), {
                        job: new Job(queue, jobId ?? String(id), stored, async () => 0),
                        nextRun: time === null ? undefined : new Date(time),
                        rule: ruleOf(stored[TIME]),
                        skippedRuns,
                    });
                }
            }
            cursor = String(next);
        } while (cursor !== '0' && found.size < most);
        return [...found.values()];
    }

    /** @param {string} queue @param {string} [namedGroup] @returns {Promise<api.WorkerInfo[]>} */
    workers(queue, namedGroup) {
        return this.#link.retry(async () => {
            const group = await this.#setup.group(queue, namedGroup);
            /** @type {unknown[][]} */
            const consumers = await this.#link.call('XINFO', 'CONSUMERS', queue, group);
            const live = consumers.map(asMap).filter(({idle}) => idle < LIVE_WORKER_MS);
            const workers = live.map(({name, pending}) => ({name: String(name), running: pending}));
            return workers.sort((one, other) => (one.name < other.name ? -1 : 1));
        });
    }

    /** @param {string} queue @param {string} [namedGroup] */
    counts(queue, namedGroup) {
        return this.#link.retry(async () => {
            const group = await this.#setup.group(queue, namedGroup);
            const waiting = asMap(await this.#link.call('XINFO', 'WAITING', queue, group, 'FULL'));
            const {deadletter} = asMap(await this.#link.call('XINFO', 'CONFIG', queue, group));
            const deadLetters = deadletter?.length ? await this.#link.call('XLEN', deadletter) : 0;
            return {
                scheduled: await this.#link.call('XLEN', scheduledStream(queue)),
                ready: waiting.ready,
                running: waiting['in-flight'],
                retrying: waiting.retrying,
                dead: deadLetters + waiting.exhausted,
            };
        });
    }
}

exports.ClusterBackend = ClusterBackend;

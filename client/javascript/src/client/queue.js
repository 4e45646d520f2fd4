// Sends the jobs of one queue.

'use strict';

/** @import * as api from '../../api.js' */
/** @import {NewJob} from '../values/fields.js' */
/** @import {Row} from '../producer/outbox-row.js' */
/** @import {SubmittedJob} from '../tracked/submission.js' */
const {checkOptions, encode, refuseExtra, required, timeText, wellFormed, withUnits} = require('../values/fields.js');
const {Outbox} = require('./outbox.js');
const {BulkActions} = require('../tracked/bulk-actions.js');
const {checkedJobId} = require('../tracked/history.js');
const {JobHandle} = require('../tracked/job-handle.js');
const {refuseHiddenId, refusePlainId} = require('../tracked/job-store.js');
const {Listing} = require('../tracked/listing.js');
const {Submission} = require('../tracked/submission.js');
const {checkOrder} = require('../worker/queue-order.js');

/**
 * The cluster, or the test client's memory.
 * @typedef {object} Backend
 * @property {<T>(call: Promise<T>) => Promise<T>} track makes closing wait for a call
 * @property {(jobs: NewJob[], deduplicationId?: string) => Promise<string[]>} add
 * @property {(job: NewJob, overlap?: api.Overlap) => Promise<void>} addRecurring
 * @property {(queue: string, key: string) => Promise<boolean | null>} cancel
 * @property {(queue: string, most: number) => Promise<api.ScheduledJob[]>} scheduled
 * @property {(queue: string, group?: string) => Promise<api.JobCounts>} counts
 * @property {(queue: string, group?: string) => Promise<api.WorkerInfo[]>} workers
 * @property {(queue: string, jobs: SubmittedJob[]) => Promise<string[]>} submit
 * @property {(queue: string) => import('../tracked/job-store.js').JobStore} store
 * @property {(queue: string, group: string | undefined, isPaused: boolean) => Promise<void>} setPaused
 * @property {(queue: string, group?: string) => Promise<boolean>} isPaused
 * @property {(row: Row) => Promise<void>} [recordRow] gets each row that an outbox has inserted
 */

const OVERLAPS = ['allow', 'skip-if-waiting', 'skip-if-unfinished'];

/** @param {unknown[]} extra the arguments after the fields of a plain job */
function refuseOptions(extra) {
    if (extra.length === 1 && Object(extra[0]).jobId !== undefined) {
        throw new TypeError("unknown option 'jobId'; use submit(fields, {key}), and find the job with queue.job(key)");
    }
    refuseExtra(extra, 'a job has no options, so use sendIn for a delay, submit for a key, and declare for attempts');
}

/** @implements {api.Queue} */
class Queue {
    #backend;
    #middleware;

    /**
     * @param {string} name
     * @param {string | undefined} group
     * @param {Backend} backend
     * @param {import('../values/middleware.js').MiddlewareChain} middleware
     */
    constructor(name, group, backend, middleware) {
        if (typeof group === 'object') {
            refuseExtra([group], 'pass the options to declare');
        }
        this.name = required(name);
        this.group = group;
        this.#backend = backend;
        this.#middleware = middleware;
    }

    /** @param {api.PostgresClient | api.OutboxCallback} target @param {api.OutboxOptions} options */
    outbox(target, options = {}) {
        return new Outbox(this.#store, this.#middleware, target, options, row => this.#backend.recordRow?.(row));
    }

    /** @param {api.Fields} fields @param {unknown[]} extra */
    async send(fields, ...extra) {
        refuseOptions(extra);
        return this.#add(fields);
    }

    /** @param {Iterable<api.Fields>} jobs @param {unknown[]} extra */
    async sendAll(jobs, ...extra) {
        refuseOptions(extra);
        return this.#backend.track(this.#addAll([...jobs]));
    }

    /**
     * The jobs share their requests, so each one's middleware ends before any is sent.
     * @param {api.Fields[]} jobs
     */
    async #addAll(jobs) {
        const queue = this.name;
        const encoded = this.#middleware.wrapsSends ? await this.#middleware.applyToAll(queue, jobs) : jobs.map(encode);
        return this.#backend.add(encoded.map(fields => ({queue, fields})));
    }

    /** @param {string} deduplicationId @param {api.Fields} fields @param {unknown[]} extra */
    async sendOnce(deduplicationId, fields, ...extra) {
        refuseOptions(extra);
        return this.#add(fields, {deduplicationId: wellFormed(deduplicationId)});
    }

    /** @param {number} delay @param {api.Fields} fields @param {unknown[]} extra */
    async sendIn(delay, fields, ...extra) {
        refuseOptions(extra);
        return this.#add(fields, {time: timeText(delay)});
    }

    /** @param {Date} time @param {api.Fields} fields @param {unknown[]} extra */
    async sendAt(time, fields, ...extra) {
        refuseOptions(extra);
        if (!(time instanceof Date)) {
            throw new TypeError('sendAt needs a Date; for a delay, use sendIn');
        }
        return this.#add(fields, {time: timeText(time)});
    }

    /** @param {string} key @param {Date | number} when @param {api.Fields} fields @param {unknown[]} extra */
    async schedule(key, when, fields, ...extra) {
        refuseOptions(extra);
        await this.#add(fields, {time: timeText(when), key: wellFormed(key)});
    }

    /** @param {string} key @param {api.Rule} rule @param {api.Fields} fields @param {unknown[]} extra */
    async repeat(key, rule, fields, ...extra) {
        refuseOptions(extra);
        checkOptions(rule, 'every' in rule ? 'every overlap' : 'cron zone overlap');
        if (rule.overlap !== undefined && !OVERLAPS.includes(rule.overlap)) {
            throw new TypeError(`the overlap must be one of ${OVERLAPS.join(', ')}, not ${rule.overlap}`);
        }
        const time = 'every' in rule ? `every ${withUnits(rule.every)}` : `cron ${rule.cron} ${rule.zone ?? ''}`;
        // This skips the middleware, because all runs would share what it adds, such as one trace.
        const job = {queue: this.name, fields: encode(fields), time, key: wellFormed(key)};
        await this.#backend.track(this.#backend.addRecurring(job, rule.overlap));
    }

    /** @param {api.Fields} fields @param {{time?: string, key?: string, deduplicationId?: string}} options */
    async #add(fields, {time, key, deduplicationId} = {}) {
        const queue = this.name;
        /** @param {NewJob['fields']} encoded */
        const add = encoded => this.#backend.add([{queue, fields: encoded, time, key}], deduplicationId);
        const [id] = await this.#backend.track(this.#middleware.send(queue, fields, add));
        return id;
    }

    /** @param {api.Fields} fields @param {api.SubmitOptions} options @param {unknown[]} extra */
    async submit(fields, options = {}, ...extra) {
        refuseExtra(extra, 'submit takes the fields and one object of options');
        const submission = new Submission(options);
        const sent = this.#middleware.send(this.name, fields, encoded => this.#submit([submission], [encoded]));
        const [handle] = await this.#backend.track(sent);
        return handle;
    }

    /** @param {Iterable<api.Submission>} jobs @param {unknown[]} extra */
    async submitAll(jobs, ...extra) {
        refuseExtra(extra, 'give each job its own options, as in {fields, key}');
        return this.#backend.track(this.#submitAll([...jobs]));
    }

    /** @param {api.Submission[]} jobs */
    async #submitAll(jobs) {
        const submissions = jobs.map(Submission.of);
        const fields = jobs.map(job => job.fields);
        const encoded = this.#middleware.wrapsSends
            ? await this.#middleware.applyToAll(this.name, fields)
            : fields.map(encode);
        return this.#submit(submissions, encoded);
    }

    /** @param {Submission[]} submissions @param {NewJob['fields'][]} encoded */
    async #submit(submissions, encoded) {
        const jobs = submissions.map((submission, i) => submission.job(this.name, encoded[i]));
        const ids = jobs.length > 0 ? await this.#backend.submit(this.name, jobs) : [];
        return ids.map((id, i) => new JobHandle(this.#store, id, {added: submissions[i].isAdded}));
    }

    get #store() {
        return this.#backend.store(this.name);
    }

    /** @param {string} key */
    job(key) {
        return JobHandle.byKey(this.#store, key);
    }

    /** @param {string} id */
    jobById(id) {
        return JobHandle.byId(this.#store, id);
    }

    /** @param {string | readonly string[]} [states] @param {{newestFirst?: boolean}} [options] */
    listJobs(states, options) {
        return new Listing(this.#store, states, options);
    }

    /** @param {string} state @param {unknown[]} extra */
    async retryAll(state, ...extra) {
        refuseExtra(extra, 'retryAll takes one state');
        return this.#backend.track(new BulkActions(this.#store, 'retry', state).run());
    }

    /** @param {string} state @param {unknown[]} extra */
    async cancelAll(state, ...extra) {
        refuseExtra(extra, 'cancelAll takes one state');
        return this.#backend.track(new BulkActions(this.#store, 'cancel', state).run());
    }

    pause() {
        return this.#backend.track(this.#backend.setPaused(this.name, this.group, true));
    }

    resume() {
        return this.#backend.track(this.#backend.setPaused(this.name, this.group, false));
    }

    isPaused() {
        return this.#backend.isPaused(this.name, this.group);
    }

    /** @param {string} key */
    cancel(key) {
        return this.#backend.track(this.#cancel(key));
    }

    /** @param {string} key */
    async #cancel(key) {
        const isCanceled = await this.#backend.cancel(this.name, key);
        if (!isCanceled) {
            refusePlainId(this.#store, key);
            await refuseHiddenId(this.#store, key);
        }
        return isCanceled;
    }

    /** @param {number} most */
    scheduled(most) {
        return this.#backend.scheduled(this.name, most);
    }

    counts() {
        return this.#backend.counts(this.name, this.group);
    }

    /** @param {string} id */
    async failures(id) {
        return this.#store.failures(checkedJobId(id), this.group);
    }

    workers() {
        return this.#backend.workers(this.name, this.group);
    }
}

/**
 * Checks the arguments of a client's method `worker`, and returns its queues.
 * @param {api.Queue | readonly api.Queue[]} queues
 * @param {api.WorkerOptions} options
 * @param {unknown[]} extra
 */
function checkedQueues(queues, options, extra) {
    if (typeof options !== 'object') {
        throw new TypeError('worker takes options such as {concurrency: 8}; pass the handler to start or run');
    }
    refuseExtra(extra, 'pass the handler to start or run');
    const all = [queues].flat();
    if (!all.length || !all.every(queue => queue instanceof Queue)) {
        throw new TypeError('a worker needs one or more results of queue() or await declare()');
    }
    const names = all.map(queue => queue.name);
    checkOrder(names, options);
    return all;
}

exports.checkedQueues = checkedQueues;
exports.Queue = Queue;

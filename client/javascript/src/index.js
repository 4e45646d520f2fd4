// The package's entry point. api.d.ts documents it.

'use strict';

/** @import * as api from '../api.js' */
const {JobsError, Postpone, Reject, Retry, SendError} = require('./errors.js');
const {asJson, checkOptions, refuseExtra} = require('./fields.js');
const {Job} = require('./job.js');
const {isInHandler} = require('./job-run.js');
const {Link} = require('./link.js');
const {Producer} = require('./producer.js');
const {Queue} = require('./queue.js');
const {readSettings} = require('./settings.js');
const {Setup} = require('./setup.js');
const {CLOSING_END_MS, DEFAULT_GRACE_MS, Worker} = require('./worker.js');

/** @implements {api.Jobs} */
class Jobs {
    #link;
    #setup;
    #producer;
    /** @type {Set<Worker>} */
    #workers = new Set();

    /** @param {api.ConnectionOptions} options */
    constructor(options = {}) {
        this.#link = new Link(readSettings(options));
        this.#setup = new Setup(this.#link);
        this.#producer = new Producer(this.#link, this.#setup);
    }

    /** @param {string} name @param {api.QueueOptions} options */
    async declare(name, options = {}) {
        checkOptions(options, 'group timeout backoff attempts maxInFlight strictOrder orderBy rate');
        const queue = this.queue(name, options.group);
        await this.#link.retry(() => this.#setup.declare(name, options));
        return queue;
    }

    /** @param {string} name @param {string} [group] */
    queue(name, group) {
        if (typeof group === 'object') {
            refuseExtra([group], 'pass the options to declare');
        }
        return new Queue(name, group, this.#link, this.#setup, this.#producer);
    }

    /** @param {api.Queue | readonly api.Queue[]} queues @param {api.WorkerOptions} options @param {unknown[]} extra */
    worker(queues, options = {}, ...extra) {
        if (typeof options !== 'object') {
            throw new TypeError('worker takes options such as {concurrency: 8}; pass the handler to start or run');
        }
        refuseExtra(extra, 'pass the handler to start or run');
        const all = [queues].flat();
        if (!all.length || !all.every(queue => queue instanceof Queue)) {
            throw new TypeError('a worker needs one or more results of queue() or await declare()');
        }
        const worker = new Worker(all, options, this.#link.settings, this.#setup, this.#producer.warnings);
        this.#workers.add(worker);
        void worker.ended.then(() => this.#workers.delete(worker));
        return worker;
    }

    async close() {
        const closed = this.#closeInOrder();
        if (!isInHandler()) {
            await closed;
        }
    }

    async #closeInOrder() {
        const workers = [...this.#workers];
        const gracePeriods = workers.map(worker => worker.gracePeriod);
        const gracePeriod = workers.length > 0 ? Math.max(...gracePeriods) : DEFAULT_GRACE_MS;
        const deadline = performance.now() + gracePeriod + CLOSING_END_MS;
        await Promise.all(workers.map(worker => worker.stop()));
        await this.#producer.calls.wait(deadline - performance.now());
        this.#link.close();
    }
}

exports.asJson = asJson;
exports.Job = Job;
exports.Jobs = Jobs;
exports.JobsError = JobsError;
exports.Postpone = Postpone;
exports.Reject = Reject;
exports.Retry = Retry;
exports.SendError = SendError;

// The client, which opens queues, creates workers, and closes them in order.

'use strict';

/** @import * as api from '../../api.js' */
const {Link} = require('../connection/link.js');
const {readSettings} = require('../connection/settings.js');
const {Producer} = require('../producer/producer.js');
const {checkDeclaration} = require('../setup/queue-options.js');
const {Setup} = require('../setup/setup.js');
const {MiddlewareChain} = require('../values/middleware.js');
const {callingRun} = require('../worker/job-run.js');
const {CLOSING_END_MS, HANDLERS_END_MS, Worker} = require('../worker/worker.js');
const {DEFAULT_GRACE_MS} = require('../worker/worker-options.js');
const {ClusterBackend} = require('./cluster-backend.js');
const {checkedQueues, Queue} = require('./queue.js');

/** @implements {api.Jobs} */
class Jobs {
    #link;
    #setup;
    #producer;
    #backend;
    #middleware;
    /** @type {Set<Worker>} */
    #workers = new Set();
    /** @type {Set<import('../worker/receiver.js').Receiver>} */
    #lateReceivers = new Set();

    /** @param {api.ConnectionOptions} options */
    constructor(options = {}) {
        this.#link = new Link(readSettings(options));
        this.#setup = new Setup(this.#link);
        this.#producer = new Producer(this.#link, this.#setup);
        this.#backend = new ClusterBackend(this.#link, this.#setup, this.#producer);
        this.#middleware = new MiddlewareChain(options.middleware);
    }

    /** @param {string} name @param {api.QueueOptions & {lazy?: boolean}} options @returns {any} */
    declare(name, options = {}) {
        if (!options?.lazy) {
            return this.#declareNow(name, options);
        }
        checkDeclaration(name, options);
        const queue = this.queue(name, options.group);
        this.#setup.declareLater(name, options);
        return queue;
    }

    /** @param {string} name @param {api.QueueOptions} options */
    async #declareNow(name, options) {
        checkDeclaration(name, options);
        const queue = this.queue(name, options.group);
        await this.#link.retry(async () => {
            await this.#setup.lazyQueues.declare(name);
            await this.#setup.declare(name, options);
        });
        return queue;
    }

    /** @param {string} name @param {string} [group] */
    queue(name, group) {
        return new Queue(name, group, this.#backend, this.#middleware);
    }

    /** @param {api.Queue | readonly api.Queue[]} queues @param {api.WorkerOptions} options @param {unknown[]} extra */
    worker(queues, options = {}, ...extra) {
        const all = checkedQueues(queues, options, extra);
        const parts = {
            link: this.#link,
            setup: this.#setup,
            warnings: this.#producer.warnings,
            middleware: this.#middleware,
            lateReceivers: this.#lateReceivers,
            stopWorkers: () => Promise.all([...this.#workers].map(each => each.stop())),
        };
        const worker = new Worker(all, options, parts);
        this.#workers.add(worker);
        void worker.ended.then(() => this.#workers.delete(worker));
        return worker;
    }

    async close() {
        const workers = [...this.#workers];
        const gracePeriods = workers.map(worker => worker.gracePeriod);
        const gracePeriod = workers.length > 0 ? Math.max(...gracePeriods) : DEFAULT_GRACE_MS;
        const graceEnd = performance.now() + gracePeriod;
        const run = callingRun();
        const closed = this.#closeInOrder(workers, graceEnd + CLOSING_END_MS);
        await (run ? run.whileClosing(this.#awaitOtherWork(workers, graceEnd + HANDLERS_END_MS)) : closed);
    }

    /** @param {Worker[]} workers @param {number} deadline */
    async #awaitOtherWork(workers, deadline) {
        await Promise.all(workers.map(worker => worker.awaitOtherJobs()));
        await this.#producer.calls.wait(deadline - performance.now());
    }

    /** @param {Worker[]} workers @param {number} deadline */
    async #closeInOrder(workers, deadline) {
        // The process may exit next. Only an earlier closing can have left these handlers behind.
        const lastReports = [...this.#lateReceivers].map(receiver => receiver.awaitLastReports());
        await Promise.all([...lastReports, ...workers.map(worker => worker.stop())]);
        await this.#producer.calls.wait(deadline - performance.now());
        this.#backend.poller.close();
        this.#link.close();
    }
}

exports.Jobs = Jobs;

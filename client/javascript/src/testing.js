// The client for an application's tests, which records jobs instead of sending them.

'use strict';

/** @import * as api from '../api.js' */
const {checkOptions, refuseExtra, required} = require('./fields.js');
const {HandlerContext, Job} = require('./job.js');
const {asFunction} = require('./job-router.js');
const {MiddlewareChain} = require('./middleware.js');
const {Queue} = require('./queues/queue.js');
const {checkQueueOptions} = require('./queues/queue-options.js');
const {RecordingBackend} = require('./queues/recording-backend.js');
const {reasonOf} = require('./worker/reasons.js');
const {checkedQueues, withDefaults} = require('./worker/worker.js');

const KINDS = ['unavailable', 'full', 'unauthenticated', 'forbidden', 'missing', 'closed', 'other'];
/** A test's timeout could not end an endless chain of jobs, because no timer fires between them. */
const MAX_ADDED_RUNS = 100_000;

/** @param {string | api.Queue} queue */
const nameOf = queue => (queue instanceof Queue ? queue.name : required(queue));

/** @implements {api.Worker} */
class IdleWorker {
    /** @type {api.Worker['state']} */
    state = 'stopped';
    problem = undefined;
    /** @type {PromiseWithResolvers<void>} */
    #end = Promise.withResolvers();

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async start(handler, ...extra) {
        refuseExtra(extra, 'pass the options to worker');
        asFunction(handler);
        this.state = 'running';
        return this;
    }

    /** @param {api.Handler | api.JobRouter} handler @param {unknown[]} extra */
    async run(handler, ...extra) {
        await this.start(handler, ...extra);
        await this.#end.promise;
    }

    async close() {
        this.state = 'stopped';
        this.#end.resolve();
    }
}

/** @implements {api.TestJobs} */
class TestJobs {
    #backend = new RecordingBackend();
    #middleware;
    /** @type {IdleWorker[]} */
    #workers = [];

    /** @param {Pick<api.ConnectionOptions, 'middleware'>} options */
    constructor(options = {}) {
        checkOptions(options, 'middleware');
        this.#middleware = new MiddlewareChain(options.middleware);
    }

    /** @param {string} name @param {api.QueueOptions & {lazy?: boolean}} options @returns {any} */
    declare(name, options = {}) {
        const open = () => {
            checkQueueOptions(options);
            this.#backend.declare(name, options);
            return this.queue(name, options.group);
        };
        return options.lazy ? open() : Promise.resolve().then(open);
    }

    /** @param {string} name @param {string} [group] */
    queue(name, group) {
        return new Queue(name, group, this.#backend, this.#middleware);
    }

    /** @param {api.Queue | readonly api.Queue[]} queues @param {api.WorkerOptions} options @param {unknown[]} extra */
    worker(queues, options = {}, ...extra) {
        checkedQueues(queues, options, extra);
        withDefaults(options);
        const worker = new IdleWorker();
        this.#workers.push(worker);
        return worker;
    }

    async close() {
        this.#backend.close();
        await Promise.all(this.#workers.map(worker => worker.close()));
    }

    /** @param {string | api.Queue} queue */
    recorded(queue) {
        return this.#backend.recorded(nameOf(queue));
    }

    /** @param {api.ErrorKind} kind */
    failNextSend(kind = 'unavailable') {
        if (!KINDS.includes(kind)) {
            throw new TypeError(`the kind must be one of ${KINDS.join(', ')}, not ${kind}`);
        }
        this.#backend.failures.push(kind);
    }

    /** @param {string | api.Queue} queue @param {api.Handler | api.JobRouter} handler @param {Date} [until] */
    async drain(queue, handler, until) {
        if (until !== undefined && !Number.isFinite(until.getTime?.())) {
            throw new TypeError(`drain needs a Date as its time, not ${until}`);
        }
        const name = nameOf(queue);
        const wrapped = this.#middleware.wrap(asFunction(handler));
        const most = this.recorded(name).length + MAX_ADDED_RUNS;
        for (let runs = 0; runs <= most; runs++) {
            const entry = this.#backend.takeDue(name, until?.getTime() ?? Date.now());
            if (!entry) {
                return runs;
            }
            await this.#run(entry, wrapped);
        }
        throw new Error(
            `the jobs of '${name}' have added ${MAX_ADDED_RUNS} more; check whether a job always adds itself`,
        );
    }

    /** @param {import('./queues/recording-backend.js').Entry} entry @param {api.Handler} handler */
    async #run(entry, handler) {
        const {queue, id, jobId, stored, readyAt} = entry;
        const store = this.#backend.store(queue);
        this.#backend.runningAt = readyAt;
        const context = new HandlerContext(this.#middleware);
        store.start(entry, context);
        try {
            const job = new Job(queue, jobId ?? id, stored, async () => 1, context);
            // After a direct call, a store that the handler enters would apply to the test and to the next job.
            await Promise.resolve(job).then(handler);
            context.hasEnded = true;
            await context.followUps.awaitMiddleware();
            // The job may have been canceled meanwhile.
            if (entry.state === 'running') {
                context.followUps.jobs.forEach(followUp => this.#backend.record(followUp));
                store.end(entry, 'done');
            }
        } catch (error) {
            if (entry.state === 'running') {
                store.end(entry, 'dead', reasonOf(error));
            }
            throw error;
        } finally {
            context.hasEnded = true;
            this.#backend.runningAt = 0;
        }
    }

    clear() {
        this.#backend.clear();
    }
}

exports.TestJobs = TestJobs;

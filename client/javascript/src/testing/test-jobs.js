// The client for an application's tests, which records jobs instead of sending them.

'use strict';

/** @import * as api from '../../api.js' */
const {checkOptions, required} = require('../values/fields.js');
const {asFunction} = require('../worker/job-router.js');
const {Log} = require('../values/log.js');
const {MiddlewareChain} = require('../values/middleware.js');
const {checkedQueues, Queue} = require('../client/queue.js');
const {checkDeclaration} = require('../setup/queue-options.js');
const {RecordedRun} = require('./recorded-run.js');
const {RecordingBackend} = require('./recording-backend.js');
const {reasonOf} = require('../values/reasons.js');
const {TestWorker} = require('./test-worker.js');

const KINDS = ['unavailable', 'full', 'unauthenticated', 'forbidden', 'missing', 'closed', 'other'];
/** A test's timeout could not end an endless chain of jobs, because no timer fires between them. */
const MAX_ADDED_RUNS = 100_000;

/** @param {string | api.Queue} queue */
const nameOf = queue => (queue instanceof Queue ? queue.name : required(queue));

/** @implements {api.TestJobs} */
class TestJobs {
    #backend = new RecordingBackend();
    #middleware;
    #log;
    /** @type {TestWorker[]} */
    #workers = [];

    /** @param {Pick<api.ConnectionOptions, 'middleware' | 'logger'>} options */
    constructor(options = {}) {
        checkOptions(options, 'middleware logger');
        this.#log = new Log(options.logger);
        this.#middleware = new MiddlewareChain(options.middleware);
    }

    /** @param {string} name @param {api.QueueOptions & {lazy?: boolean}} options @returns {any} */
    declare(name, options = {}) {
        const open = () => {
            checkDeclaration(name, options);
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
        const names = checkedQueues(queues, options, extra).map(nameOf);
        const worker = new TestWorker(names, options, this.#backend, this.#middleware, this.#log);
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
        const wrapped = this.#middleware.wrap(asFunction(handler));
        return this.#runDue(nameOf(queue), until, async entry => {
            const run = new RecordedRun(entry, this.#backend, this.#middleware);
            try {
                await run.call(wrapped);
            } catch (error) {
                run.recordFailure(error, reasonOf(error));
                run.cancelIfSuperseded();
                run.die(reasonOf(error));
                this.#backend.store(entry.queue).trimDead();
                throw error;
            }
        });
    }

    /** @param {string | api.Queue} queue @param {Date} [until] */
    async runWorker(queue, until) {
        const name = nameOf(queue);
        const worker = this.#workers.findLast(each => each.state === 'running' && each.queues.includes(name));
        if (!worker) {
            throw new Error(`no worker of '${name}' is running; start one with this test client first`);
        }
        /** @type {api.RecordedAttempt[]} */
        const attempts = [];
        await this.#runDue(name, until, entry => worker.runToEnd(entry, attempts));
        return attempts;
    }

    timeOutNextAttempt() {
        this.#backend.plannedTimeouts++;
    }

    /**
     * Returns the number of jobs.
     * @param {string} name
     * @param {Date | undefined} until
     * @param {(entry: import('./entry.js').Entry) => Promise<void>} run
     */
    async #runDue(name, until, run) {
        if (until !== undefined && !Number.isFinite(until.getTime?.())) {
            throw new TypeError(`the test client needs a Date as its time, not ${until}`);
        }
        const most = this.recorded(name).length + MAX_ADDED_RUNS;
        for (let runs = 0; runs <= most; runs++) {
            const entry = this.#backend.takeDue(name, until?.getTime() ?? Date.now());
            if (!entry) {
                return runs;
            }
            this.#backend.runningAt = entry.readyAt;
            try {
                await run(entry);
            } finally {
                this.#backend.runningAt = 0;
            }
        }
        throw new Error(
            `the jobs of '${name}' have added ${MAX_ADDED_RUNS} more; check whether a job always adds itself`,
        );
    }

    clear() {
        this.#backend.clear();
    }
}

exports.TestJobs = TestJobs;

// Runs handlers, and closes in order.

/** @import * as api from '../api.js' */
/** @import {Held} from './ledger.js' */
/** @import {Ending} from './outcome.js' */
import {AsyncLocalStorage} from 'node:async_hooks';
import {setTimeout as sleep} from 'node:timers/promises';
import {has, isOutage, JobsError} from './errors.js';
import {addCommand, checkOptions, millis} from './fields.js';
import {Job, Run} from './job.js';
import {Ledger} from './ledger.js';
import {backOff} from './link.js';
import {failure} from './outcome.js';
import {Receiver} from './receiver.js';

const TICK_MS = 20;
/** How long a handler may take to stop after its time limit. */
const STOP_MS = 5000;

/** @type {AsyncLocalStorage<Run>} */
const currentRun = new AsyncLocalStorage();

export const isInHandler = () => currentRun.getStore()?.hasEnded === false;

/** @implements {api.Worker} */
export class Worker {
    /** @type {PromiseWithResolvers<void>} */
    #end = Promise.withResolvers();
    ended = this.#end.promise;
    #hasEnded = false;
    #isReading = false;
    /** @type {api.Handler | undefined} */
    #handler;
    /** @type {Error | undefined} */
    #failure;
    /** Their causes, by the loop or the run that has met them. @type {Map<unknown, string>} */
    #outages = new Map();
    #name;
    #options;
    #log;
    #ledger;
    #receiver;

    /** @param {api.Queue[]} queues @param {api.WorkerOptions} options @param {import('./settings.js').Settings} settings @param {import('./setup.js').Setup} setup */
    constructor(queues, options, settings, setup) {
        checkOptions(options, 'concurrency rotate timeLimit gracePeriod onResult');
        const {concurrency = 1, rotate = false, timeLimit = Infinity, gracePeriod = 20_000, onResult} = options;
        if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > 10_000 || !millis(timeLimit)) {
            throw new RangeError('the concurrency must be a number from 1 to 10,000, and a time limit must be positive');
        }
        this.#options = {timeLimit, gracePeriod: millis(gracePeriod), onResult};
        this.#name = `the worker of [${queues.map(queue => queue.name).join(', ')}]`;
        this.#log = settings.log;
        this.#ledger = new Ledger(concurrency, held => {
            const run = new Run();
            queueMicrotask(() => this.#run(held, run));
            return run;
        });
        this.#receiver = new Receiver(queues, rotate, this.#ledger, settings, setup);
    }

    get state() {
        if (this.#failure) {
            return 'failed';
        }
        if (this.#ledger.isClosing || !this.#handler) {
            return 'stopped';
        }
        if (this.#ledger.select(job => job.run?.isStuck).length) {
            return 'unhealthy';
        }
        return this.#outages.size ? 'waiting' : 'running';
    }

    get problem() {
        return this.#failure?.message ?? [...this.#outages.values()].at(0);
    }

    /** @param {api.Handler} handler */
    async start(handler) {
        if (typeof handler !== 'function' || this.#handler) {
            throw new TypeError('a worker needs a function as its handler, and can be started only once');
        }
        this.#handler = handler;
        const ledger = this.#ledger;
        const receiver = this.#receiver;
        await receiver.refresh().catch(error => isOutage(error) || Promise.reject(this.#failure = error));
        this.#isReading = true;
        void this.#repeat(() => receiver.fetch(), () => ledger.isClosing).then(() => {
            this.#isReading = false;
            ledger.notify();
        });
        void this.#repeat(async () => await ledger.wait(() => this.#hasEnded || ledger.reports().length, 1000) && !this.#hasEnded && receiver.report());
        void this.#repeat(async () => {
            await sleep(TICK_MS);
            this.#enforceTimeLimit();
            await receiver.renew(TICK_MS);
        });
        return this;
    }

    /** @param {api.Handler} handler */
    async run(handler) {
        const stop = () => void this.stop();
        process.on('SIGTERM', stop).on('SIGINT', stop);
        try {
            await this.start(handler);
            await this.ended;
        } finally {
            process.off('SIGTERM', stop).off('SIGINT', stop);
        }
        if (this.#failure) {
            throw new JobsError(`${this.#name} has failed: ${this.#failure.message}`, {cause: this.#failure});
        }
    }

    async close() {
        void this.stop();
        await (isInHandler() || this.ended);
    }

    stop() {
        if (!this.#ledger.isClosing) {
            this.#ledger.close();
            void this.#drain();
        }
        return this.ended;
    }

    #hasReports() {
        return this.#ledger.select(job => job.report).length > 0;
    }

    async #drain() {
        const ledger = this.#ledger;
        const graceEnd = performance.now() + this.#options.gracePeriod;
        /** @param {() => unknown} condition @param {number} afterGraceMs */
        const wait = (condition, afterGraceMs) => ledger.wait(condition, graceEnd + afterGraceMs - performance.now());
        const running = () => ledger.select(job => job.run);
        await wait(() => !running().length, 0);
        running().forEach(job => job.run?.cancel('closing'));
        await wait(() => !running().length, 2000);
        if (await wait(() => !this.#isReading && !this.#hasReports(), 4000)) {
            const deleted = this.#receiver.link.retry(() => this.#receiver.recover())
                .catch(error => this.#log.warn(`${this.#name} could not delete its consumer: ${error.message}`));
            await Promise.race([deleted, wait(() => this.#hasEnded, 4500)]);
        } else {
            this.#log.warn(`${this.#name} closes without an answer from the cluster, so its last jobs may run again`);
        }
        this.#hasEnded = true;
        this.#receiver.close();
        ledger.notify();
        this.#end.resolve();
    }

    /** @param {() => Promise<unknown>} step */
    async #repeat(step, isOver = () => this.#hasEnded) {
        let answersAtFailure = -1;
        for (let failures = 0; !isOver();) {
            try {
                await step();
                // A step that had nothing to send does not end an outage.
                if (this.#receiver.answers !== answersAtFailure) {
                    this.#setOutage(step);
                }
                failures = 0;
            } catch (error) {
                if (isOutage(error)) {
                    answersAtFailure = this.#receiver.answers;
                    this.#setOutage(step, error);
                } else if (!this.#failure && !this.#hasEnded) {
                    this.#failure = error;
                    this.#log.error(`${this.#name} has failed`, error);
                    void this.stop();
                }
                await backOff(failures++);
            }
        }
    }

    /** Logs the start and the end of an outage once. @param {unknown} witness @param {Error} [error] */
    #setOutage(witness, error) {
        if (error) {
            if (!this.#outages.size && !this.#hasEnded) {
                this.#log.warn(`${this.#name} waits for the cluster: ${error.message}`);
            }
            this.#outages.set(witness, error.message);
        } else if (this.#outages.delete(witness) && !this.#outages.size) {
            this.#log.info(`${this.#name} continues`);
        }
    }

    #enforceTimeLimit() {
        const latestStart = performance.now() - this.#options.timeLimit;
        for (const {run, id, queue} of this.#ledger.select(job => job.run && job.run.started <= latestStart)) {
            run?.cancel('time limit');
            if (run && !run.hasEnded && !run.isStuck && run.started < latestStart - STOP_MS) {
                run.isStuck = true;
                this.#log.warn(`the handler of job ${id} of '${queue}' ignores its time limit, so the job is no longer renewed`);
            }
        }
    }

    /** Nothing that a handler throws gets past it. @param {Held} held @param {Run} run */
    async #run(held, run) {
        const {link, group} = this.#receiver;
        const job = new Job(held.queue, held.id, held.fields, async () => (await link.ask('XPENDING', held.queue, group, held.id, held.id, 1))[0]?.[3] ?? 0, run);
        /** @param {unknown} error */
        const warn = error => this.#log.warn(`could not process the result of ${job}`, error);
        /** @type {Ending} */
        let ending = {outcome: 'failed', report: ['FAIL']};
        try {
            try {
                await currentRun.run(run, () => this.#handler?.(job));
                ending = {outcome: 'done', report: []};
            } catch (error) {
                ending = failure(error, run.cancellation);
            }
            run.hasEnded = true;
            run.isStuck = false;
            const duration = performance.now() - run.started;
            if (ending.outcome === 'done' && run.followUps.length) {
                ending = await this.#finishWithFollowUps(held, run).catch(failure);
                this.#setOutage(run);
            }
            if (ending.outcome === 'failed' || ending.outcome === 'rejected') {
                this.#log.warn(`${job} has failed`, ending.error);
            }
            Promise.resolve(this.#options.onResult?.({job, outcome: ending.outcome, duration, error: ending.error})).catch(warn);
        } catch (error) {
            warn(error);
        } finally {
            this.#ledger.endRun(held, ending.report);
        }
    }

    /** With IFOWNER, the transaction does everything or nothing, and a repeat after its commit gets CONFLICT. @param {Held} held @param {Run} run @returns {Promise<Ending>} */
    async #finishWithFollowUps(held, run) {
        const {link, group} = this.#receiver;
        let mayHaveRun = false;
        try {
            await link.retry(() => link.transaction([['XACK', held.queue, group, 'IFOWNER', held.consumer, held.id], ...run.followUps.map(job => addCommand(job))]), error => {
                mayHaveRun ||= has(error, 'UNCERTAIN');
                this.#setOutage(run, isOutage(error) ? error : undefined);
            }, Infinity);
            return {outcome: 'done'};
        } catch (error) {
            if (has(error, 'CONFLICT') || this.#hasEnded) {
                return {outcome: mayHaveRun && !this.#hasEnded ? 'done' : 'lost'};
            }
            throw error;
        }
    }
}

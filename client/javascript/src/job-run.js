// Calls the handler for one job, and decides what the worker reports.

/** @import * as api from '../api.js' */
/** @import {Ending} from './outcome.js' */
import {AsyncLocalStorage} from 'node:async_hooks';
import {hasCode, isRetriable} from './errors.js';
import {addCommand} from './fields.js';
import {HandlerContext, Job} from './job.js';
import {backOff} from './link.js';
import {failure} from './outcome.js';
import {COMPLETE, FAIL} from './report.js';

/** @type {AsyncLocalStorage<HandlerContext>} */
const currentHandler = new AsyncLocalStorage();

export const isInHandler = () => currentHandler.getStore()?.hasEnded === false;

export class JobRun {
    context = new HandlerContext();
    #held;
    #receiver;
    #listener;
    #job;
    #duration = 0;

    /**
     * @param {import('./held-job.js').HeldJob} held
     * @param {import('./receiver.js').Receiver} receiver
     * @param {api.WorkerOptions['onResult']} listener
     */
    constructor(held, receiver, listener) {
        this.#held = held;
        this.#receiver = receiver;
        this.#listener = listener;
        this.#job = new Job(held.queue, held.id, held.fields, () => this.#attempt(), this.context);
    }

    async #attempt() {
        const {link, policies} = this.#receiver;
        const {queue, id} = this.#held;
        const [row] = await link.ask('XPENDING', queue, policies.group, id, id, 1);
        return row ? row[3] : 0;
    }

    /**
     * Nothing that a handler throws gets past this method.
     * @param {api.Handler} handler
     */
    async run(handler) {
        /** @type {Ending} */
        let ending = {outcome: 'done', report: COMPLETE};
        try {
            await currentHandler.run(this.context, handler, this.#job);
        } catch (error) {
            ending = this.#failure(error);
        }
        this.context.hasEnded = true;
        this.#duration = performance.now() - this.#held.startedAt;
        this.#receiver.ledger.leaveHandler(this.#held);
        if (ending.outcome === 'done' && this.context.followUps.length > 0) {
            ending = await this.#finishWithFollowUps();
            this.#receiver.outages.onSuccess(this);
        }
        this.#end(ending);
    }

    /**
     * Even reading a thrown value can throw.
     * @param {unknown} error
     * @returns {Ending}
     */
    #failure(error) {
        try {
            return failure(error, this.#held.cancellation);
        } catch {
            return {outcome: 'failed', report: FAIL, error};
        }
    }

    /**
     * With IFOWNER, the transaction does everything or nothing, and a repeat after its commit gets CONFLICT.
     * @returns {Promise<Ending>}
     */
    async #finishWithFollowUps() {
        const held = this.#held;
        const receiver = this.#receiver;
        const additions = this.context.followUps.map(job => addCommand(job));
        let mayHaveRun = false;
        for (let failures = 0; ; failures++) {
            const acknowledgment = ['XACK', held.queue, receiver.policies.group, 'IFOWNER', held.consumer, held.id];
            try {
                await receiver.link.transaction([acknowledgment, ...additions]);
                return {outcome: 'done'};
            } catch (error) {
                if (receiver.hasEnded) {
                    return {outcome: 'lost'};
                }
                if (hasCode(error, 'CONFLICT')) {
                    return {outcome: mayHaveRun ? 'done' : 'lost'};
                }
                if (!isRetriable(error)) {
                    return failure(error);
                }
                mayHaveRun ||= hasCode(error, 'UNCERTAIN');
                receiver.outages.onFailure(this, error);
            }
            await backOff(failures);
        }
    }

    /** @param {Ending} ending */
    #end(ending) {
        void this.#announce(ending);
        this.#receiver.ledger.endRun(this.#held, ending.report);
    }

    /** @param {Ending} ending */
    async #announce({outcome, error}) {
        const {log} = this.#receiver;
        try {
            if (outcome === 'failed' || outcome === 'rejected') {
                log.warn(`${this.#held} has failed`, error);
            }
            if (this.#listener) {
                await this.#listener({job: this.#job, outcome, duration: this.#duration, error});
            }
        } catch (thrown) {
            log.warn(`could not process the result of ${this.#held}`, thrown);
        }
    }
}

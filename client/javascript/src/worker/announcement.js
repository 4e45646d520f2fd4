// Logs the end of a run, and calls onResult, with no more than the cluster has confirmed.

'use strict';

/** @import * as api from '../../api.js' */
const {shownType} = require('../values/job.js');
const {Confirmation} = require('./confirmation.js');

/** In an outage, a failure is logged after this time, without the number of its attempt. */
const FAILURE_LOG_MS = 1000;

const UNCONFIRMED = 'but the cluster has not confirmed its result';
const FATES = {
    done: 'counts as done',
    failed: 'has used an attempt',
    postponed: 'is given back without using an attempt',
    rejected: 'becomes a dead letter',
    lost: "is no longer this worker's",
};

/**
 * A job is done only if the cluster says so. A failure is the handler's even without an answer.
 * @param {api.JobResult['outcome']} own
 * @param {import('./confirmation.js').Answer | undefined} answer
 */
function confirmed(own, answer) {
    if (answer === 'lost') {
        return 'lost';
    }
    return own === 'done' && answer !== 'confirmed' ? 'unknown' : own;
}

class Announcement {
    #ledger;
    #log;
    #result;
    #listener;
    #logsFate;
    /** Whether it has yet to log a failure. */
    #logsFailure;
    /** @type {Confirmation | undefined} */
    #confirmation;

    /**
     * @param {{ledger: import('./ledger.js').Ledger, log: import('../values/log.js').Log}} receiver
     * @param {api.JobResult} result with the handler's own outcome
     * @param {api.WorkerOptions['onResult']} listener
     * @param {boolean} logsFate whether a canceled handler has ended
     */
    constructor({ledger, log}, result, listener, logsFate) {
        this.#ledger = ledger;
        this.#log = log;
        this.#result = result;
        this.#listener = listener;
        this.#logsFate = logsFate;
        this.#logsFailure = result.outcome === 'failed' || result.outcome === 'rejected';
    }

    /** Otherwise nobody waits for the report, which can then share a command with others. */
    get isNeeded() {
        return this.#listener !== undefined || this.#logsFate || this.#logsFailure;
    }

    get confirmation() {
        this.#confirmation ??= new Confirmation(this.#logsFailure);
        return this.#confirmation;
    }

    /** Call this after the ledger has got the confirmation. */
    async makeWhenAnswered() {
        const {confirmation} = this;
        const timer = this.#logsFailure ? setTimeout(() => this.#logFailure(), FAILURE_LOG_MS).unref() : undefined;
        await confirmation.settled;
        clearTimeout(timer);
        this.make(confirmation.answer);
        this.#ledger.onAnnounced(confirmation);
    }

    /** @param {import('./confirmation.js').Answer | undefined} answer */
    make(answer) {
        this.#logFailure();
        const outcome = confirmed(this.#result.outcome, answer);
        void this.#guarded(() => {
            if (this.#logsFate) {
                const fate =
                    answer === 'unknown' || outcome === 'unknown' ? UNCONFIRMED : `and the job ${FATES[outcome]}`;
                this.#log.warn(`the canceled handler of ${this.#result.job} has ended, ${fate}`);
            }
            return this.#listener?.({...this.#result, outcome});
        });
    }

    #logFailure() {
        if (!this.#logsFailure) {
            return;
        }
        this.#logsFailure = false;
        const {job, error} = this.#result;
        // If the report had no effect, the number may be that of another worker's attempt.
        const attempt = this.#confirmation?.answer === 'lost' ? 0 : this.#confirmation?.attempt;
        const subject = job.type === undefined ? job : `the '${shownType(job.type)}' ${job}`;
        const event = attempt ? `attempt ${attempt} of ${subject} has failed` : `${subject} has failed`;
        void this.#guarded(() => this.#log.failure('warn', event, error));
    }

    /**
     * The logger and the listener are the application's code. A promise of the listener holds up nothing.
     * @param {() => unknown} action
     */
    async #guarded(action) {
        try {
            await action();
        } catch (thrown) {
            this.#log.failure('warn', `could not process the result of ${this.#result.job}`, thrown);
        }
    }
}

exports.Announcement = Announcement;

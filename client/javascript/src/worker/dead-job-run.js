// Calls onDead for one dead letter, or skips it.

'use strict';

const {Postpone, Reject} = require('../values/errors.js');
const {DEAD_SUFFIX} = require('../values/fields.js');
const {splitDeadLetter} = require('../tracked/records.js');
const {MAX_CALLS} = require('./dead-letter-groups.js');
const {JobRun} = require('./job-run.js');
const {COMPLETE} = require('./report.js');

const PAUSE_MS = 1000;

class DeadJobRun extends JobRun {
    #held;
    #receiver;
    #isOwn;
    #call = 0;

    /**
     * @param {import('./held-job.js').HeldJob} held
     * @param {import('./receiver.js').Receiver} receiver
     * @param {import('./job-run.js').ClientParts} client
     * @param {string} jobGroup
     */
    constructor(held, receiver, client, jobGroup) {
        const {death, group, stored} = splitDeadLetter(held.fields);
        super(held, receiver, undefined, client, {death, stored});
        this.#held = held;
        this.#receiver = receiver;
        this.#isOwn = death.queue + DEAD_SUFFIX === held.queue && group === jobGroup;
    }

    /** @override @param {import('./dispatcher.js').Dispatcher} dispatcher */
    async callHandler(dispatcher) {
        if (!this.#isOwn || !dispatcher.hasHandlerFor(this.job)) {
            return;
        }
        this.#call = await this.job.attempt().catch(() => 0);
        if (this.#call > MAX_CALLS) {
            throw new Reject(`${MAX_CALLS} calls have failed or crashed`);
        }
        if (this.#call === 0 || this.context.cancellation.reason) {
            throw new Postpone(PAUSE_MS);
        }
        await super.callHandler(dispatcher);
    }

    /**
     * It acknowledges a letter that it gives up, because in this group, a rejected one would stay pending forever.
     * @override
     * @param {import('./outcome.js').Ending} ending
     */
    decide(ending) {
        // While a call hangs, its letter can be delivered again.
        const call = Math.max(this.#call, this.#held.attempt);
        const report = ending.report?.forAttempt?.(call, Math.random()) ?? ending.report;
        const isGivenUp = report?.kind === 'reject' || (report?.kind === 'fail' && call >= MAX_CALLS);
        if (isGivenUp) {
            const letter = `the letter ${this.#held.id} stays in '${this.#held.queue}'`;
            this.#receiver.log.failure('error', `onDead has given up ${this.job}, and ${letter}`, ending.error);
        }
        return {...ending, report: isGivenUp ? COMPLETE : report};
    }
}

exports.DeadJobRun = DeadJobRun;

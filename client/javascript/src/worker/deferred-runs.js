// Repeats the transactions of finished jobs whose follow-ups must wait.

'use strict';

/** @import {Ending} from './outcome.js' */
const {setTimeout: sleep} = require('node:timers/promises');
const {RELEASE} = require('./report.js');

/**
 * @typedef {object} DeferredRun
 * @property {import('../values/job.js').Job} job
 * @property {string} targets names the streams that its follow-ups go to
 * @property {() => Promise<Ending>} storeFollowUps
 * @property {(ending: Ending) => Promise<void>} end
 */

const PAUSE_MS = 250;

class DeferredRuns {
    /** @type {string | undefined} */
    problem;
    /** The run that was refused last is at the end. @type {Set<DeferredRun>} */
    #runs = new Set();
    #ledger;
    #log;

    /** @param {import('./ledger.js').Ledger} ledger @param {import('../connection/settings.js').Settings['log']} log */
    constructor(ledger, log) {
        this.#ledger = ledger;
        this.#log = log;
    }

    /** @param {DeferredRun} run @param {Error} refusal */
    onRefused(run, refusal) {
        this.problem = `the follow-ups of ${run.job} must wait: ${refusal.message}`;
        if (this.#runs.size === 0) {
            this.#log.warn(this.problem);
        }
        this.#runs.delete(run);
        this.#runs.add(run);
    }

    /** After a refusal, the runs with the same targets wait for the next round, which spares a full cluster. */
    async step() {
        await sleep(PAUSE_MS, null, {ref: false});
        const refusedTargets = new Set();
        for (const run of [...this.#runs]) {
            if (this.#ledger.isClosing) {
                this.#end(run, {outcome: 'postponed', report: RELEASE});
            } else if (!refusedTargets.has(run.targets)) {
                try {
                    const ending = await run.storeFollowUps();
                    this.#end(run, ending);
                } catch (error) {
                    refusedTargets.add(run.targets);
                    this.onRefused(run, error);
                }
            }
        }
    }

    /** @param {DeferredRun} run @param {Ending} ending */
    #end(run, ending) {
        this.#runs.delete(run);
        if (this.#runs.size === 0) {
            this.problem = undefined;
            this.#log.info('no follow-ups are waiting any longer');
        }
        void run.end(ending);
    }
}

exports.DeferredRuns = DeferredRuns;

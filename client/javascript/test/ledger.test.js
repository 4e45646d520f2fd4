// Runs ledger.txt, whose header explains the steps.

'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Confirmation} = require('../src/worker/confirmation.js');
const {Cancellation} = require('../src/values/cancellation.js');
const {HeldJob} = require('../src/worker/held-job.js');
const {Ledger} = require('../src/worker/ledger.js');
const {sharedCases} = require('../test-support/shared-cases.js');

const TIMEOUT_MS = 30_000;
const LONGEST_HANG_MS = 29_000;

class Scenario {
    /** @type {{id: string, signal: AbortSignal}[]} */
    runs = [];
    /** @type {string[]} */
    names = [];
    sentRenewals = new Map();
    /** @type {Map<string, Confirmation>} */
    confirmations = new Map();
    now = 0;
    slept = 0;
    clock = {monotonic: () => this.now, wall: () => this.now + this.slept};
    permit = {isFree: true};
    /** @type {Ledger} */
    ledger = new Ledger(2, this.start.bind(this), {warn() {}}, this.clock, this.permit);

    /** @param {string[]} words */
    answer(words) {
        switch (words[0]) {
            case 'slots':
                return [this.ledger.freeSlots()];
            case 'reports':
                return this.ledger.reports().map(each => `${each.job.id}:${each.report.kind}${this.at(each.consumer)}`);
            case 'renewals':
                return this.ledger.renewals().map(each => each.job.id + this.at(each.consumer));
            case 'answers':
                return [...this.confirmations].map(([id, each]) => `${id}:${each.answer ?? 'open'}`);
            case 'announced':
                return [this.ledger.areAllAnnounced ? 'all' : 'not-all'];
            case 'hung-too-long':
                return this.ledger.hungTooLong(() => LONGEST_HANG_MS).map(job => job.id);
            case 'needs-cluster':
                return [this.ledger.needsCluster ? 'yes' : 'no'];
            case 'permit':
                return [this.permit.isFree ? 'free' : 'taken'];
            case 'blocked':
                return this.ledger.blockedQueues();
            case 'starts':
                return this.runs.map(run => run.id);
            case 'signaled':
                return this.runs.filter(run => run.signal.aborted).map(run => run.id);
            default:
                this.apply(words);
                return this.jobs();
        }
    }

    /** @param {any[]} words */
    apply([event, ...words]) {
        const {ledger} = this;
        const [job] = ledger.select(each => each.id === words[0]);
        switch (event) {
            case 'begin-read':
                return this.beginRead();
            case 'end-read':
                return ledger.endRead();
            case 'deliver':
                return ledger.onDelivered(words.map(id => this.delivery(id)));
            case 'isolate':
                assert.ok(ledger.acquirePermit());
                return ledger.onIsolatedRead(words.map(id => this.delivery(id)));
            case 'defer':
                return ledger.defer(job, Number(words[1]) << 20);
            case 'expire':
                return ledger.expire(() => TIMEOUT_MS);
            case 'end-closing':
                return ledger.endClosing();
            case 'abandon':
                return ledger.abandon();
            case 'leave':
                return ledger.leaveHandler(job);
            case 'end':
                return ledger.endRun(job, words[1] === 'none' ? undefined : {kind: words[1]}, this.observe(words));
            case 'fail-hung':
                return ledger.failAsHung(job, {kind: 'fail'}, this.observe(words));
            case 'confirm':
            case 'no-effect':
                return ledger.onConfirmed([job], event === 'confirm');
            case 'no-reply':
                return ledger.onUncertain(job.reports[0]);
            case 'full':
                return ledger.onClusterFull();
            case 'announce':
                return ledger.onAnnounced(this.confirmations.get(words[0]) ?? assert.fail());
            case 'unconfirmed':
                return ledger.setUnconfirmedReports(words[0] === 'yes');
            case 'send-renewals':
                return ledger.renewals().forEach(each => this.sentRenewals.set(each.job.id, each));
            case 'renewed':
            case 'lost':
                return ledger.onRenewal(this.sentRenewals.get(words[0]), event === 'renewed');
            case 'retire':
                return ledger.retire(this.names[Number(words[0]) - 1]);
            case 'pass':
                this.now += 1000 * Number(words[0]);
                return ledger.enforceTimeLimits();
            case 'sleep':
                this.slept += 1000 * Number(words[0]);
                return undefined;
            case 'close':
                return ledger.close();
            case 'cancel-all':
                return ledger.cancelAll();
            default:
                assert.fail(`unknown step ${event}`);
        }
    }

    /** @param {string} id */
    delivery(id) {
        const job = new HeldJob('mail', id, {}, String(this.names.at(-1)));
        job.timeout = TIMEOUT_MS;
        return job;
    }

    /** @param {string[]} words */
    observe(words) {
        if (words.at(-1) !== 'observed') {
            return undefined;
        }
        const confirmation = new Confirmation(false);
        this.confirmations.set(words[0], confirmation);
        return confirmation;
    }

    /** @param {HeldJob} job */
    start(job) {
        const cancellation = new Cancellation();
        this.runs.push({id: job.id, signal: cancellation.takeSignal()});
        return {context: {cancellation, timeLimit: 60_000}, failAsHung() {}, announceUnconfirmed() {}};
    }

    beginRead() {
        const name = this.ledger.beginRead();
        if (!this.names.includes(name)) {
            this.names.push(name);
        }
    }

    /** @param {string} consumer */
    at(consumer) {
        return `@${this.names.indexOf(consumer) + 1}`;
    }

    jobs() {
        return this.ledger.select(() => true).map(describe);
    }
}

/** @param {HeldJob} job */
function describe(job) {
    const ownership = job.ownership === 'owned' ? '' : `,${job.ownership}`;
    const cause = job.isInHandler && job.cancellation ? `,cause=${job.cancellation}` : '';
    const overdue = job.isActive && job.isOverdue ? ',overdue' : '';
    return `${job.id}:${job.state}${ownership}${cause}${overdue}`;
}

/** @param {unknown[]} words */
const joined = words => words.join(' ') || 'none';

for (const [name, ...steps] of sharedCases('ledger.txt')) {
    test(name, () => {
        const scenario = new Scenario();
        scenario.beginRead();
        for (const step of steps) {
            const [event, expected = joined(scenario.jobs())] = step.split(' -> ');
            const actual = joined(scenario.answer(event.split(' ')));
            assert.equal(`${event} -> ${actual}`, `${event} -> ${expected}`);
        }
    });
}

// Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed.

'use strict';

/** @import {PendingReport} from './held-job.js' */
/** @import {Ledger} from './ledger.js' */
/** @import {Link} from '../connection/link.js' */
/** @import {Policies} from './policies.js' */
const {checked} = require('../connection/connection.js');
const {hasCode, isRetriable} = require('../values/errors.js');
const {encodedSize} = require('../values/fields.js');
const {parseAttempt} = require('./held-job.js');
const {reportCommand} = require('./report.js');

const MAX_REPORTS = 1000;
/** Renewals wait for the reports before them. */
const PIPELINE_BYTES = 256 * 1024;

/**
 * Reports with the same key share a command. Its reply is only a count, so a report with a confirmation has its own.
 * @param {PendingReport} pending
 */
function batchKey({job, consumer, report, confirmation}) {
    return confirmation ?? report.completion ?? JSON.stringify([job.queue, consumer, report]);
}

/**
 * After a lost reply, the job may already have its next attempt.
 * @param {PendingReport} pending
 */
function logsAttempt({confirmation}) {
    return confirmation?.wantsAttempt && confirmation.attempt === 0 && !confirmation.isUncertain;
}

/** @param {PendingReport} pending */
const needsAttempt = ({report}) => report.forAttempt !== undefined;

/**
 * A later run of the job may have stored its own progress.
 * @param {PendingReport} pending
 */
const carriesProgress = ({job, report}) => report.progress !== undefined && job.ownership === 'owned';

class Reporter {
    #link;
    #ledger;
    #policies;

    /** @param {Link} link @param {Ledger} ledger @param {Policies} policies */
    constructor(link, ledger, policies) {
        this.#link = link;
        this.#ledger = ledger;
        this.#policies = policies;
    }

    /** @param {() => boolean} isOver */
    async step(isOver) {
        const ledger = this.#ledger;
        await ledger.changed.wait(() => isOver() || ledger.reports().length > 0, 1000, {ref: false});
        const reports = ledger.reports().slice(0, MAX_REPORTS);
        if (isOver() || reports.length === 0) {
            return;
        }
        try {
            const decided = reports.some(needsAttempt) ? await this.#applyRetryPolicies(reports) : reports;
            if (decided.length > 0) {
                await this.#send([...Map.groupBy(decided, batchKey).values()]);
            }
        } catch (error) {
            // If the table is full, only reading on can empty it. A refused report is not repeated.
            ledger.setUnconfirmedReports(error.kind === 'unavailable');
            if (error.kind === 'full') {
                ledger.onClusterFull();
            }
            throw error;
        }
        ledger.setUnconfirmedReports(false);
    }

    /**
     * Returns the reports that may be sent afterwards. Asking here, and not in the run, keeps the worker from reading
     * a failed job again after an outage.
     * @param {PendingReport[]} reports
     */
    async #applyRetryPolicies(reports) {
        const failures = reports.filter(needsAttempt);
        const attempts = await Promise.all(failures.map(({job}) => this.#readAttempt(job)));
        for (const [i, {job, report, confirmation}] of failures.entries()) {
            const {forAttempt, ...plain} = report;
            const attempt = attempts[i];
            if (confirmation) {
                confirmation.attempt = attempt ?? 0;
            }
            if (attempt === 0) {
                this.#ledger.onConfirmed([job], false);
            } else {
                const chosen = attempt && forAttempt ? forAttempt(attempt, Math.random()) : plain;
                this.#ledger.replaceReport(job, {...chosen, record: report.record, progress: report.progress});
            }
        }
        const decided = this.#ledger.reports().filter(pending => !needsAttempt(pending));
        return decided.slice(0, MAX_REPORTS);
    }

    /**
     * Returns nothing after a refusal, which the report then meets too, without holding up the others.
     * @param {PendingReport['job']} job
     */
    async #readAttempt(job) {
        try {
            return await job.readAttempt(this.#link, this.#policies.group);
        } catch (error) {
            if (isRetriable(error)) {
                throw error;
            }
            return undefined;
        }
    }

    /** @param {PendingReport[][]} batches */
    async #send(batches) {
        const commands = this.#firstCommands(batches);
        const sent = batches.slice(0, commands.length).flat();
        const failures = sent.filter(logsAttempt);
        const lookups = failures.map(({job}) => job.attemptCommand(this.#policies.group));
        // The replies to these are ignored, because missing progress must not hold up a report.
        const progress = sent.filter(carriesProgress).map(pending => this.#progressCommand(pending));
        const replies = await this.#link.pipeline([...lookups, ...progress, ...commands]);
        for (const [i, {confirmation}] of failures.entries()) {
            if (confirmation && Array.isArray(replies[i])) {
                confirmation.attempt = parseAttempt(replies[i]);
            }
        }
        const finalReplies = [];
        for (const [i, reply] of replies.slice(lookups.length + progress.length).entries()) {
            // After a fallback, the next step sends the report again.
            if (!batches[i][0].report.completion?.fallBack(reply)) {
                this.#onReply(batches[i], reply);
                finalReplies.push(reply);
            }
        }
        finalReplies.forEach(checked);
    }

    /** @param {PendingReport} pending */
    #progressCommand({job, consumer, report}) {
        return ['XJOBPROGRESS', job.queue, this.#policies.group, consumer, job.id, String(report.progress)];
    }

    /** @param {PendingReport[]} batch @param {unknown} reply */
    #onReply(batch, reply) {
        if (!isRetriable(reply)) {
            const jobs = batch.map(pending => pending.job);
            this.#ledger.onConfirmed(jobs, typeof reply === 'number' && reply > 0);
            batch[0].report.completion?.warnIfDropped(this.#link.settings.log);
        } else if (hasCode(reply, 'UNCERTAIN')) {
            this.#ledger.onUncertain(batch[0]);
        }
    }

    /**
     * Returns as many commands as fit into one pipeline.
     * @param {PendingReport[][]} batches
     */
    #firstCommands(batches) {
        const commands = [];
        let bytes = 0;
        for (const batch of batches) {
            const command = this.#command(batch);
            bytes += batch[0].report.completion || batch[0].report.record ? encodedSize(command) : 0;
            if (bytes > PIPELINE_BYTES) {
                break;
            }
            commands.push(command);
        }
        return commands;
    }

    /** @param {PendingReport[]} batch */
    #command(batch) {
        const {job, consumer, report} = batch[0];
        const ids = batch.map(pending => pending.job.id);
        return reportCommand(report, this.#policies.of(job.queue), consumer, ids);
    }
}

exports.Reporter = Reporter;

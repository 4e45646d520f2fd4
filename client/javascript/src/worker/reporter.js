// Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed.

'use strict';

/** @import {PendingReport} from './held-job.js' */
/** @import {Ledger} from './ledger.js' */
/** @import {Link} from '../connection/link.js' */
/** @import {Policies} from './policies.js' */
const {checked} = require('../connection/connection.js');
const {hasCode, isRetriable} = require('../errors.js');
const {reportCommand} = require('./report.js');

const MAX_REPORTS = 1000;

/**
 * Reports with the same key share a command.
 * @param {PendingReport} pending
 */
const batchKey = ({job, consumer, report}) => JSON.stringify([job.queue, consumer, report]);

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

    /** @param {() => boolean} isOver ends the wait for a report, whose timer would keep the process alive */
    async step(isOver) {
        const ledger = this.#ledger;
        await ledger.changed.wait(() => isOver() || ledger.reports().length > 0, 1000);
        const reports = ledger.reports().slice(0, MAX_REPORTS);
        if (isOver() || reports.length === 0) {
            return;
        }
        try {
            await this.#send([...Map.groupBy(reports, batchKey).values()]);
        } catch (error) {
            // If the table is full, only reading on can empty it.
            ledger.setUnconfirmedReports(error.kind !== 'full');
            throw error;
        }
        ledger.setUnconfirmedReports(false);
    }

    /** @param {PendingReport[][]} batches */
    async #send(batches) {
        const replies = await this.#link.pipeline(batches.map(batch => this.#command(batch)));
        for (const [i, batch] of batches.entries()) {
            if (!isRetriable(replies[i])) {
                this.#ledger.onConfirmed(batch.map(pending => pending.job));
            } else if (hasCode(replies[i], 'UNCERTAIN')) {
                this.#ledger.retire(batch[0].consumer);
            }
        }
        replies.forEach(checked);
    }

    /** @param {PendingReport[]} batch */
    #command(batch) {
        const {job, consumer, report} = batch[0];
        const ids = batch.map(pending => pending.job.id);
        return reportCommand(report, this.#policies.of(job.queue), consumer, ids);
    }
}

exports.Reporter = Reporter;

// One call that adds one job, through all its attempts.

'use strict';

/** @import {Command, NewJob} from '../values/fields.js' */

class Send {
    /** @type {PromiseWithResolvers<string>} */
    result = Promise.withResolvers();
    /** @type {Command} */
    command = [];
    /** It is finite once an attempt without a reply may have added the job. */
    safeUntil = Infinity;

    /** @param {NewJob} job @param {string | undefined} deduplicationId @param {number} deadline */
    constructor(job, deduplicationId, deadline) {
        this.job = job;
        this.deduplicationId = deduplicationId;
        this.deadline = deadline;
    }
}

exports.Send = Send;

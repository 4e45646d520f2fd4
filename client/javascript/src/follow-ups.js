// The follow-up jobs of one run, within the limits of the largest transaction that a node accepts.

'use strict';

/** @import {Command, NewJob} from './fields.js' */
const {JobsError} = require('./errors.js');
const {addCommand} = require('./fields.js');

/** The acknowledgment is the transaction's 20,000th command. */
const MAX_JOBS = 19_999;
const MAX_BYTES = 10 << 20;

/** @param {Command} command */
function encodedSize(command) {
    let size = `*${command.length}\r\n`.length;
    for (const word of command) {
        const length = word instanceof Buffer ? word.length : Buffer.byteLength(String(word));
        size += `$${length}\r\n\r\n`.length + length;
    }
    return size;
}

class FollowUps {
    /** @type {NewJob[]} */
    jobs = [];
    bytes = 0;

    /** @param {NewJob} job */
    add(job) {
        const total = this.bytes + encodedSize(addCommand(job));
        if (this.jobs.length === MAX_JOBS || total > MAX_BYTES) {
            const limit = "a job's follow-ups and its acknowledgment are limited to 20,000 commands and 10 MiB";
            throw new JobsError(`${limit}; let a follow-up job add the rest`);
        }
        this.jobs.push(job);
        this.bytes = total;
    }
}

exports.FollowUps = FollowUps;

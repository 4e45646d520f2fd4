// The limits of a request that adds jobs.

'use strict';

const LONGEST_REQUEST_MS = 5000;

/** Only a single job may exceed this. */
const REQUEST_BYTES = 256 * 1024;

/**
 * An upper bound on the bytes of its command.
 * @param {import('../values/fields.js').NewJob} job
 */
function sizeOf({fields, key = ''}) {
    return fields.reduce((sum, [name, value]) => sum + 32 + 3 * name.length + value.length, 512 + 3 * key.length);
}

/**
 * For how long after a request its repeat is sure to find the IDs in the stream.
 * @param {Record<string, any>} config
 */
const safeRepeatMs = config => 1000 * config['idmp-duration'] - LONGEST_REQUEST_MS;

exports.REQUEST_BYTES = REQUEST_BYTES;
exports.safeRepeatMs = safeRepeatMs;
exports.sizeOf = sizeOf;

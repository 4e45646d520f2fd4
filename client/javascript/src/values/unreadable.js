// Remembers the jobs whose type or payload does not fit this worker.

'use strict';

/** @import * as api from '../../api.js' */
const {withCauses} = require('./reasons.js');

/** Marks a job whose type has no handler, or whose payload could not be decoded, for all copies of the package. */
const UNHANDLED = Symbol.for('quorumlog.unhandled');

/** @param {api.Job} job */
const markUnhandled = job => Reflect.defineProperty(job, UNHANDLED, {value: true});

/** The latest error of each job's `json`, from which a handler may recover. @type {WeakMap<api.Job, unknown>} */
const jsonErrors = new WeakMap();

/** @param {api.Job} job @param {unknown} error */
const noteJsonError = (job, error) => jsonErrors.set(job, error);

/**
 * Tells whether an attempt has failed because the job's type or payload does not fit this worker.
 * @param {api.Job} job
 * @param {unknown} error
 */
function isUnreadable(job, error) {
    return UNHANDLED in job || (jsonErrors.has(job) && withCauses(error).includes(jsonErrors.get(job)));
}

exports.isUnreadable = isUnreadable;
exports.markUnhandled = markUnhandled;
exports.noteJsonError = noteJsonError;

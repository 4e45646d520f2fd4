// A job as the test client stores it.

'use strict';

/**
 * @typedef {object} Entry
 * @property {string} queue
 * @property {string} id
 * @property {string} messageId its ID in the queue, which it keeps when it ends
 * @property {Record<string, Buffer>} stored
 * @property {number} readyAt
 * @property {number} [dueAt]
 * @property {string} [key]
 * @property {string} [rule]
 * @property {import('../../api.js').Overlap} [overlap] of the rule
 * @property {Entry} [previousRun] of the rule
 * @property {string} [jobId] if it is tracked
 * @property {import('../../api.js').JobState} [state] once it no longer waits
 * @property {import('../values/job.js').HandlerContext} [run]
 * @property {number} [attempts] how many have started
 * @property {boolean} [isCounted] whether counts shows it as running or dead even in a plain queue
 * @property {boolean} [isSuperseded] whether a replacement has passed over it while it was running
 * @property {boolean} [isTrimmed] whether keepDead has deleted it
 * @property {string} [progress]
 * @property {string} [lastProgress]
 * @property {string} [worker] of its latest attempt
 * @property {number} [startedAt]
 * @property {number} [maxAttempts] the limit that its last failure has reported
 * @property {string} [error]
 * @property {number} [retryAt]
 * @property {number} [endedAt]
 */

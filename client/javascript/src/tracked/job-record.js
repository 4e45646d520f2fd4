// What the cluster or the test client knows about one job.

'use strict';

/**
 * @typedef {object} JobRecord
 * @property {import('../../api.js').JobState | 'untracked'} state
 * @property {string} reference its ID, a plain job's position, or else what was asked for
 * @property {string} [position]
 * @property {number} [attempts]
 * @property {string} [progress]
 * @property {string} [lastProgress]
 * @property {number} [maxAttempts]
 * @property {string} [worker]
 * @property {number} [started]
 * @property {string} [error]
 * @property {number} [submitted]
 * @property {number} [nextRun]
 * @property {number} [ended]
 * @property {Content} [content] only in a full record
 */
/**
 * @typedef {object} Content
 * @property {string} [type]
 * @property {Record<string, Buffer>} [stored] unless the fields were dropped
 * @property {string} [result]
 * @property {boolean} [isResultDropped]
 */

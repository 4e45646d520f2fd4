// Checks the arguments of a client's method `worker`.

'use strict';

/** @import * as api from '../../api.js' */
const {checkOptions, millis, refuseExtra} = require('../values/fields.js');
const {asFunction} = require('./job-router.js');
const {Queue} = require('../client/queue.js');
const {HandlerOptions} = require('../values/handler-options.js');

const DEFAULT_GRACE_MS = 20_000;
const DEFAULT_DEAD_TIME_LIMIT_MS = 300_000;
/** The permit allows one call at a time. The other slots are for calls that ignore their time limit. */
const DEAD_JOB_SLOTS = 8;

/** @param {api.Queue | readonly api.Queue[]} queues @param {api.WorkerOptions} options @param {unknown[]} extra */
function checkedQueues(queues, options, extra) {
    if (typeof options !== 'object') {
        throw new TypeError('worker takes options such as {concurrency: 8}; pass the handler to start or run');
    }
    refuseExtra(extra, 'pass the handler to start or run');
    const all = [queues].flat();
    if (!all.length || !all.every(queue => queue instanceof Queue)) {
        throw new TypeError('a worker needs one or more results of queue() or await declare()');
    }
    return all;
}

/** @param {api.WorkerOptions} options */
function withDefaults(options) {
    checkOptions(options, 'concurrency rotate retry timeLimit failWhenHung gracePeriod onResult onDead');
    const {concurrency = 1, rotate = false, failWhenHung = false, gracePeriod = DEFAULT_GRACE_MS, onResult} = options;
    if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > 10_000) {
        throw new RangeError('the concurrency must be a number from 1 to 10,000');
    }
    const onDead = /** @type {api.Handler | api.JobRouter | undefined} */ (options.onDead);
    if (onDead !== undefined) {
        asFunction(onDead, 'onDead');
    }
    const handlerOptions = new HandlerOptions(options, 'the worker');
    return {concurrency, rotate, handlerOptions, failWhenHung, gracePeriod: millis(gracePeriod), onResult, onDead};
}

/**
 * Returns the options of the second worker, which calls onDead.
 * @param {ReturnType<typeof withDefaults>} options
 * @returns {api.WorkerOptions}
 */
function forDeadJobs({gracePeriod}) {
    return {concurrency: DEAD_JOB_SLOTS, rotate: true, gracePeriod, timeLimit: DEFAULT_DEAD_TIME_LIMIT_MS};
}

exports.checkedQueues = checkedQueues;
exports.DEFAULT_GRACE_MS = DEFAULT_GRACE_MS;
exports.forDeadJobs = forDeadJobs;
exports.withDefaults = withDefaults;

// Turns the return of a handler that has not done its work into an error.

'use strict';

/** @import * as api from '../../api.js' */
const {CONTEXT} = require('./copies.js');

/** A failure record names the class. */
class StoppedEarly extends Error {
    name = 'AbortError';
}

/** @param {unknown} returned */
function refuseReturnedGenerator(returned) {
    if (returned !== undefined && Object.prototype.toString.call(returned).endsWith('Generator]')) {
        throw new TypeError('the handler has returned a generator, whose body has not run; remove its *');
    }
}

/** @param {api.Handler} handler @param {api.Job} job */
async function callToEnd(handler, job) {
    refuseReturnedGenerator(await handler(job));
    if (Reflect.get(job, CONTEXT).cancellation.isNoticed) {
        throw new StoppedEarly(`the handler of ${job} has noticed its cancellation, and returned`);
    }
}

exports.callToEnd = callToEnd;
exports.refuseReturnedGenerator = refuseReturnedGenerator;
exports.StoppedEarly = StoppedEarly;

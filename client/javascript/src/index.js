// The package's entry point. api.d.ts documents it.
//
// The sources are CommonJS, because TypeScript's `node16` can't `require` an ES module, Jest can only with an
// experimental flag, and a second format would need a build step and give each class two copies. Write
// `exports.Name = Name`: with `module.exports = {…}`, TypeScript loses the classes' types.

'use strict';

const {Jobs} = require('./client/jobs.js');
const {TestJobs} = require('./testing/test-jobs.js');
const {JobNotDone, JobRefused, WaitTimeout} = require('./tracked/errors.js');
const {JobsError, Postpone, Reject, Retry, SendError} = require('./values/errors.js');
const {asJson} = require('./values/fields.js');
const {Job} = require('./values/job.js');
const {JobType} = require('./values/job-type.js');
const {JobRouter} = require('./worker/job-router.js');

// Node.js finds the names for `import` only in plain assignments like these.
exports.asJson = asJson;
exports.Job = Job;
exports.JobNotDone = JobNotDone;
exports.JobRefused = JobRefused;
exports.JobRouter = JobRouter;
exports.Jobs = Jobs;
exports.JobsError = JobsError;
exports.JobType = JobType;
exports.Postpone = Postpone;
exports.Reject = Reject;
exports.Retry = Retry;
exports.SendError = SendError;
exports.TestJobs = TestJobs;
exports.WaitTimeout = WaitTimeout;

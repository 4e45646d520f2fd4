// A job: what it is, and why it waits.

import {make} from './dom.js';
import {duration, moment} from './format.js';
import {attemptList, rowKey} from './job-history.js';
import {attemptOf, counted, named} from './lists.js';
import {fieldList, formatted, preview} from './message-row.js';
import {shown} from './payload.js';

const LONG_RUN_MS = 300_000;
/** The libraries' fields, which the row shows in other ways or only when it is open. */
const OWN_FIELDS = ['job-type', 'job-at', 'job-unset', 'traceparent', 'tracestate'].map(name => btoa(name));
/** A tracked job's fields start with its serial and its key. */
const NAME_WORDS = 4;

/** @typedef {(Node | string)[]} Words */

/** @param {Words} words */
const warning = (...words) => make('strong', {class: 'diagnosis'}, ...words);

/** What a search finds the job by, also after it has moved to another stream. It is a byte string. @param {Job} job */
export const identityOf = ({id, originalId, tracked}) => tracked ? `${tracked.serial}:${atob(tracked.key.payload)}` : originalId ?? id;

/**
 * The history and the rare buttons appear when the row is open.
 *
 * @type {(job: Job, group: GroupDetails, history: JobHistory | undefined, buttons: Node[], rareButtons: Node[]) => HTMLElement}
 */
export function jobRow(job, group, history, buttons, rareButtons) {
    const fields = job.fields.slice(job.tracked ? NAME_WORDS : 0);
    const payload = fields.filter((_, i) => !OWN_FIELDS.includes(fields[i - i % 2].payload));
    const summary = make('summary', {},
        make('span', {class: 'message-id'}, job.tracked ? named(job.tracked.key) : job.id),
        job.type ? make('strong', {class: 'job-type'}, named(job.type)) : '',
        make('span', {class: 'payload'}, ...job.fields.length ? preview(payload) : ['(deleted)']));
    const added = job.addedMs ? ` Added at ${moment(job.addedMs)}.` : '';
    return make('li', {class: 'job', 'data-key': rowKey(job)},
        make('div', {},
            make('details', {'data-job': identityOf(job)}, summary, trackedDetails(job), ...fieldList({...job, fields}),
                attemptList(history, group), make('p', {class: 'delivery'}, ...rareButtons)),
            lastError(job),
            report(job),
            make('p', {class: 'more'}, ...situation(job, group), added)),
        make('div', {class: 'buttons', 'data-key': `deliveries ${job.pending?.deliveries}`}, ...buttons));
}

/** @param {Job} job */
function trackedDetails({id, tracked}) {
    return !tracked ? '' : make('dl', {},
        make('dt', {}, 'Job ID'), make('dd', {}, `${tracked.serial}:`, named(tracked.key)),
        make('dt', {}, 'Message ID'), make('dd', {}, id),
        ...tracked.progress ? [make('dt', {}, 'Progress'), make('dd', {}, ...formatted(tracked.progress))] : [],
        ...tracked.result ? [make('dt', {}, 'Result'), make('dd', {}, ...formatted(tracked.result))] : []);
}

/** What the worker of a tracked job has reported. @param {Job} job */
function report({tracked}) {
    const value = tracked?.result ?? tracked?.progress;
    return value ? make('p', {class: 'job-report'}, tracked?.result ? 'Result: ' : 'Progress: ', make('bdi', {}, shown(value, 'text'))) : '';
}

/** @type {(job: Job) => Words} */
function outcome({state, attempts, tracked}) {
    const {endedMs = 0, droppedResultBytes, droppedFieldBytes} = tracked ?? {};
    return [`${state === 'done' ? 'Done' : 'Canceled'} at ${moment(endedMs)}`, attempts ? `, after ${counted(attempts, 'attempt')}.` : '.',
        droppedResultBytes ? warning(` Its result of ${counted(droppedResultBytes, 'byte')} was dropped.`) : '',
        droppedFieldBytes ? ' Its fields were not kept.' : ''];
}

/** A job waits for a retry without having had an attempt only after a postponement, or if a claim has timed out. @param {Job} job */
const isPostponed = ({state, attempts, hasTimedOut}) => state === 'retrying' && !attempts && !hasTimedOut;

/** @param {Job} job */
function lastError(job) {
    const {error, state, hasTimedOut} = job;
    const label = hasTimedOut || state === 'running' || isPostponed(job) ? 'Earlier error: ' : '';
    return error ? make('p', {class: 'job-error'}, label, make('bdi', {}, shown(error, 'text'))) : '';
}

/** @type {(job: Job, group: GroupDetails) => Words} */
function situation(job, group) {
    switch (job.state) {
    case 'scheduled':
        return [job.dueMs ? `Due at ${moment(job.dueMs)}.` : warning("It can't run, because of an invalid time or its size."),
            ...job.rule ? [' It recurs: ', make('code', {}, job.rule), '.'] : []];
    case 'ready':
        return [job.pending?.state === 'waiting-for-key' ? 'It waits for an earlier job with its key.' : obstacle(group)];
    case 'running':
        return run(job, group);
    case 'retrying':
        return [...isPostponed(job) ? ['It was postponed.'] : lastAttempt(job), ` Next is ${attemptOf(job.attempts + 1, group.policy, job.maxAttempts)}`, ...nextAttempt(job, group)];
    case 'dead':
        return [...lastAttempt(job), job.attempts ? ` It has had ${counted(job.attempts, 'attempt')}.` : ''];
    case 'done':
    case 'canceled':
        return outcome(job);
    default:
        return ['It has ended. The queue does not record whether it succeeded.'];
    }
}

/** @type {(job: Job, group: GroupDetails) => Words} */
function run({runningMs, isRunningTimeExact, worker, attempts, maxAttempts, hasDeadWorker}, {policy}) {
    const time = `Running for ${isRunningTimeExact ? '' : 'at least '}${duration(runningMs)}`;
    const action = policy.deadLetters ? 'dead-letter or claim it' : 'claim it';
    const remedy = policy.redeliverMs ? `The job stays with it until the timeout, unless you ${action}.` : `To free the job, ${action}.`;
    return [runningMs >= LONG_RUN_MS ? warning(time) : time, ...worker ? [' with ', named(worker)] : [], `, ${attemptOf(attempts, policy, maxAttempts)}.`,
        hasDeadWorker ? warning(` Its worker is presumed dead. ${remedy}`) : ''];
}

/** @type {(job: Job) => Words} */
function lastAttempt({hasTimedOut, worker, failedMs, error}) {
    const where = worker ? [' with ', named(worker)] : [];
    if (hasTimedOut) {
        return [warning('It timed out', ...where, ', which went silent or crashed.')];
    }
    return [...failedMs ? [`Failed at ${moment(failedMs)}`, ...where, '.'] : [], error ? '' : ' No error is known.'];
}

/** @type {(job: Job, group: GroupDetails) => Words} */
function nextAttempt({dueMs}, group) {
    if (!group.policy.redeliverMs) {
        return [', once a worker claims it.'];
    }
    return dueMs > Date.now() ? [`, due at ${moment(dueMs)}.`] : ['. ', obstacle(group)];
}

/** Why a job that is due has not started. @param {GroupDetails} group */
function obstacle({pausedSinceMs, rateLimitedUntilMs, isAtMaxPending, lacksWorker}) {
    if (pausedSinceMs) {
        return 'It waits because the queue is paused.';
    }
    if (rateLimitedUntilMs) {
        return 'It waits for the rate limit.';
    }
    if (isAtMaxPending) {
        return 'It waits because the queue is at its limit of running jobs.';
    }
    return lacksWorker ? 'It waits because the queue has no live worker.' : 'It waits for its turn and a free worker.';
}

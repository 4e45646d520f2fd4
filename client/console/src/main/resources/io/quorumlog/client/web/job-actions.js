// What an operator can do to one job, or to all that match.

import {bulkAction} from './bulk-action.js';
import {shownName} from './payload.js';
import {utf8} from './route.js';

/** @typedef {import('./actions.js').Action} Action */
/** @typedef {import('./source.js').Source} Source */

const RETRY = {action: 'retry', verb: 'Retry', consequence: 'A job that you retry skips the rest of its wait, and goes to the next free worker.'};
const REQUEUE = {action: 'requeue', verb: 'Requeue', consequence: 'A job that you requeue returns to this group with new attempts. No other group gets it.'};
const DELETE = {action: 'delete', verb: 'Delete', consequence: "A job that you delete does not run again, and you can't undo that. Other groups keep theirs."};
const DEAD_LETTER = {action: 'dead-letter', verb: 'Dead-letter', consequence: 'A dead job gets no further attempt until you requeue it.'};
const STOPS_HANDLER = ' This stops the handler: a job library cancels it at its next renewal. A handler that ignores that, or another kind of worker, may still finish it.';
const DELETE_UNFINISHED = {...DELETE, consequence: `${DELETE.consequence} A tracked job becomes canceled, and keeps only its key and type.`};
const DELETE_ENDED = {...DELETE, consequence: "A job that you delete loses its fields and result, and its state becomes unknown. You can't undo that."};

/** @param {Group} group */
const targetOf = ({stream, name}) => ({stream: atob(stream.payload), group: atob(name.payload)});

/** A tracked job's row shows its key. @param {Job} job */
const subjectOf = ({id, tracked}) => tracked ? shownName(tracked.key) : id;

/** They need the right manage on the queue. @param {Job} job */
function trackedChanges({state}) {
    switch (state) {
    case 'retrying':
        return [RETRY, DELETE_UNFINISHED];
    case 'dead':
        return [REQUEUE, DELETE_ENDED];
    case 'done':
    case 'canceled':
        return [DELETE_ENDED];
    default:
        return [DELETE_UNFINISHED];
    }
}

/** The changes that the job's state and the user's rights allow. @param {GroupDetails} group @param {Job} job */
function changes({rights, policy, isOnDead}, job) {
    const mayConsume = rights.includes('consume');
    const mayTrim = job.rights.includes('trim');
    const mayRetry = mayConsume && policy.redeliverMs > 0;
    const mayDeadLetter = mayConsume && !!policy.deadLetters;
    const mayRequeue = job.pending ? mayRetry : mayTrim && (mayConsume || rights.includes('add'));
    /** @type {Record<Job['state'], (typeof RETRY | false)[]>} */
    const byState = {
        scheduled: [mayTrim && DELETE],
        ready: [mayTrim && mayConsume && DELETE],
        running: [mayDeadLetter && DEAD_LETTER],
        retrying: [mayRetry && RETRY, mayDeadLetter && DEAD_LETTER, mayTrim && mayConsume && DELETE],
        dead: [mayRequeue && REQUEUE, mayTrim && DELETE],
        done: [],
        canceled: [],
        ended: [],
    };
    if (job.tracked && job.state !== 'running') {
        return [...rights.includes('manage') ? trackedChanges(job) : [], ...job.state === 'retrying' && mayDeadLetter ? [DEAD_LETTER] : []];
    }
    const allowed = byState[job.state].filter(change => !!change);
    // Deleting a call would delete its dead letter.
    return isOnDead ? allowed.filter(change => change !== DELETE) : allowed;
}

/** The cluster refuses to cancel a running job of an ordered queue, because the next job would overlap it. @type {(group: GroupDetails, job: Job) => boolean} */
function mayCancel({rights, policy}, {tracked, state}) {
    const states = ['scheduled', 'ready', 'retrying', ...policy.isOrdered ? [] : ['running']];
    return !!tracked && rights.includes('manage') && states.includes(state);
}

/** @type {(source: Source, group: GroupDetails, job: Job) => Action[]} */
export function jobActions(source, group, job) {
    const {id, state} = job;
    const holder = atob(job.stream.payload);
    const seen = {...targetOf(group), holder, id, state, deliveries: job.pending?.deliveries};
    const caution = state === 'running' ? STOPS_HANDLER : job.rule ? ' Its series ends, until an application registers it again.' : '';
    /** @type {Action[]} */
    const actions = changes(group, job).map(({action, verb, consequence}) => ({
        verb: action === 'retry' ? 'Retry now' : verb, subject: subjectOf(job), consequence: consequence + caution, isHarmless: action === 'retry',
        run: () => source.change('change-job', {...seen, action}),
    }));
    if (mayCancel(group, job)) {
        actions.push({
            verb: 'Cancel job', dismissal: 'Keep job', subject: subjectOf(job), consequence: `It becomes canceled, gets no further attempt, and keeps its fields.${caution}`,
            run: () => source.change('cancel-job', seen),
        });
    }
    const mayRun = job.tracked ? group.rights.includes('manage') : job.rights.includes('trim') && group.rights.includes('add');
    if (state === 'scheduled' && mayRun) {
        actions.unshift({
            verb: 'Run now', subject: subjectOf(job), run: () => source.change('run-scheduled', {stream: holder, id}),
            consequence: job.rule ? 'The queue gets a run now, even if an earlier one is unfinished. The series keeps its next time.' : 'The queue gets it now, and not again later.',
        });
    }
    return actions;
}

/** For all jobs that are in the state of the listed ones and match the search. @type {(source: Source, group: GroupDetails, jobs: Job[], search: import('./route.js').Route) => Action[]} */
export function bulkActions(source, group, jobs, search) {
    // The consequences for a tracked job include those for a plain one.
    const example = jobs.find(job => job.tracked) ?? jobs[0];
    const {state} = example;
    const allowed = changes(group, example).filter(({action}) => jobs.every(job => changes(group, job).some(change => change.action === action)));
    const caution = state === 'scheduled' ? ' Recurring rules stay.' : '';
    return state === 'running' ? [] : allowed.map(({action, verb, consequence}) =>
        bulkAction(source, 'select-jobs', {...targetOf(group), ...search, action, state}, {verb, noun: `${state} jobs`, consequence: consequence + caution}));
}

/** The plain commands of a consumer group. @type {(source: Source, group: GroupDetails, job: Job) => Action[]} */
export function pendingActions(source, group, job) {
    const {id, pending, tracked} = job;
    const target = {...targetOf(group), id};
    if (!pending || !group.rights.includes('consume')) {
        return [];
    }
    const acknowledge = {
        verb: 'Acknowledge', subject: subjectOf(job), consequence: 'It counts as processed, even if a worker has it, and this group does not get it again.',
        run: () => source.change('acknowledge', target),
    };
    /** @type {Action} */
    const claim = {
        verb: 'Claim', subject: subjectOf(job), input: 'For which consumer', run: typed => source.change('claim', {...target, consumer: utf8(typed)}),
        consequence: 'That consumer gets it when it reads its own pending messages, unless a policy redelivers it first. Its delivery count starts again.',
    };
    return tracked ? [claim] : [acknowledge, claim];
}

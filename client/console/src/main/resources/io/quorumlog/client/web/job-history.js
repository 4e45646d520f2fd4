// The failed attempts of the jobs whose rows are open.

import {make} from './dom.js';
import {duration, moment} from './format.js';
import {attemptOf, named} from './lists.js';
import {shown} from './payload.js';

/** It changes whenever the job can have a further record. @param {Job} job */
const versionOf = ({state, attempts, failedMs}) => `${state} ${attempts} ${failedMs}`;

/** Names a job's row. @param {Job} job */
export const rowKey = job => `${job.stream.payload} ${job.id}`;

export class JobHistories {
    #source;
    #onChange;
    /** By the key of a row. @type {Map<string, {version: string, history?: JobHistory}>} */
    #known = new Map();

    /** @param {import('./source.js').Source} source @param {() => void} onChange */
    constructor(source, onChange) {
        this.#source = source;
        this.#onChange = onChange;
    }

    /** Undefined until it has been read. @param {Job} job */
    of(job) {
        return this.#known.get(rowKey(job))?.history;
    }

    /** Reads those that are missing or outdated, and forgets all others. @param {import('./route.js').Route} queue @param {Job[]} jobs */
    follow(queue, jobs) {
        const keys = jobs.map(rowKey);
        [...this.#known.keys()].filter(key => !keys.includes(key)).forEach(key => this.#known.delete(key));
        jobs.filter(job => this.#known.get(rowKey(job))?.version !== versionOf(job)).forEach(job => this.#read(queue, job));
    }

    /** @param {import('./route.js').Route} queue @param {Job} job */
    async #read({stream, group}, job) {
        const entry = {version: versionOf(job), history: this.of(job)};
        this.#known.set(rowKey(job), entry);
        entry.history = await this.#source.attempts({stream, group, holder: atob(job.stream.payload), id: job.id});
        if ('problem' in entry.history) {
            entry.version = ''; // The next poll tries again.
        }
        this.#onChange();
    }
}

/** The element is always there, so that the row's other parts keep their places. @type {(history: JobHistory | undefined, group: GroupDetails) => HTMLElement} */
export function attemptList(history, {policy}) {
    const content = history && ('problem' in history
        ? make('p', {class: 'more'}, `Its attempts can't be shown: ${history.problem}.`)
        : history.attempts.length > 0 && make('ol', {'aria-label': 'Failed attempts'}, ...history.attempts.map(each => attemptItem(each, policy))));
    return make('div', {class: 'attempts'}, content || '');
}

/** @type {(failure: FailedAttempt, policy: Group['policy']) => HTMLElement} */
function attemptItem({attempt, maxAttempts, worker, endedMs, durationMs, hasTimedOut, error, stack}, policy) {
    const name = attemptOf(attempt, policy, maxAttempts);
    const after = durationMs === undefined ? '' : `, after ${durationMs < 1000 ? `${durationMs} ms` : duration(durationMs)}`;
    return make('li', {'data-key': `${attempt} ${endedMs}`},
        make('p', {}, make('strong', {}, name[0].toUpperCase() + name.slice(1)), ` ${hasTimedOut ? 'timed out' : 'failed'} at ${moment(endedMs)}${after}`,
            ...worker.bytes ? [', with ', named(worker)] : [], '.'),
        error ? make('p', {class: 'attempt-error'}, make('bdi', {}, shown(error, 'text'))) : '',
        stack ? make('details', {class: 'raw'}, make('summary', {}, 'Stack'), make('p', {class: 'stack'}, stackText(stack))) : '');
}

/** Java indents its frames with tabs, which a payload would show as escapes. @param {Bytes} stack */
const stackText = stack => shown(stack, 'text').replaceAll('\\u0009', '    ');

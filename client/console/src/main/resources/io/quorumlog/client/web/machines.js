// The lists of state machines and of the elections that applications hold.

import {$, make} from './dom.js';
import {dateAndTime, duration, whole} from './format.js';
import {link, named, note, render, table} from './lists.js';
import {Poll} from './poll.js';
import {nameOf, utf8} from './route.js';

/** @param {import('./source.js').Source} source */
export const machinePoll = source => new Poll($('machines-view'), () => source.machines(), show);

/** @param {MachinePage | Problem} page */
function show(page) {
    if ('problem' in page) {
        render('machine-list', note(`State machines cannot be listed: ${page.problem}`));
        render('lease-list', note(`Elections cannot be listed: ${page.problem}`));
        return;
    }
    render('machine-list', page.machines.length ? table(['Version', 'Log', 'Snapshots'], page.machines.map(machineRow)) : note('There are no state machines.'));
    render('lease-list', page.elections.length ? table(['Lease'], page.elections.map(electionRow)) : note('There are no elections.'));
}

/** @param {StoredMachine} machine */
function machineRow(machine) {
    const {name, version, log, snapshots} = machine;
    const [newest] = snapshots;
    const state = newest ? `Its newest snapshot has ${whole.format(newest.bytes)} bytes, and is from ${dateAndTime(Date.parse(newest.time))}.` : 'It has no snapshot yet.';
    return {
        key: nameOf(name), name: link({stream: `machine:${name}:log`}, name), figures: [version, log, snapshots.length],
        below: make('div', {class: 'queue-state'}, make('p', {class: 'more'}, state), unprotected('machine', machine)),
    };
}

/** @param {StoredElection} election */
function electionRow(election) {
    const {name, state, leaseMs} = election;
    const look = state === 'silent' || state === 'evicted' ? 'diagnosis' : 'more';
    return {
        key: nameOf(name), name: link({stream: `election:${name}:lease`}, name), figures: [leaseMs ? duration(leaseMs) : '–'],
        below: make('div', {class: 'queue-state'}, make('p', {class: look}, ...holderInWords(election)), unprotected('election', election)),
    };
}

/** @param {StoredElection} election */
function holderInWords({state, holder, token, sinceRenewalMs}) {
    if (holder === null) {
        return [state === 'unknown' ? 'Its holder is unknown, because a newer library has written it.' : 'Nobody holds the lease.'];
    }
    const endings = {
        free: '',
        renewing: 'and renews it.',
        silent: `but has not renewed it for ${duration(sinceRenewalMs)}.`,
        evicted: 'but was evicted. A successor starts once its work has ended.',
        unknown: 'but the time of its last renewal is not recorded.',
    };
    return [named(nameOf(utf8(holder))), ` has the lease with the token ${token}, ${endings[state]}`];
}

/** @type {(kind: string, stored: {name: string, protected: boolean}) => Node | string} */
const unprotected = (kind, stored) => stored.protected ? ''
    : make('p', {class: 'diagnosis'}, 'Any client can damage it. To prevent that, run ', make('code', {}, `${kind} protect ${stored.name}`), ' in the CLI.');

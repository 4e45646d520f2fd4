// Under the ring: what has just happened, and what one can do about it.

import {$, button, keepFocus, put} from './dom.js';
import {duration, took} from './format.js';
import {isDead, keyOf} from './cluster.js';
import {nodeAction} from './members.js';
import {trigger} from './waiting.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */
/** @typedef {import('./election.js').Election} Election */
/** @typedef {import('./changes.js').Change} Change */

/** So long an election is news. */
const FRESH_MS = 600_000;

/** @typedef {{label: string, action: () => void, node?: number | null}} Offer */
/** @typedef {{text: string, more: string, offers: Offer[]}} Told */

/** @param {number} age in ms */
const ago = age => age < 5000 ? 'just now' : `${duration(age)} ago`;

/** @param {Member[]} silent */
function notResponding(silent) {
    const names = new Intl.ListFormat('en').format(silent.map(m => String(keyOf(m))));
    return silent.length > 1 ? `Nodes ${names} are not responding. ` : names && `Node ${names} is not responding. `;
}

export class Story {
    #watch;
    #act;
    #offered = '';

    /**
     * @param {() => void} watch replays the newest election
     * @param {(id: number, verb: 'kill' | 'resume' | 'restart') => void} act
     */
    constructor(watch, act) {
        this.#watch = watch;
        this.#act = act;
    }

    /**
     * @param {Cluster} cluster
     * @param {Election | undefined} newest
     * @param {Change | undefined} change the newest membership change
     */
    show(cluster, newest, change) {
        const age = newest ? Date.now() - newest.start / 1000 : Infinity;
        const {text, more, offers} = this.#tell(cluster, newest, age, change);
        $('legend').hidden = !cluster.leader;
        put($('story-text'), text);
        put($('story-more'), more);
        $('story-more').classList.toggle('command', more.startsWith('scripts/'));
        this.#offer(offers, age < FRESH_MS || cluster.silent.length > 0);
    }

    /**
     * @param {Cluster} cluster
     * @param {Election | undefined} newest
     * @param {number} age
     * @param {Change | undefined} change
     * @returns {Told}
     */
    #tell(cluster, newest, age, change) {
        const {answering, leader, majority, spare, members, voters, learners, isDemo} = cluster;
        const silent = cluster.silent.filter(m => !m.learner);
        const watch = {label: 'Watch it in slow motion', action: this.#watch};
        const revive = isDemo ? [...silent, ...cluster.silent].slice(0, 1).map(m => this.#revive(m)) : [];
        if (!answering.length) {
            return members.every(m => /^(127\.0\.0\.1|localhost|\[::1\]):/.test(m.address))
                ? {text: 'Start the cluster, and this page will reconnect automatically:', more: 'scripts/cluster start', offers: []}
                : {text: 'This page will reconnect automatically when a node responds.', more: '', offers: []};
        }
        if (!leader) {
            return {
                text: notResponding(cluster.silent) + (spare < 0
                    ? `${majority} of ${voters.length} ${learners.length ? 'voters' : 'members'} must be reachable to elect a leader.`
                    : 'The members are electing a leader.'),
                more: 'No committed entries are lost. Until there is a leader, streams can be neither read nor changed.', offers: revive,
            };
        }
        if (newest && age < FRESH_MS && silent.some(m => m.id === newest.failedLeader)) {
            const others = notResponding(cluster.silent.filter(m => m.id !== newest.failedLeader));
            return {
                text: `${others}Node ${newest.failedLeader} stopped responding. Node ${newest.winner} was elected in ${took(newest.micros)}.`,
                more: 'No committed entries were lost.', offers: [watch, ...revive],
            };
        }
        if (silent.length) {
            const outlook = spare < 0 ? '' : `The cluster continues without ${cluster.silent.length > 1 ? 'them' : 'it'}.`;
            return {text: notResponding(cluster.silent) + outlook, more: spare === 0 ? 'If one more node fails, appends will stop.' : '', offers: revive};
        }
        if (learners.length) {
            return {
                text: learners.map(m => `Node ${m.id} is a learner and ${m.answers ? `has ${cluster.progress(m)}% of the log` : 'is not responding'}.`).join(' '),
                more: 'A learner becomes a voter once it has caught up. Until then it does not count toward the majority.', offers: revive,
            };
        }
        const kill = isDemo ? [{label: `Kill node ${leader.id}`, node: leader.id, action: () => this.#act(leader.id, 'kill')}] : [];
        const invite = isDemo && voters.length > 2 ? 'Kill it and watch the others elect a new leader.' : '';
        const changeAge = change ? Date.now() - change.micros / 1000 : Infinity;
        if (change && changeAge < Math.min(age, FRESH_MS)) {
            return {
                text: `The members changed ${ago(changeAge)}. Voters: ${change.voters.join(', ')}.`,
                more: voters.length === 2 ? 'Two voters tolerate no failure. Add a third member.' : invite, offers: [...newest ? [watch] : [], ...kill],
            };
        }
        return newest
            ? {text: `Node ${newest.winner} was elected in ${took(newest.micros)}, ${ago(age)}.`, more: invite, offers: [watch, ...kill]}
            : {text: `Node ${leader.id} is the leader.`, more: invite, offers: kill};
    }

    /** @param {Member} m @returns {Offer} */
    #revive(m) {
        const verb = isDead(m) ? 'restart' : 'resume';
        return {label: `${isDead(m) ? 'Restart' : 'Resume'} node ${m.id}`, node: m.id, action: () => m.id !== null && this.#act(m.id, verb)};
    }

    /**
     * The buttons stay the same while their words do, so that none vanishes under the pointer.
     *
     * @param {Offer[]} offers
     * @param {boolean} isNews whether the first stands out
     */
    #offer(offers, isNews) {
        const key = `${isNews} ${offers.map(offer => offer.label).join()}`;
        if (this.#offered !== key) {
            this.#offered = key;
            const buttons = offers.map(({label, action, node}, i) => {
                const offer = button(label, action, i === 0 && isNews ? 'primary' : '');
                return node ? trigger(nodeAction(node), offer) : offer;
            });
            keepFocus($('story'), () => $('story-buttons').replaceChildren(...buttons));
        }
    }
}

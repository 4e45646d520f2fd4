// The members as they are now, as a picture.

import {duration, rounded, whole} from './format.js';
import {keyOf, roleOf} from './cluster.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */

/** What is missing is drawn by its logarithm, or 500 of 100 million would not be seen. @param {number} behind */
const share = behind => behind <= 0 ? 1 : Math.max(0.08, 0.96 - 0.11 * Math.log10(behind));

/**
 * @param {Member} m
 * @param {Cluster} cluster
 * @param {number} rate appends a second
 * @returns {import('./ring.js').Shown}
 */
function memberNow(m, cluster, rate) {
    const {longest} = cluster;
    const id = keyOf(m);
    if (!m.answers) {
        return {
            id, look: 'silent', word: m.learner ? 'learner' : 'no response', detail: m.learner ? 'no response' : `for ${duration(m.silentMs)}`,
            has: 0, committed: 0,
        };
    }
    const role = roleOf(m);
    if (role === 'learner') {
        const percent = cluster.progress(m);
        return {id, look: role, word: role, detail: `${percent}%`, has: percent / 100, committed: percent / 100};
    }
    if (!longest) {
        return {id, look: role, word: role, detail: 'empty log', has: 0, committed: 0};
    }
    const behind = longest - m.last;
    const isCaughtUp = behind <= Math.max(20, rate / 50); // it is asked a moment before or after the others
    return {
        id, look: role, word: role, detail: isCaughtUp ? whole.format(m.last) : `${rounded.format(behind)} behind`,
        has: isCaughtUp ? 1 : share(behind), committed: isCaughtUp ? 1 : share(longest - m.commit),
    };
}

/**
 * @param {Cluster} cluster
 * @param {number} rate appends a second
 * @returns {import('./ring.js').View}
 */
export function memberView(cluster, rate) {
    const {leader, followers} = cluster;
    const members = cluster.members.map(m => memberNow(m, cluster, rate));
    return {
        members, links: leader ? followers.map(m => [leader.id, m.id, '']) : [], hub: leader ? `term ${leader.term}` : '',
        label: members.map(m => `node ${m.id}: ${m.word}, ${m.detail}`).join('; '),
    };
}

// The nodes' own words in a sentence, and what they mean.

import {whole} from './format.js';

/** @typedef {import('./said.js').Told} Told */
/** @typedef {Extract<import('./said.js').Said, {kind: 'role'}>} Role */
/** @typedef {Extract<import('./said.js').Said, {kind: 'refusal'}>} Refusal */

/**
 * What a reason means, by how it begins. The first that fits holds.
 *
 * @type {[string, string][]}
 */
const FOLLOWS = [
    ['a later term', 'Another node has started a new term. This node adopts the term and writes it to disk.'],
    ['leaves the election', 'Two nodes are campaigning at the same time. One withdraws to avoid a split vote.'],
    ['lost the election', 'Too many members refused. The node retries after a short random delay, unless another node has won.'],
    ['voted for', 'The node has voted for another candidate and ends its own campaign.'],
    ['no majority heard', 'The others may have elected another leader, so this node steps down.'],
    ['no flush', 'A leader whose disk has stalled steps down.'],
    ['won the pre-vote', 'A vote must be on disk before it counts, and this node’s disk is busy.'],
    ['a member has a log', 'Only a member that has the log can become the leader.'],
];

/** @type {[string, string][]} */
const ASKS = [
    ['leader', 'The leader is transferring leadership. Its successor still starts with a pre-vote.'],
    ['no majority answered', 'The node retries until a majority responds. No entries can be committed until then.'],
    ['nobody won', 'The last election had no winner, so the node tries again.'],
    ['all members', 'All members are up, and there is no leader yet.'],
    ['', 'The node first checks whether it could win (a pre-vote), to avoid disrupting the cluster.'],
];

/** @type {[string, string][]} */
const REFUSES = [
    ['voted for', 'Each member has one vote per term, and this node has already voted.'],
    ['its log is behind', 'The candidate could be missing committed entries, so it must not become the leader.'],
    ['asks for votes itself', 'Two nodes are campaigning at the same time. The lower ID goes first to avoid a split vote.'],
    ['hears leader', 'This node still hears from its leader, so no election is needed.'],
    ['leads', 'This node is the leader.'],
    ['it is blank', 'A member whose log was empty or damaged could be missing committed entries.'],
    ['is blank', 'This node’s log was empty or damaged, so it checks with all other members before it votes.'],
    ['term', 'The request is for an outdated term.'],
    ['', 'A member may vote only if it is sure to have every entry that it acknowledged.'],
];

/**
 * @param {[string, string][]} meanings
 * @param {string} reason
 */
const meaning = (meanings, reason) => meanings.find(([begin]) => reason.startsWith(begin))?.[1] ?? '';

/**
 * @param {string} me
 * @param {Role} said
 * @param {number} members
 * @returns {[string, string]}
 */
function role(me, {role: now, term, leader, reason}, members) {
    if (now === 'follower' && leader) {
        return [`${me} follows node ${leader}, term ${term}: ${reason}`, 'The node now knows the leader and replicates its log.'];
    }
    const sentence = `${me} is ${now}, term ${term}: ${reason}`;
    switch (now) {
        case 'pre-candidate':
            return [sentence, meaning(ASKS, reason)];
        case 'candidate':
            return [sentence, 'A majority would vote for this node. It starts a new term and writes it to disk before requesting votes.'];
        case 'leader':
            return [sentence, members === 1 ? 'In a single-node cluster, one vote is a majority.'
                : `${Math.floor(members / 2) + 1} of ${members} votes are a majority. The new leader notifies the others immediately.`];
        default:
            return [sentence, meaning(FOLLOWS, reason)];
    }
}

/**
 * @param {string} me
 * @param {Refusal} said
 * @returns {[string, string]}
 */
function refusal(me, {isPreVote, term, candidate, reason}) {
    const what = isPreVote ? `would not vote for node ${candidate} in term ${term}` : `refuses to vote for node ${candidate} in term ${term}`;
    return [`${me} ${what}: ${reason.replace(/^is blank: /, '')}`, meaning(REFUSES, reason)];
}

/**
 * @param {Told} event
 * @param {number} members how many there are
 * @returns {[string, string]}
 */
function words({node, said, text}, members) {
    const me = `Node ${node}`;
    switch (said.kind) {
        case 'start':
            return [`${me} has started`, 'The node reads its log and connects to the other members.'];
        case 'peer':
            return said.isUp ? [`${me} is connected to node ${said.peer}`, '']
                : [`${me} lost its connection to node ${said.peer}`, 'The other process is gone, so there is no need to wait for a timeout.'];
        case 'role':
            return role(me, said, members);
        case 'refusal':
            return refusal(me, said);
        case 'vote':
            return said.candidate === node
                ? [`${me} votes for itself, term ${said.term}`, 'The vote counts only once it is on disk, which takes most of the time in this step.']
                : [`${me} votes for node ${said.candidate}, term ${said.term}`, 'Each member has one vote per term. The vote is sent once it is on disk, and is final.'];
        case 'commit':
            return [`${me} commits entry ${whole.format(said.index)}, the first of term ${said.term}`,
                'Appends resume. All previously committed entries are preserved.'];
        default:
            return [`${me}: ${text}`, ''];
    }
}

/**
 * A sentence, and what it means.
 *
 * @param {Told} event
 * @param {number} members how many there are
 */
export function tell(event, members) {
    const [sentence, meant] = words(event, members).map(text => text.replace(/(node|term) (\d)/gi, '$1\u00a0$2'));
    return {sentence, meaning: meant};
}

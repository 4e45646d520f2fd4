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
    ['a later term', 'Somebody has opened a new term. It goes along, and writes that to its disk.'],
    ['leaves the election', 'Two ask at the same moment. One gives way, so that the votes are not split.'],
    ['lost the election', 'Too many have refused. It waits for a short random while, and then asks again unless another has won.'],
    ['voted for', 'It has found a candidate that it can vote for, and gives up its own attempt.'],
    ['no majority heard', 'The others may have elected another leader, so it must not go on as one.'],
    ['no flush', 'A leader whose disk hangs makes room for another.'],
    ['won the pre-vote', 'A vote must be on disk before it counts, and its disk is busy.'],
    ['a member has a log', 'Only who has the log may lead.'],
];

/** @type {[string, string][]} */
const ASKS = [
    ['leader', 'The leader gives its place away on purpose. Even so, the others are asked first.'],
    ['no majority answered', 'It asks again until a majority answers. No entry can be committed meanwhile.'],
    ['nobody won', 'The last attempt had no winner. It asks again.'],
    ['all members', 'All are there, and nobody leads yet.'],
    ['', 'It asks first whether the others would vote for it, so that it disturbs nobody for nothing.'],
];

/** @type {[string, string][]} */
const REFUSES = [
    ['voted for', 'One vote a term, and this one is given.'],
    ['its log is behind', 'It could lack entries that were committed. So it must not lead.'],
    ['asks for votes itself', 'Two ask at the same moment. The lower number goes first, so that the votes are not split.'],
    ['hears leader', 'Its leader is there, so it needs no other.'],
    ['leads', 'It leads itself.'],
    ['it is blank', 'A member whose log was empty or damaged could lack entries that were committed.'],
    ['is blank', 'Its log was empty or damaged. So it asks all the others before it votes.'],
    ['term', 'The question comes too late.'],
    ['', 'Only who surely has all that it once acknowledged may vote.'],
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
        return [`${me} follows node ${leader}, term ${term}: ${reason}`, 'It knows now who leads, and takes entries from there.'];
    }
    const sentence = `${me} is ${now}, term ${term}: ${reason}`;
    switch (now) {
        case 'pre-candidate':
            return [sentence, meaning(ASKS, reason)];
        case 'candidate':
            return [sentence, 'A majority would. It opens a new term, and writes that to its disk before it asks for votes.'];
        case 'leader':
            return [sentence, members === 1 ? 'One of one is a majority.'
                : `${Math.floor(members / 2) + 1} of ${members} votes are a majority. It tells the others at once.`];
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
    const what = isPreVote ? `would not vote for node ${candidate} in term ${term}` : `refuses node ${candidate} its vote, term ${term}`;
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
            return [`${me} has started`, 'It reads its log, and looks for the others.'];
        case 'peer':
            return said.isUp ? [`${me} is connected with node ${said.peer}`, '']
                : [`${me} has lost node ${said.peer}: the connection broke`, 'The process at its other end is gone, so no timeout has to run out first.'];
        case 'role':
            return role(me, said, members);
        case 'refusal':
            return refusal(me, said);
        case 'vote':
            return said.candidate === node
                ? [`${me} votes for itself, term ${said.term}`, 'The vote counts once it is on disk: that is most of the wait here.']
                : [`${me} votes for node ${said.candidate}, term ${said.term}`, 'One vote a term. It is sent when it is on disk, and never taken back.'];
        case 'commit':
            return [`${me} commits entry ${whole.format(said.index)}, the first of term ${said.term}`,
                'The log goes on. What was committed before is all still there.'];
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

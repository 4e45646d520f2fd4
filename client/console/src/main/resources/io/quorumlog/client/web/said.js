// What a node's event says, taken apart.

/**
 * - start: the process has begun.
 * - peer: a connection was made, or broke.
 * - role: it has another role, term or leader.
 * - vote: it has written down a vote.
 * - refusal: it did not vote for a candidate, or would not.
 * - commit: a new leader's first commit, with which an election ends.
 * - members: the members have changed.
 * - other: anything else that EVENTS may say.
 *
 * @typedef {{kind: 'start' | 'other'}
 *     | {kind: 'peer', peer: number, isUp: boolean}
 *     | {kind: 'role', role: 'leader' | 'follower' | 'candidate' | 'pre-candidate', term: number, leader: number, reason: string}
 *     | {kind: 'vote', term: number, candidate: number}
 *     | {kind: 'refusal', isPreVote: boolean, term: number, candidate: number, reason: string}
 *     | {kind: 'members', index: number, voters: number[], learners: number[]}
 *     | {kind: 'commit', term: number, index: number}} Said
 */

const ROLES = /** @type {const} */ (['leader', 'follower', 'candidate', 'pre-candidate']);

/**
 * `role=leader term=8 reason="votes 1,3 of 3"` as a map.
 *
 * @param {string} text
 */
const fieldsOf = text => new Map([...text.matchAll(/(\w+)=(?:"([^"]*)"|(\S+))/g)].map(([, key, quoted, plain]) => [key, quoted ?? plain]));

/** @param {string} [list] such as `1,3` */
const idsIn = (list = '') => list.split(',').filter(Boolean).map(Number);

/**
 * @param {string} text
 * @returns {Said}
 */
export function read(text) {
    const fields = fieldsOf(text);
    /** @param {string} name */
    const number = name => Number(fields.get(name) ?? 0);
    const term = number('term');
    const reason = fields.get('reason') ?? '';
    const role = ROLES.find(name => name === fields.get('role'));
    if (role) {
        return {kind: 'role', role, term, leader: number('leader'), reason};
    }
    if (fields.has('peer')) {
        return {kind: 'peer', peer: number('peer'), isUp: fields.get('connected') === 'yes'};
    }
    if (/^(pre-)?vote refused /.test(text)) {
        return {kind: 'refusal', isPreVote: text.startsWith('pre'), term, candidate: number('candidate'), reason};
    }
    if (text.startsWith('vote ')) {
        return {kind: 'vote', term, candidate: number('for')};
    }
    if (text.startsWith('first commit ')) {
        return {kind: 'commit', term, index: number('index')};
    }
    if (text.startsWith('members ')) {
        return {kind: 'members', index: number('index'), voters: idsIn(fields.get('voters')), learners: idsIn(fields.get('learners'))};
    }
    return {kind: text.startsWith('start ') ? 'start' : 'other'};
}

/**
 * An event with what it says, and its time by a clock on which no answer comes before its question.
 *
 * @typedef {{node: number, number: number, micros: number, text: string, said: Said}} Told
 */

/**
 * The ids in `votes 1,3 of 3`.
 *
 * @param {string} reason
 */
export const votersIn = reason => idsIn(/votes ([\d,]+) of/.exec(reason)?.[1]);

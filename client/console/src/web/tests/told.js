// Elections as text, in words and picture: what the recordings beside the tests are compared with.

import {load} from './page.js';

const {electionsOf} = await load('elections.js');

const LETTERS = {leader: 'L', follower: 'f', candidate: 'C', 'pre-candidate': 'p', silent: '.'};
const ARROWS = {ask: '?', vote: '+', no: '-', lead: '!'};

/** @param {{micros: number, after: any, messages: any[], event: any, sentence: string}} step @param {number[]} ids */
function line({micros, after, messages, event, sentence}, ids) {
    const members = ids.map(id => LETTERS[after.look(id)] + (id === event.node ? '*' : ' ')).join('');
    const sent = messages.map(m => `${m.from}${ARROWS[m.look]}${m.to}`).join(' ');
    return `${String(micros).padStart(9)}  ${members} ${sentence.replaceAll('\u00a0', ' ')}${sent && `  [${sent}]`}`;
}

/**
 * @param {{node: number, number: number, micros: number, text: string}[]} events
 * @param {number[]} ids
 */
export function told(events, ids) {
    return electionsOf(events, ids).map(election => [
        `term ${election.term}: node ${election.winner} instead of ${election.old || 'nobody'} in ${(election.micros / 1000).toFixed(1)} ms`
            + (election.differ >= 1000 ? `, clocks differ by ${Math.floor(election.differ / 1000)} ms` : ''),
        `           ${ids.map(id => `${id} `).join('')}`,
        ...election.steps.map(step => line(step, ids)),
    ].join('\n')).join('\n\n') + '\n';
}

// Tells when disk space is held back, and what releases it.

import {$, put} from './dom.js';
import {whole} from './format.js';

const MB = 1_000_000;

/** @param {Member[]} members */
export function showHeldSpace(members) {
    const leader = members.find(member => member.answers && member.role === 'leader');
    const command = leader?.answers && leader.reclaimableBytes >= MB ? leader.reclaimWith : undefined;
    $('space-note').hidden = !command;
    if (command && leader?.answers) {
        const size = `${whole.format(Math.round(leader.reclaimableBytes / MB))} MB`;
        put($('space-note'), `${size} of deleted data is not being reclaimed. ${command} releases the space.`);
    }
}

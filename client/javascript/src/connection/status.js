// What a node says about itself and its cluster.

'use strict';

/** @typedef {ReturnType<typeof parseStatus>} Status */

/** @param {string} text */
function parseStatus(text) {
    const values = Object.fromEntries([...text.matchAll(/^(\w+):(.*)/gm)].map(([, name, value]) => [name, value]));
    const members = [...text.matchAll(/^member_(\d+):.*\bclient=([^,\s]+)/gm)];
    return {
        clusterId: values.cluster_id ?? '',
        nodeId: Number(values.node_id ?? 0),
        term: Number(values.term ?? 0),
        isLeader: values.role === 'leader',
        leaderId: Number(values.leader_id ?? 0),
        leaderAddress: values.leader_address ?? '',
        membershipIndex: Number(values.membership_index ?? 0),
        commitIndex: Number(values.commit_index ?? 0),
        members: new Map(members.map(([, id, address]) => [Number(id), address])),
    };
}

exports.parseStatus = parseStatus;

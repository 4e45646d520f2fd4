// What the event `cluster` says, with what follows from it.

/** How the page names a member: by its id, or by its address while the id is not known. @param {Member} member */
export const keyOf = member => member.id ?? member.address;

/** @param {Member} member */
export const isDead = member => !member.answers && member.problem === 'connection refused';

/** A learner calls itself a follower. @param {AnsweringMember} member */
export const roleOf = member => member.learner && member.role === 'follower' ? 'learner' : member.role;

export class Cluster {
    /** @param {ClusterEvent} event */
    constructor({demo, members}) {
        this.isDemo = demo;
        this.members = members;
        this.answering = members.filter(m => m.answers);
        this.silent = members.filter(m => !m.answers);
        /** A leader that was cut off may not know yet that a later term has another. @type {AnsweringMember | undefined} */
        this.leader = this.answering.filter(m => m.role === 'leader').sort((a, b) => b.term - a.term)[0];
        this.lastClient = Math.max(0, ...this.answering.map(m => m.lastClient));
        this.longest = Math.max(0, ...this.answering.map(m => m.last));
        this.voters = members.filter(m => !m.learner);
        this.learners = members.filter(m => m.learner);
        this.majority = Math.floor(this.voters.length / 2) + 1;
        /** How many more voters may fail; negative without a majority. */
        this.spare = this.voters.filter(m => m.answers).length - this.majority;
    }

    /** How much of the log a member has, in percent. Trimmed entries don't count. @param {AnsweringMember} member */
    progress(member) {
        const trimmed = Math.max(1, this.leader?.first ?? 0) - 1;
        return Math.floor(100 * Math.max(0, member.last - trimmed) / Math.max(1, this.longest - trimmed));
    }

    /** Those that the leader can reach. */
    get followers() {
        return this.answering.filter(m => m !== this.leader);
    }
}

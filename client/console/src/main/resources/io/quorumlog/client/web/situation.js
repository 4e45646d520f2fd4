// How the members stand at one moment of the past, as far as their events tell.

/** @typedef {import('./said.js').Told} Told */

/**
 * @typedef {object} Standing
 * @property {'leader' | 'follower' | 'candidate' | 'pre-candidate'} role
 * @property {boolean} isUp false until it starts
 * @property {boolean} isUnheard it led, and others have waited for it in vain
 * @property {boolean} isMissed another has lost it since it said something
 * @property {number} term
 * @property {number} leader 0 where none is known
 * @property {number} votedFor
 * @property {number} votedIn the vote's term
 * @property {Set<number>} lost to whom its connection is broken
 */

export class Situation {
    /** @type {Map<number, Standing>} */
    #members;

    /**
     * @param {number[]} ids
     * @param {(id: number) => boolean} isUp
     */
    static of(ids, isUp) {
        return new Situation(new Map(ids.map(id => [id, {
            role: 'follower', isUp: isUp(id), isUnheard: false, isMissed: false, term: 0, leader: 0, votedFor: 0, votedIn: 0, lost: new Set(),
        }])));
    }

    /** @param {Map<number, Standing>} members */
    constructor(members) {
        this.#members = members;
    }

    /** @param {number[]} [ids] the members to keep */
    copy(ids = this.ids) {
        return new Situation(new Map(ids.map(id => [id, {...this.member(id), lost: new Set(this.member(id).lost)}])));
    }

    /** @returns {number[]} */
    get ids() {
        return [...this.#members.keys()];
    }

    /**
     * @param {number} id
     * @returns {Standing}
     */
    member(id) {
        const member = this.#members.get(id);
        if (!member) {
            throw new Error(`no member ${id}`);
        }
        return member;
    }

    /**
     * Who leads, or led last; 0 where nobody did. A killed leader has taken its own events with it: who led is then known
     * from those who followed.
     */
    get leader() {
        const newest = [...this.#members].filter(([, member]) => member.role === 'leader' || member.leader)
            .sort(([, a], [, b]) => b.term - a.term)[0];
        return newest ? newest[1].role === 'leader' ? newest[0] : newest[1].leader : 0;
    }

    /** Takes in what a node says. @param {Told} event */
    follow({node, said}) {
        const member = this.#members.get(node);
        if (!member) {
            return; // of a cluster that had other members
        }
        member.isUnheard = member.isMissed = false;
        switch (said.kind) {
            case 'start':
                Object.assign(member, {role: 'follower', isUp: true, leader: 0, lost: new Set(this.ids.filter(id => id !== node))});
                break;
            case 'peer':
                this.#connect(member, said.peer, said.isUp);
                break;
            case 'role':
                this.#take(node, member, said);
                break;
            case 'vote':
                Object.assign(member, {votedFor: said.candidate, votedIn: said.term, term: Math.max(member.term, said.term)});
                break;
            default:
        }
    }

    /**
     * @param {Standing} member
     * @param {number} peer
     * @param {boolean} isUp
     */
    #connect(member, peer, isUp) {
        member.lost[isUp ? 'delete' : 'add'](peer);
        const other = this.#members.get(peer);
        if (other) {
            other.isMissed = !isUp;
        }
    }

    /**
     * @param {number} node
     * @param {Standing} member
     * @param {Extract<import('./said.js').Said, {kind: 'role'}>} said
     */
    #take(node, member, said) {
        if (said.reason.startsWith('no leader heard')) {
            const silent = this.#members.get(member.leader);
            if (silent?.role === 'leader' && member.leader !== node) {
                silent.isUnheard = true;
            }
        }
        Object.assign(member, {role: said.role, term: said.term, leader: said.leader});
        if (said.role === 'leader') {
            // A leader that ends when it has handed over does not tell that it follows.
            this.#members.forEach(other => other.role = other.role === 'leader' && other.term < said.term ? 'follower' : other.role);
        }
        if (said.leader && said.leader !== node) {
            const leader = this.#members.get(said.leader);
            if (leader && leader.term <= said.term && said.role === 'follower') {
                Object.assign(leader, {role: 'leader', term: said.term}); // its own words may be lost
            }
        }
    }

    /** Whether a member's process is gone: all have lost it but those that are gone themselves. @param {number} id */
    isGone(id) {
        const lost = (/** @type {number} */ who) =>
            [...this.#members].some(([other, member]) => other !== who && member.isUp && member.lost.has(who) && !this.member(who).lost.has(other));
        return !this.member(id).isUp
            || this.member(id).isMissed && lost(id) && [...this.#members].every(([other, member]) => other === id || !member.isUp || member.lost.has(id) || lost(other));
    }

    /** Whether no connection joins two members. @param {number} a @param {number} b */
    isCut(a, b) {
        return this.member(a).lost.has(b) || this.member(b).lost.has(a) || !this.member(a).isUp || !this.member(b).isUp;
    }

    /** How a member is drawn. @param {number} id */
    look(id) {
        return this.isGone(id) || this.member(id).isUnheard ? 'silent' : this.member(id).role;
    }

    /** How a member is called. @param {number} id */
    word(id) {
        return this.isGone(id) ? 'gone' : this.member(id).isUnheard ? 'silent' : this.member(id).role;
    }
}

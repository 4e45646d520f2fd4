// The line on top, and the page's title: how the cluster is, or the open queue's name while the cluster is healthy.

import {$, make, put} from './dom.js';
import {clockWithZone, rounded} from './format.js';
import {shownName} from './payload.js';
import {nameOf} from './route.js';
import {here} from './views.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */

/** Empty unless a queue is open and the cluster is healthy. @param {Cluster} cluster */
function queueName({leader, answering, members}) {
    const {stream, group} = here();
    const isHealthy = leader && answering.length === members.length;
    return isHealthy && stream !== undefined && group !== undefined ? shownName(nameOf(stream)) : '';
}

export class Headline {
    /** @type {Cluster | null} */
    #cluster = null;
    #rate = 0;
    #seenAt = 0;

    constructor() {
        addEventListener('popstate', () => this.#cluster && this.onCluster(this.#cluster));
    }

    /** @param {Cluster} cluster */
    onCluster(cluster) {
        this.#cluster = cluster;
        this.#seenAt = Date.now();
        const {leader, answering, members} = cluster;
        const text = leader ? `Node ${leader.id} is the leader` : answering.length ? 'No leader' : 'No node is responding';
        const queue = queueName(cluster);
        put($('headline'), queue || text);
        $('facts').hidden = !!queue;
        $('headline').className = leader ? '' : 'bad';
        this.#facts();
        const health = answering.length ? `${text}${leader ? `, term ${leader.term}` : ''}, ${answering.length} of ${members.length} reachable` : text;
        this.#announce(queue || health);
    }

    /** @param {number} rate appends a second */
    onRate(rate) {
        this.#rate = rate;
        this.#facts();
    }

    /**
     * The stream of events has broken: what the page shows is of the past.
     *
     * @param {string} reason empty where the console does not answer at all
     */
    onBroken(reason) {
        this.#cluster = null;
        $('facts').hidden = false;
        put($('headline'), reason ? 'Live updates have stopped' : 'The console has stopped');
        $('headline').className = 'bad';
        $('facts').replaceChildren(reason ? `: ${reason}.` : '. Start it again with ', ...reason ? [] : [make('code', {}, 'scripts/client web')],
            ...this.#seenAt ? [make('small', {}, `Showing data as of ${clockWithZone(this.#seenAt)}.`)] : []);
        this.#announce(reason ? `Live updates have stopped: ${reason}` : 'The console has stopped');
    }

    /** Read aloud, and so only written when it is news. @param {string} news */
    #announce(news) {
        put($('announce'), news);
        if (document.title !== `${news} · quorumlog`) {
            document.title = `${news} · quorumlog`;
        }
    }

    #facts() {
        if (!this.#cluster) {
            return;
        }
        const {leader, answering, members} = this.#cluster;
        const isLess = answering.length < members.length;
        const parts = [
            ...leader ? [make('span', {}, `term ${leader.term}`)] : [],
            ...answering.length ? [make('span', {class: isLess ? 'less' : ''}, `${answering.length} of ${members.length} reachable`)] : [],
            ...leader ? [make('span', {}, `${rounded.format(this.#rate)} append${this.#rate === 1 ? '' : 's'}/s`)] : [],
        ];
        $('facts').replaceChildren(...parts.flatMap(part => [', ', part]));
    }
}

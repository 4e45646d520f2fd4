// The line on top, and the page's title: how the cluster is.

import {$, make, put} from './dom.js';
import {clock, rounded} from './format.js';

/** @typedef {import('./cluster.js').Cluster} Cluster */

export class Headline {
    /** @type {Cluster | null} */
    #cluster = null;
    #rate = 0;
    #seenAt = 0;

    /** @param {Cluster} cluster */
    onCluster(cluster) {
        this.#cluster = cluster;
        this.#seenAt = Date.now();
        const {leader, answering, members} = cluster;
        const text = leader ? `Node ${leader.id} is the leader` : answering.length ? 'No leader' : 'No node is responding';
        put($('headline'), text);
        $('headline').className = leader ? '' : 'bad';
        this.#facts();
        this.#announce(answering.length ? `${text}${leader ? `, term ${leader.term}` : ''}, ${answering.length} of ${members.length} reachable` : text);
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
        put($('headline'), reason ? 'Live updates have stopped' : 'The console has stopped');
        $('headline').className = 'bad';
        $('facts').replaceChildren(reason ? `: ${reason}.` : '. Start it again with ', ...reason ? [] : [make('code', {}, 'scripts/client web')],
            ...this.#seenAt ? [make('small', {}, `Showing data as of ${clock(this.#seenAt)}.`)] : []);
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

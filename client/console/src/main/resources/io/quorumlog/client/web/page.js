// The page: gives each part what the server says.

import {$, put, still} from './dom.js';
import {Append} from './append.js';
import {lastChange} from './changes.js';
import {Cluster} from './cluster.js';
import {composer} from './composer.js';
import {Curves} from './curves.js';
import {electionsOf} from './elections.js';
import {Entries} from './entries.js';
import {GroupView} from './group.js';
import {Headline} from './headline.js';
import {machinePoll} from './machines.js';
import {Members} from './members.js';
import {Player} from './player.js';
import {Ring} from './ring.js';
import {memberView} from './ring-view.js';
import {utf8} from './route.js';
import {showHeldSpace} from './space.js';
import {Story} from './story.js';
import {Queues} from './queues.js';
import {StreamView} from './stream.js';
import {Streams} from './streams.js';
import {showViews} from './views.js';
import {trigger} from './waiting.js';

/** @typedef {import('./election.js').Election} Election */

const BATCHES_MS = 100;
const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];

export class Page {
    #ring = new Ring($('ring', SVGSVGElement));
    #headline = new Headline();
    #player;
    #entries;
    #append;
    #members;
    #story;
    #curves;
    /** @type {Cluster | null} */
    #cluster = null;
    /** @type {FiguresEvent['members']} */
    #figures = {};
    /** @type {NodeEvent[]} */
    #history = [];
    /** @type {Election[]} */
    #elections = [];
    /** @type {import('./changes.js').Change | undefined} */
    #change;
    /** Of what the elections were made last. */
    #told = '';
    #rate = 0;
    #due = 0;
    /** Of the console that the page came from. @type {string | undefined} */
    #version;

    /** @param {import('./source.js').Source} source */
    constructor(source) {
        this.#player = new Player(this.#ring, () => {
            this.#showRing();
            /** @type {HTMLElement | null} */ ($('story-buttons').firstElementChild)?.focus({preventScroll: true});
        });
        this.#entries = new Entries(source, innerWidth < 600 ? 6 : 10);
        this.#append = new Append(source, this.#entries);
        this.#members = new Members(source);
        this.#story = new Story(() => this.#watch(), (id, verb) => this.#members.act(id, verb));
        this.#curves = new Curves(number => this.#watch(number));
        const streams = new Streams(source);
        const queues = new Queues(source);
        const machines = machinePoll(source);
        const stream = new StreamView(source);
        const group = new GroupView(source);
        composer('first-add', source, () => utf8($('first-stream', HTMLInputElement).value.trim()), () => {
            this.#cluster?.followers.forEach(m => this.#send(m.id, 'own'));
            streams.summary.now();
        });
        // A double click that opens the dialog must not also confirm it.
        trigger('confirm', $('confirm-yes'));
        showViews({
            cluster() {}, log: () => this.#entries.open(), queues: () => queues.open(), streams: () => streams.open(), machines: () => machines.now(),
            stream: () => stream.open(), group: () => group.open(),
        });
        setInterval(() => this.#batches(), BATCHES_MS);
        source.listen({
            hello: event => this.#onHello(event), broken: reason => this.#onBroken(reason), cluster: event => this.#onCluster(event),
            figures: event => this.#onFigures(event), entries: event => this.#entries.onNewest(event), history: event => this.#onHistory(event),
        });
    }

    /** A console of another version has other pages. @param {HelloEvent} event */
    #onHello({version}) {
        this.#version ??= version;
        if (this.#version !== version) {
            this.#append.keep();
            location.reload();
        }
    }

    /** @param {HistoryEvent} event */
    #onHistory({events}) {
        this.#history = events;
        this.#change = lastChange(events);
        this.#findElections();
        if (this.#cluster) {
            this.#story.show(this.#cluster, this.#elections.at(-1), this.#change);
        }
    }

    #findElections() {
        const ids = (this.#cluster?.members ?? []).flatMap(m => m.id ?? []);
        const newest = this.#history.at(-1);
        const key = `${ids} ${this.#history.length} ${newest?.micros} ${newest?.node}`;
        if (this.#told !== key) {
            this.#told = key;
            this.#elections = electionsOf(this.#history, ids);
        }
    }

    /** @param {ClusterEvent} event */
    #onCluster(event) {
        const cluster = new Cluster(event);
        this.#cluster = cluster;
        $('access-note').hidden = !event.restricted;
        showHeldSpace(event.members);
        this.#findElections();
        this.#headline.onCluster(cluster);
        this.#append.onCluster(cluster.lastClient);
        this.#entries.onCluster(cluster.members);
        this.#members.show(cluster, this.#figures);
        this.#story.show(cluster, this.#elections.at(-1), this.#change);
        firstSteps(cluster);
        this.#showRing();
    }

    /** @param {FiguresEvent} event */
    #onFigures({seconds, members}) {
        for (const [id, {flush, acknowledge}] of Object.entries(members)) {
            // At rest nothing is measured: what was measured last stays.
            const before = this.#figures[id];
            this.#figures[id] = {flush: isMeasured(flush) ? flush : before?.flush, acknowledge: isMeasured(acknowledge) ? acknowledge : before?.acknowledge};
        }
        this.#rate = seconds.at(-1)?.appends ?? this.#rate;
        this.#curves.show(seconds, this.#elections);
        this.#headline.onRate(this.#rate);
    }

    /** @param {string | null} reason */
    #onBroken(reason) {
        document.body.classList.toggle('frozen', reason !== null);
        if (reason !== null) {
            this.#cluster = null; // nothing moves any more
            this.#headline.onBroken(reason);
        }
    }

    #showRing() {
        if (this.#cluster && !this.#player.isOpen) {
            this.#ring.show(memberView(this.#cluster, this.#rate));
        }
    }

    /** Dots from the leader: as many as there are batches, at most ten a second. */
    #batches() {
        this.#due = Math.min(1, this.#due + Math.min(10, this.#rate) / 10);
        if (this.#cluster?.leader && this.#due >= 1 && !this.#player.isOpen) {
            this.#due = 0;
            this.#cluster.followers.forEach(m => this.#send(m.id, 'batch'));
        }
    }

    /**
     * @param {number} to
     * @param {string} look
     */
    #send(to, look) {
        if (this.#cluster?.leader) {
            this.#ring.send(this.#cluster.leader.id, to, look);
        }
    }

    /** @param {number} [number] */
    #watch(number) {
        this.#player.open(this.#elections, number);
        $('play').focus({preventScroll: true});
        $('stage').scrollIntoView({block: 'nearest', behavior: still.matches ? 'auto' : 'smooth'});
        this.#player.play();
    }
}

/** @param {Percentiles | undefined} value */
const isMeasured = value => value !== undefined && value[0] !== null;

/** What a newcomer can do with this cluster. @param {Cluster} cluster */
function firstSteps({isDemo, majority, voters}) {
    put($('first-steps-title'), isDemo ? 'Three things to try' : 'The first thing to try');
    put($('majority'), `${NUMBERS[majority]} of ${NUMBERS[voters.length] ?? voters.length} disks ${majority === 1 ? 'has' : 'have'}`);
    $('kill-step').hidden = $('watch-step').hidden = !isDemo;
}

// The list of entries: the newest, those of another place, or those that a search has found.

import {$, arrange, keepFocus, put} from './dom.js';
import {EntryRow, disksWidth, gapRow, trimmedRow} from './entry-row.js';
import {moment, rounded, whole} from './format.js';
import {onJump} from './place.js';
import {textOf, urlOf, utf8} from './route.js';
import {Search} from './search.js';
import {go, here} from './views.js';

/** Several windows a second can't be read: a busy log is drawn once a second. */
const BUSY_PAUSE_MS = 950;

export class Entries {
    #source;
    #rows;
    /** @type {Entry[]} */
    #shown = [];
    /** @type {Entry[]} */
    #newest = [];
    /** What is trimmed among those that are shown, and right below them. @type {Stretch[]} */
    #trimmed = [];
    /** The same of the newest. @type {Stretch[]} */
    #newestTrimmed = [];
    #more = 0;
    #drawnAt = 0;
    #isLive = true;
    /** What the list shows instead of the newest. */
    #note = '';
    /** A number that was taken for an index, and may have been meant as text. */
    #number = '';
    /** @type {Search | null} */
    #search = null;
    /** @type {Set<number>} */
    #open = new Set();
    /** Indexes that were appended in this page. @type {Set<number>} */
    #mine = new Set();
    /** @type {Member[]} */
    #members = [];
    /** @type {Map<number, EntryRow>} */
    #drawn = new Map();
    /** By the later of its two neighbours. @type {Map<string, HTMLElement>} */
    #gaps = new Map();
    #jumpTo = $('jump-to', HTMLInputElement);

    /**
     * @param {import('./source.js').Source} source
     * @param {number} rows how many are shown at a time
     */
    constructor(source, rows) {
        this.#source = source;
        this.#rows = rows;
        $('hold').addEventListener('click', () => this.#isLive ? this.#hold() : this.follow());
        $('older').addEventListener('click', () => this.#older());
        $('newer').addEventListener('click', () => this.after(this.#shown.at(-1)?.index ?? 0));
        $('as-text').addEventListener('click', () => go({view: 'log', text: utf8(this.#number)}));
        onJump(this.#jumpTo, (typed, place) => go({
            view: 'log', text: utf8(typed) || undefined,
            from: 'from' in place ? String(place.from) : undefined, at: 'at' in place ? String(Math.max(0, place.at)) : undefined,
        }));
        document.querySelectorAll('[name=format]').forEach(choice => choice.addEventListener('change', () => this.#draw()));
    }

    /** @param {EntriesEvent} event */
    onNewest({entries, trimmed = [], more}) {
        this.#newest = entries;
        this.#newestTrimmed = trimmed;
        this.#more = more;
        if (this.#isLive && (more === 0 || !this.#shown.length || Date.now() - this.#drawnAt > BUSY_PAUSE_MS)) {
            this.#showNewest();
        } else {
            this.#tell();
        }
    }

    /** @param {Member[]} members */
    onCluster(members) {
        this.#members = members;
        $('listing').style.setProperty('--disks', `${disksWidth(members.length)}px`);
        this.#drawn.forEach(row => row.hold(members));
    }

    /** Marks an entry as appended here. @param {number} index */
    own(index) {
        this.#mine.add(index);
    }

    /** Shows the place that the URL names, and otherwise the newest entries. */
    open() {
        const {from, before, at, text = ''} = here();
        this.#jumpTo.value = textOf(text);
        if (from) {
            this.#window({from: Number(from)}, `From entry ${whole.format(Number(from))} onward.`);
            this.#number = textOf(text);
        } else if (before) {
            this.#window({before: Number(before)}, `Before entry ${whole.format(Number(before))}.`);
        } else if (at) {
            this.#window({at: Number(at)}, `From ${moment(Number(at))} onward.`);
        } else if (text) {
            this.search(textOf(text));
        } else {
            this.#isLive = true;
            this.#leave('');
            this.#showNewest();
        }
    }

    /** Returns to the newest entries, unless the user has left the log. */
    follow() {
        if (here().view === 'log') {
            go({view: 'log'}, location.search === urlOf({view: 'log'}) ? 'replaceState' : 'pushState');
        }
    }

    #showNewest() {
        this.#shown = this.#newest.slice(-this.#rows);
        const isCut = this.#shown.length < this.#newest.length;
        this.#trimmed = this.#newestTrimmed.filter(({last}) => !isCut || last > this.#shown[0].index);
        this.#draw();
    }

    #hold() {
        history.pushState(null, '', urlOf({view: 'log', before: String((this.#shown.at(-1)?.index ?? 0) + 1)}));
        this.#isLive = false;
        this.#draw();
    }

    /** @param {string} note */
    #leave(note) {
        this.#search?.stop();
        this.#search = null;
        this.#note = note;
        this.#number = '';
    }

    /** Older entries; while searching, further hits. */
    async #older() {
        if (this.#search?.isRunning) {
            this.#search.stop();
        } else if (this.#search) {
            await this.#search.goOn();
        } else if (this.#shown.length) {
            go({view: 'log', before: String(this.#shown[0].index)});
        }
    }

    /**
     * @param {{from: number} | {before: number} | {at: number}} place
     * @param {string} note
     */
    async #window(place, note) {
        this.#isLive = false;
        this.#leave(note);
        try {
            const {entries, trimmed = []} = await this.#source.window(place, this.#rows);
            if (this.#note !== note) {
                return; // something else was asked for meanwhile
            }
            this.#shown = entries;
            this.#trimmed = trimmed;
            this.#note = entries.length ? note : `${note} No entries found.`;
        } catch (error) {
            this.#note = `${note} ${error instanceof TypeError ? 'The console is not responding.' : `${/** @type {Error} */ (error).message}.`}`;
        }
        this.#draw();
    }

    /** Entries behind an index. @param {number} index */
    after(index) {
        go({view: 'log', from: String(index + 1)});
    }

    /**
     * Searches the log from its end, and shows what it finds.
     *
     * @param {string} text
     * @param {number} [after] only entries behind this index
     * @returns {Promise<Search>} when it pauses, or is at its end
     */
    async search(text, after = 0) {
        this.#isLive = false;
        this.#leave('');
        const search = new Search(this.#source, text, after, () => {
            if (this.#search === search) {
                this.#shown = search.hits.toReversed();
                this.#draw();
            }
        });
        this.#search = search;
        this.#shown = [];
        this.#trimmed = [];
        await search.goOn();
        return search;
    }

    #draw() {
        this.#drawnAt = Date.now();
        const format = document.querySelector('[name=format]:checked')?.getAttribute('value') ?? 'text';
        /** @type {Element[]} */
        const rows = [];
        /** @type {Map<number, EntryRow>} */
        const drawn = new Map();
        /** @type {Map<string, HTMLElement>} */
        const gaps = new Map();
        /** @param {string} key @param {() => HTMLElement} make */
        const addGap = (key, make) => {
            const gap = this.#gaps.get(key) ?? make();
            gaps.set(key, gap);
            rows.push(gap);
        };
        /** What is trimmed between two indexes. @param {number} above @param {number} below */
        const addTrimmed = (above, below) => {
            const between = this.#trimmed.filter(({first, last}) => first > above && last < below).toReversed();
            between.forEach(stretch => addGap(`trimmed ${stretch.first} ${stretch.last}`, () => trimmedRow(stretch)));
            return between.length > 0;
        };
        addTrimmed(this.#shown.at(-1)?.index ?? 0, Infinity);
        this.#shown.toReversed().forEach((entry, i, all) => {
            const row = this.#drawn.get(entry.index) ?? new EntryRow(entry, () => this.#toggle(entry.index));
            row.show(format, this.#open.has(entry.index), this.#mine.has(entry.index));
            row.hold(this.#members);
            drawn.set(entry.index, row);
            rows.push(row.node);
            const before = all[i + 1];
            if (!addTrimmed(before?.index ?? 0, entry.index) && before && before.term !== entry.term && before.index < entry.index - 1 && !this.#search) {
                addGap(`${before.index} ${entry.index}`, () => gapRow(entry, before));
            }
        });
        this.#drawn = drawn;
        this.#gaps = gaps;
        arrange($('entries'), rows);
        const isEmpty = !rows.length && this.#isLive;
        $('listing').hidden = isEmpty;
        this.#tell();
    }

    /** @param {number} index */
    #toggle(index) {
        this.#open[this.#open.has(index) ? 'delete' : 'add'](index);
        this.#draw();
    }

    /** The words around the list. */
    #tell() {
        const last = this.#shown.at(-1);
        const newer = last ? this.#newest.filter(entry => entry.index > last.index).length : 0;
        // Only the newest entries are known. Indexes have gaps of any length, so they tell nothing about the number of the others.
        const count = newer === this.#newest.length ? `at least ${newer}` : newer;
        put($('hold'), this.#isLive ? 'Pause' : newer > 0 ? `Newest (${count} more)` : 'Newest');
        keepFocus($('listing'), () => $('newer').hidden = this.#isLive || !!this.#search || !newer);
        put($('entries-title'), this.#isLive ? 'Newest entries' : this.#search || this.#note ? 'Entries found' : 'Entries (paused)');
        const note = this.#search ? found(this.#search) : this.#note;
        $('entries-note').hidden = !note;
        put($('note-text'), note);
        $('as-text').hidden = !this.#number;
        if (this.#search) {
            put($('older'), this.#search.isRunning ? 'Stop' : 'Continue');
            $('older').hidden = this.#search.isDone;
            put($('entries-more'), reached(this.#search));
        } else {
            put($('older'), 'Older');
            $('older').hidden = !this.#shown.length || this.#shown[0].index < 3 || this.#isLive && this.#newest.length < this.#rows
                || this.#trimmed.some(t => t.last < this.#shown[0].index);
            put($('entries-more'), this.#isLive && this.#more ? `… about ${rounded.format(this.#more)} more per second` : '');
        }
        $('hold').hidden = !this.#shown.length && this.#isLive;
    }
}

/** @param {Search} search */
function found({hits, text, isDone, isRunning, trimmed}) {
    const rest = trimmed ? ' Older entries are trimmed.' : '';
    const short = text.length > 60 ? `${text.slice(0, 60)}…` : text;
    if (!hits.length) {
        return isDone ? `No plain entry contains “${short}”.${rest} To search messages, open their stream.`
            : isRunning ? `Searching for “${short}”.` : `No entry with “${short}” so far.`;
    }
    return `${whole.format(hits.length)} ${hits.length === 1 ? 'entry' : 'entries'} with “${short}”${isDone ? '' : ' so far'}.${rest}`;
}

/** How far a search has come. @param {Search} search */
function reached({reached: index, isDone, problem}) {
    if (problem) {
        return `The search failed: ${problem}.`;
    }
    return isDone ? '' : index === null ? 'starting from the newest entry' : `searched back to entry ${whole.format(index)}`;
}

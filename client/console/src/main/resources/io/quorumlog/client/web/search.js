// A search through the log, from the newest entry back. It goes as far as it is let.

/** @typedef {import('./source.js').Source} Source */

export class Search {
    /** @type {Entry[]} */
    hits = [];
    /** How far back it has come. @type {number | null} */
    reached = null;
    isRunning = false;
    /** Whether all was searched. */
    isDone = false;
    /** Entries that it could not search: they are trimmed. */
    trimmed = 0;
    /** Why it broke off. */
    problem = '';
    #source;
    #after;
    #onNews;
    #stop = new AbortController();

    /**
     * @param {Source} source
     * @param {string} text
     * @param {number} after only entries behind this index are looked at
     * @param {() => void} onNews
     */
    constructor(source, text, after, onNews) {
        this.#source = source;
        this.text = text;
        this.#after = after;
        this.#onNews = onNews;
    }

    /** Searches on from where it has come, until there are more hits than one reads, or for some seconds. */
    async goOn() {
        this.isRunning = true;
        this.problem = '';
        this.#stop = new AbortController();
        const range = {...this.reached === null ? {} : {before: this.reached}, ...this.#after ? {after: this.#after} : {}};
        try {
            let hasEnded = false;
            for await (const {entry, reached, end, next} of this.#source.search(this.text, range, this.#stop.signal)) {
                if (entry) {
                    this.hits.push(entry);
                }
                this.reached = next ?? reached ?? entry?.index ?? this.reached;
                this.isDone = end === 'all' || end === 'trimmed';
                this.trimmed = end === 'trimmed' && next ? next - 1 - this.#after : 0;
                hasEnded = end !== undefined;
                this.#onNews();
            }
            this.problem = hasEnded ? '' : 'the console aborted it';
        } catch (error) {
            this.problem = this.#stop.signal.aborted ? '' : error instanceof TypeError ? 'the console is not responding' : String(/** @type {Error} */ (error).message);
        }
        this.isRunning = false;
        this.#onNews();
    }

    stop() {
        this.#stop.abort();
    }
}

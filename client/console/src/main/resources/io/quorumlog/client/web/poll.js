// Keeps a part of the page up to date while it can be seen.

import {make} from './dom.js';

const PAUSE_MS = 2000;
/** A result gets this old only if its view was hidden, or the next request is slow. */
const OUTDATED_MS = 5000;

/** @template T */
export class Poll {
    #load;
    #show;
    #pauseMs;
    #isInView = false;
    #isLoading = false;
    /** Whether what is wanted has changed since the running request was sent. */
    #isStale = false;
    /** @type {number | undefined} */
    #timer;
    #warning = make('p', {class: 'outdated', role: 'status', hidden: ''}, 'Still loading. The streams and queues shown here may be out of date.');
    /** @type {number | undefined} */
    #warningTimer;

    /**
     * @param {Element} part
     * @param {() => Promise<T>} load must not reject
     * @param {(result: T) => void} show
     * @param {number} [pauseMs]
     */
    constructor(part, load, show, pauseMs = PAUSE_MS) {
        this.#pauseMs = pauseMs;
        this.#load = load;
        this.#show = show;
        part.append(this.#warning);
        new IntersectionObserver(changes => {
            this.#isInView = changes.at(-1)?.isIntersecting ?? false;
            this.#tick();
        }).observe(part);
        document.addEventListener('visibilitychange', () => this.#tick());
    }

    #tick() {
        if (this.#isInView && !document.hidden && !this.#isLoading) {
            this.now();
        }
    }

    /** Loads again, because something else is wanted. At most one request is in flight. */
    async now() {
        this.#isStale = true;
        if (this.#isLoading) {
            return;
        }
        clearTimeout(this.#timer);
        this.#isLoading = true;
        let result;
        do {
            this.#isStale = false;
            result = await this.#load();
        } while (this.#isStale);
        this.#isLoading = false;
        this.#timer = setTimeout(() => this.#tick(), this.#pauseMs);
        this.#show(result);
        this.#warning.hidden = true;
        clearTimeout(this.#warningTimer);
        this.#warningTimer = setTimeout(() => this.#warning.removeAttribute('hidden'), OUTDATED_MS);
    }
}

// Keeps a part of the page up to date while it can be seen.

const PAUSE_MS = 2000;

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
    }
}

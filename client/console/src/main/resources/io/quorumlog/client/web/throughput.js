// A group's jobs per second, from the readings of its counters.

const MAX_SPAN_MS = 15 * 60_000;
/** A longer gap means that the page was hidden. */
const MAX_GAP_MS = 10_000;

/** @typedef {{at: number, added: number, finished: number, failed: number}} Rates */

export class Throughput {
    /** Of rates without a gap. @type {Rates[][]} */
    runs = [];
    /** @type {Activity | undefined} */
    #last;
    /** Whether the next rate continues the last run, which is then up to date. */
    isContinued = false;

    /** @param {Activity} now */
    add(now) {
        const last = this.#last;
        const ms = now.at - (last?.at ?? 0);
        // Each leader counts from 0, and XSETID can lower the number of added messages.
        if (!last || last.since !== now.since || ms > MAX_GAP_MS || ms < 0 || now.added < last.added) {
            this.#last = now;
            this.isContinued = false;
            return;
        }
        if (ms < 1000) {
            return; // After an action, the page loads again at once.
        }
        /** @param {'added' | 'finished' | 'failed'} name */
        const rate = name => (now[name] - last[name]) * 1000 / ms;
        const run = this.isContinued ? this.runs.pop() ?? [] : [];
        run.push({at: now.at, added: rate('added'), finished: rate('finished'), failed: rate('failed')});
        this.runs = [...this.runs, run].map(each => each.filter(({at}) => at > now.at - MAX_SPAN_MS)).filter(each => each.length);
        this.#last = now;
        this.isContinued = true;
    }
}

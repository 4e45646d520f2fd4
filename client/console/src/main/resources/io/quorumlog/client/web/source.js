// Speaks with the console's server: one stream of events, and single requests.

import {make, put} from './dom.js';
import {eventsOf, linesOf} from './lines.js';

const RETRY_MS = 1000;
/** How long the stream may be broken before the page says so. */
const PATIENCE_MS = 2000;
/** The server says something each second. */
const SILENCE_MS = 5000;

/**
 * What the page does with the events. `broken` gets the reason, or null when the stream is back; the reason is empty where
 * nobody answers.
 *
 * @typedef {object} Handlers
 * @property {(data: HelloEvent) => void} hello
 * @property {(data: ClusterEvent) => void} cluster
 * @property {(data: FiguresEvent) => void} figures
 * @property {(data: EntriesEvent) => void} entries
 * @property {(data: HistoryEvent) => void} history
 * @property {(reason: string | null) => void} broken
 */

/**
 * The answer to something that was asked for: a status of HTTP, and what the server says with it.
 *
 * @typedef {{status: number, text: string, index: number, micros: number, last: number}} Answer
 */

/** @typedef {{entry?: Entry, reached?: number, end?: 'all' | 'trimmed' | 'hits' | 'time', next?: number}} SearchLine */

/** Where the address has a key behind #, the browser keeps it for all tabs, and the page takes it out of sight. */
function takeKey() {
    if (/^#[\w-]{32,}$/.test(location.hash)) {
        localStorage.setItem('key', location.hash.slice(1));
        history.replaceState(null, '', location.pathname + location.search);
        return true;
    }
    return false;
}

/** What shows that this page may ask. @returns {Record<string, string>} */
function keyHeader() {
    const key = localStorage.getItem('key');
    return key ? {'X-Quorumlog-Key': key} : {};
}

export class Source {
    #token = '';
    /** @type {AbortController | null} */
    #stream = null;
    /** @type {number | undefined} */
    #complaint;
    /** Why there is no stream, once the page has said so. @type {string | null} */
    #broken = null;

    constructor() {
        takeKey();
    }

    /** @param {Handlers} handlers */
    listen(handlers) {
        const follow = () => {
            this.#stream?.abort();
            this.#stream = null;
            clearTimeout(this.#complaint);
            this.#complaint = undefined;
            if (!document.hidden) {
                this.#stream = new AbortController();
                this.#follow(handlers, this.#stream.signal);
            }
        };
        // A browser opens six connections to a host, for all of its pages together.
        document.addEventListener('visibilitychange', follow);
        addEventListener('hashchange', () => takeKey() && follow());
        follow();
    }

    /**
     * Reads the stream, and opens it again whenever it breaks.
     *
     * @param {Handlers} handlers
     * @param {AbortSignal} hidden
     */
    async #follow(handlers, hidden) {
        let reason = '';
        while (!hidden.aborted) {
            try {
                reason = await this.#read(handlers, hidden);
            } catch {
                reason = '';
            }
            if (!hidden.aborted) {
                const complain = () => {
                    this.#broken = reason;
                    handlers.broken(reason);
                };
                this.#complaint ??= setTimeout(complain, PATIENCE_MS);
                if (this.#broken !== null && this.#broken !== reason) {
                    complain();
                }
                await new Promise(resolve => setTimeout(resolve, RETRY_MS));
            }
        }
    }

    /**
     * Reads the stream to its end, and returns why it was refused.
     *
     * @param {Handlers} handlers
     * @param {AbortSignal} hidden
     */
    async #read(handlers, hidden) {
        const silence = new AbortController();
        let timer = setTimeout(() => silence.abort(), SILENCE_MS);
        try {
            const response = await this.#ask('events', {signal: AbortSignal.any([hidden, silence.signal])});
            if (!response.ok) {
                return String((await response.json()).text);
            }
            for await (const {name, data} of eventsOf(response)) {
                clearTimeout(timer);
                timer = setTimeout(() => silence.abort(), SILENCE_MS);
                if (name === 'hello') {
                    clearTimeout(this.#complaint);
                    this.#complaint = undefined;
                    this.#broken = null;
                    this.#token = JSON.parse(data).token;
                    handlers.broken(null);
                }
                if (name === 'hello' || name === 'cluster' || name === 'figures' || name === 'entries' || name === 'history') {
                    handlers[name](JSON.parse(data));
                }
            }
            return '';
        } finally {
            clearTimeout(timer);
            silence.abort();
        }
    }

    /**
     * @param {string} path
     * @param {RequestInit} [options]
     */
    #ask(path, options = {}) {
        const headers = keyHeader();
        if (options.method === 'POST') {
            headers['X-Quorumlog-Token'] = this.#token;
        }
        return fetch(path, {...options, headers, cache: 'no-store'});
    }

    /**
     * @param {string} path
     * @param {Uint8Array<ArrayBuffer>} [body]
     * @returns {Promise<Answer>}
     */
    async #post(path, body) {
        if (this.#broken !== null) {
            return {...NOTHING, status: 503, text: this.#broken || 'the console has stopped'};
        }
        try {
            const response = await this.#ask(path, {method: 'POST', body});
            return {...NOTHING, ...await response.json(), status: response.status};
        } catch {
            return {...NOTHING, status: 504, text: 'the request to the console failed'};
        }
    }

    /**
     * Never sent twice: whoever asked decides.
     *
     * @param {Uint8Array<ArrayBuffer>} bytes
     * @param {number | null} last what must still be the last entry, or null
     */
    append(bytes, last) {
        return this.#post(last === null ? 'append' : `append?last=${last}`, bytes);
    }

    /** @param {number} id */
    transfer(id) {
        return this.#post(`transfer?to=${id}`);
    }

    /**
     * @param {number} id
     * @param {'kill' | 'pause' | 'resume' | 'restart'} verb
     */
    node(id, verb) {
        return this.#post(`nodes/${id}/${verb}`);
    }

    /**
     * A window of the log.
     *
     * @param {{from: number} | {before: number} | {at: number}} place
     * @param {number} count
     * @returns {Promise<LogWindow>}
     */
    async window(place, count) {
        const [[name, value]] = Object.entries(place);
        const response = await this.#ask(`entries?${name}=${value}&count=${count}`);
        const answer = await response.json();
        if (!response.ok) {
            throw new Error(answer.text);
        }
        return answer;
    }

    /** @param {Route} query @returns {Promise<StreamPage | Problem>} */
    streams(query) {
        return this.#poll(`streams?${parameters(query)}`);
    }

    /** @param {Route} query @returns {Promise<QueuePage | Problem>} */
    queues(query) {
        return this.#poll(`queues?${parameters(query)}`);
    }

    /** @returns {Promise<MachinePage | Problem>} */
    machines() {
        return this.#poll('machines');
    }

    /** @param {Route} query @returns {Promise<{messages: ScheduledMessage[]} | Problem>} */
    scheduled(query) {
        return this.#poll(`scheduled?${parameters(query)}`);
    }

    /** @param {Route} query @returns {Promise<GroupPage | Gone | Problem>} */
    groups(query) {
        return this.#poll(`groups?${parameters(query)}`);
    }

    /** @param {Route} query @returns {Promise<GroupDetails | Gone | Problem>} */
    group(query) {
        return this.#poll(`group?${parameters(query)}`);
    }

    /** @param {Route} query @returns {Promise<MessagePage | Problem>} */
    messages(query) {
        return this.#poll(`messages?${parameters(query)}`);
    }

    /** @param {Route} query @returns {Promise<JobHistory>} */
    attempts(query) {
        return this.#poll(`attempts?${parameters(query)}`);
    }

    /** @param {Route} query @returns {Promise<{lag: number} | Problem>} */
    lag(query) {
        return this.#poll(`lag?${parameters(query)}`);
    }

    /**
     * @param {'add' | 'acknowledge' | 'claim' | 'seek' | 'requeue' | 'pause' | 'resume' | 'purge' | 'change-job' | 'cancel-job'
     *     | 'run-scheduled' | 'cancel-scheduled' | 'create-group' | 'delete-group' | 'delete-message' | 'delete-stream'} action
     * @param {Route} query
     * @param {string} [body]
     */
    change(action, query, body) {
        return this.#post(`${action}?${parameters(query)}`, new TextEncoder().encode(body));
    }

    /** @param {Route} query @param {AbortSignal} signal @returns {AsyncGenerator<Partial<Listing> & {job?: Job}>} */
    jobs(query, signal) {
        return this.#progress('GET', `jobs?${parameters(query)}`, signal);
    }

    /**
     * @param {'select-jobs' | 'select-dead-letters' | 'change-selected'} step
     * @param {Route} query
     * @param {AbortSignal} signal
     * @returns {AsyncGenerator<BulkProgress>}
     */
    bulk(step, query, signal) {
        return this.#progress('POST', `${step}?${parameters(query)}`, signal);
    }

    /**
     * The lines of a long request. Unless it is aborted, the last one has `isDone` or `problem`.
     *
     * @param {string} method
     * @param {string} path
     * @param {AbortSignal} signal
     */
    async* #progress(method, path, signal) {
        let hasEnded = false;
        try {
            const response = await this.#ask(path, {method, signal});
            for await (const text of linesOf(response)) {
                signal.throwIfAborted();
                const line = response.ok ? JSON.parse(text) : {problem: JSON.parse(text).text};
                hasEnded = line.isDone || 'problem' in line;
                yield line;
            }
        } catch {
            // It is reported below, like an answer that ends too early.
        }
        if (!hasEnded && !signal.aborted) {
            yield {problem: 'the request to the console failed'};
        }
    }

    /** @param {string} path */
    async #poll(path) {
        if (this.#broken !== null) {
            return {problem: this.#broken || 'the console has stopped'};
        }
        try {
            const response = await this.#ask(path);
            const answer = await response.json();
            return response.ok ? answer : {problem: answer.text};
        } catch {
            return {problem: 'the request to the console failed'};
        }
    }

    /**
     * Searches for a text, the newest entry first.
     *
     * @param {string} text
     * @param {{before?: number, after?: number}} range
     * @param {AbortSignal} signal
     * @returns {AsyncGenerator<SearchLine>}
     */
    async* search(text, range, signal) {
        const query = new URLSearchParams({text});
        for (const [name, value] of Object.entries(range)) {
            query.set(name, String(value));
        }
        const response = await this.#ask(`search?${query}`, {signal});
        if (!response.ok) {
            throw new Error((await response.json()).text);
        }
        for await (const line of linesOf(response)) {
            yield JSON.parse(line);
        }
    }
}

/** @typedef {import('./route.js').Route} Route */

/** Names are byte strings, and are sent in Base64. @param {Route} query */
const parameters = query => new URLSearchParams(Object.entries(query).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, ['stream', 'group', 'consumer', 'holder'].includes(key) ? btoa(value) : value]]));

const NOTHING = {status: 0, text: '', index: 0, micros: 0, last: 0};

/**
 * A link that saves an entry's whole payload as a file.
 *
 * @param {number} index
 * @param {string} label
 */
export function payloadLink(index, label) {
    const link = make('a', {href: `entries/${index}/payload`, download: `entry-${index}`}, label);
    link.addEventListener('click', event => {
        if (link.protocol !== 'blob:') {
            event.preventDefault(); // The browser would ask without the key.
            fetchLinked(link).catch(error => put(link, String(error.message)));
        }
    });
    return link;
}

/** @param {HTMLAnchorElement} link */
async function fetchLinked(link) {
    const response = await fetch(link.href, {headers: keyHeader(), cache: 'no-store'});
    if (!response.ok) {
        throw new Error((await response.json()).text);
    }
    link.href = URL.createObjectURL(await response.blob());
    link.click();
}

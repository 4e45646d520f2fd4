// Lends the IDMP producer names of one stream, in the order of the calls. A name serves one request at a time, so the
// stream remembers all IDs that the request may repeat.

'use strict';

/** @import {Send} from './send.js' */
const {randomUUID} = require('node:crypto');
const {REQUEST_BYTES, sizeOf} = require('./limits.js');

/** @typedef {{text: string, lastId: number}} ProducerName */

/** Further calls wait, because each name takes room in the nodes' table. */
const MAX_NAMES = 64;

/** @param {string} text @returns {ProducerName} */
const newName = (text = randomUUID()) => ({text, lastId: 0});

/**
 * Returns the options of XADD for a name's next job.
 * @param {ProducerName} name
 */
function nextId(name) {
    name.lastId++;
    return ['IDMP', name.text, name.lastId];
}

class ProducerNames {
    /** When a call with one of these names last succeeded. */
    lastSuccess = 0;
    /** How many of a name's IDs the stream remembers. Until that is known, each job goes alone. */
    rememberedIds = 1;
    #created = 0;
    /** @type {ProducerName[]} */
    #free = [];
    /** A function stands for a call that needs a name to itself. @type {(Send | ((name: ProducerName) => void))[]} */
    #waiting = [];
    #startRequest;

    /** @param {(name: ProducerName, sends: Send[]) => void} startRequest which must put a name back */
    constructor(startRequest) {
        this.#startRequest = startRequest;
    }

    /** @returns {ProducerName | Promise<ProducerName>} */
    take() {
        return this.#takeFree() ?? new Promise(resolve => this.#waiting.push(resolve));
    }

    /**
     * Starts a request at once, or else with the other sends that wait for a name.
     * @param {Send} send
     */
    share(send) {
        const name = this.#takeFree();
        if (name) {
            this.#startRequest(name, [send]);
        } else {
            this.#waiting.push(send);
        }
    }

    /** @param {ProducerName} name */
    put(name) {
        const next = this.#waiting[0];
        if (next === undefined) {
            this.#free.push(name);
        } else if (typeof next === 'function') {
            this.#waiting.shift();
            next(name);
        } else {
            this.#startRequest(name, this.#takeSends());
        }
    }

    #takeFree() {
        if (this.#free.length === 0 && this.#created < MAX_NAMES) {
            this.#created++;
            return newName();
        }
        return this.#free.pop();
    }

    #takeSends() {
        const sends = [];
        let size = 0;
        for (const send of this.#waiting) {
            if (typeof send === 'function' || sends.length === this.rememberedIds) {
                break;
            }
            size += sizeOf(send.job);
            if (sends.length > 0 && size > REQUEST_BYTES) {
                break;
            }
            sends.push(send);
        }
        this.#waiting.splice(0, sends.length);
        return sends;
    }
}

exports.newName = newName;
exports.nextId = nextId;
exports.ProducerNames = ProducerNames;

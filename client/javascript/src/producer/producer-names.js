// Lends IDMP producer names. A name serves one call at a time, so the stream remembers all IDs that it may repeat.

'use strict';

const {randomUUID} = require('node:crypto');

/** @typedef {{text: string, lastId: number}} ProducerName */

/** Further calls wait, because each name takes room in the nodes' table. */
const MAX_NAMES = 64;

/** @param {string} text @returns {ProducerName} */
const newName = (text = randomUUID()) => ({text, lastId: 0});

class ProducerNames {
    /** When a call with one of these names last succeeded. */
    lastSuccess = 0;
    #created = 0;
    /** @type {ProducerName[]} */
    #free = [];
    /** @type {((name: ProducerName) => void)[]} */
    #waiting = [];

    /** @returns {ProducerName | Promise<ProducerName>} */
    take() {
        const name = this.#free.pop();
        if (name) {
            return name;
        }
        if (this.#created < MAX_NAMES) {
            this.#created++;
            return newName();
        }
        return new Promise(resolve => this.#waiting.push(resolve));
    }

    /** @param {ProducerName} name */
    put(name) {
        const resumeNextCall = this.#waiting.shift();
        if (resumeNextCall) {
            resumeNextCall(name);
        } else {
            this.#free.push(name);
        }
    }
}

exports.newName = newName;
exports.ProducerNames = ProducerNames;

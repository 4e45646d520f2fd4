// A priority queue whose items can also be deleted.

'use strict';

/**
 * @template T
 * @typedef {{item: T, key: number, order: number, index: number}} Entry
 */

/** @param {Entry<unknown>} one @param {Entry<unknown>} other */
const precedes = (one, other) => (one.key === other.key ? one.order < other.order : one.key < other.key);

/**
 * Items with equal keys keep their order.
 * @template T
 */
class Heap {
    /** @type {Entry<T>[]} */
    #entries = [];
    /** @type {Map<T, Entry<T>>} */
    #byItem = new Map();
    #additions = 0;

    /** The item with the lowest key. @returns {T | undefined} */
    get first() {
        return this.#entries[0]?.item;
    }

    /** @param {T} item which it does not have @param {number} key */
    add(item, key) {
        const entry = {item, key, order: this.#additions, index: this.#entries.length};
        this.#additions++;
        this.#byItem.set(item, entry);
        this.#entries.push(entry);
        this.#moveUp(entry);
    }

    /** @param {T} item */
    delete(item) {
        const entry = this.#byItem.get(item);
        if (!entry) {
            return;
        }
        const last = this.#entries[this.#entries.length - 1];
        this.#swap(entry, last);
        this.#entries.pop();
        this.#byItem.delete(item);
        if (last !== entry) {
            this.#moveUp(last);
            this.#moveDown(last);
        }
    }

    /** @param {Entry<T>} entry */
    #moveUp(entry) {
        while (entry.index > 0) {
            const parent = this.#entries[(entry.index - 1) >> 1];
            if (!precedes(entry, parent)) {
                return;
            }
            this.#swap(entry, parent);
        }
    }

    /** @param {Entry<T>} entry */
    #moveDown(entry) {
        for (;;) {
            const left = this.#entries[2 * entry.index + 1];
            const right = this.#entries[2 * entry.index + 2];
            const child = right && precedes(right, left) ? right : left;
            if (!child || !precedes(child, entry)) {
                return;
            }
            this.#swap(entry, child);
        }
    }

    /** @param {Entry<T>} one @param {Entry<T>} other */
    #swap(one, other) {
        [one.index, other.index] = [other.index, one.index];
        this.#entries[one.index] = one;
        this.#entries[other.index] = other;
    }
}

exports.Heap = Heap;

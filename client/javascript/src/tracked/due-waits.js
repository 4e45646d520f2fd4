// Chooses the waits for the next poll, without looking at those that stay behind.

'use strict';

/** @import {Waiter} from './waiter.js' */
const {OrderedMap} = require('@js-sdsl/ordered-map');

/** @typedef {{time: number, order: number}} Key */
/** @typedef {import('@js-sdsl/ordered-map').OrderedMap<Key, Waiter>} Line */

/** Waits with equal times keep their order. @returns {Line} */
const newLine = () => new OrderedMap([], (one, other) => one.time - other.time || one.order - other.order);

/** Waits whose pauses are within a factor of two share a line, so only the first of each line is compared. */
class DueWaits {
    /** Each is in the order of its waits' next polls. @type {Map<number, Line>} */
    #lines = new Map();
    #byDeadline = newLine();
    /** @type {Map<Waiter, {line: Line, due: Key, deadline: Key}>} */
    #places = new Map();
    #additions = 0;

    /** @param {Waiter} waiter */
    add(waiter) {
        const line = this.#lines.getOrInsertComputed(Math.floor(Math.log2(waiter.pause)), newLine);
        this.#additions++;
        const due = {time: waiter.dueAt, order: this.#additions};
        const deadline = {time: waiter.deadline, order: this.#additions};
        line.setElement(due, waiter);
        this.#byDeadline.setElement(deadline, waiter);
        this.#places.set(waiter, {line, due, deadline});
    }

    /** @param {Waiter} waiter */
    delete(waiter) {
        const place = this.#places.get(waiter);
        if (place) {
            place.line.eraseElementByKey(place.due);
            this.#byDeadline.eraseElementByKey(place.deadline);
            this.#places.delete(waiter);
        }
    }

    get nextDueAt() {
        return Math.min(...this.#firsts().map(waiter => waiter.dueAt));
    }

    #firsts() {
        return [...this.#lines.values()].flatMap(line => line.front()?.[1] ?? []);
    }

    /**
     * Removes the most urgent of the waits that are due.
     * @param {number} most
     * @param {number} now
     */
    take(most, now) {
        const taken = [];
        while (taken.length < most) {
            const waiter = this.#mostUrgent(now);
            if (!waiter) {
                break;
            }
            this.delete(waiter);
            taken.push(waiter);
        }
        return taken;
    }

    /**
     * A last poll goes first.
     * @param {number} now
     */
    #mostUrgent(now) {
        const closest = this.#byDeadline.front()?.[1];
        if (closest && closest.deadline <= now) {
            return closest;
        }
        const due = this.#firsts().filter(waiter => waiter.dueAt <= now);
        return due.sort((one, other) => other.urgency(now) - one.urgency(now)).at(0);
    }
}

exports.DueWaits = DueWaits;

// Chooses the waits for the next poll, without looking at those that stay behind.

'use strict';

/** @import {Waiter} from './waiter.js' */
const {Heap} = require('../values/heap.js');

/** Waits whose pauses are within a factor of two share a line, so only the first of each line is compared. */
class DueWaits {
    /** Each is in the order of its waits' next polls. @type {Map<number, Heap<Waiter>>} */
    #lines = new Map();
    /** @type {Heap<Waiter>} */
    #byDeadline = new Heap();

    /** @param {Waiter} waiter */
    add(waiter) {
        const rank = Math.floor(Math.log2(waiter.pause));
        this.#lines.getOrInsertComputed(rank, () => new Heap()).add(waiter, waiter.dueAt);
        this.#byDeadline.add(waiter, waiter.deadline);
    }

    /** @param {Waiter} waiter */
    delete(waiter) {
        this.#lines.forEach(line => line.delete(waiter));
        this.#byDeadline.delete(waiter);
    }

    get nextDueAt() {
        return Math.min(...this.#firsts().map(waiter => waiter.dueAt));
    }

    #firsts() {
        return [...this.#lines.values()].flatMap(line => line.first ?? []);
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
        const closest = this.#byDeadline.first;
        if (closest && closest.deadline <= now) {
            return closest;
        }
        const due = this.#firsts().filter(waiter => waiter.dueAt <= now);
        return due.sort((one, other) => other.urgency(now) - one.urgency(now)).at(0);
    }
}

exports.DueWaits = DueWaits;

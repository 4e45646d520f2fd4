// Remembers the cluster's feature level. Each method makes one attempt.

'use strict';

const {JobsError, kindOf} = require('../values/errors.js');

/** The feature level with failure records, keepDead, and the options that reach a key's earlier jobs. */
const LEVEL_0_10 = 12;
const UPGRADE_TO_0_10 = `upgrade all members to 0.10 or later, and run: level ${LEVEL_0_10}`;
/** An operator may raise the level at any time. */
const LOW_LEVEL_MS = 1000;

/** @param {string} feature */
const needsLevel = feature => `${feature} needs feature level ${LEVEL_0_10}; ${UPGRADE_TO_0_10}`;

class FeatureLevel {
    /** As of the last read. */
    known = 0;
    #link;
    #readAt = -Infinity;
    /** Concurrent calls share one request, and so keep their order. @type {Promise<number> | undefined} */
    #reading;

    /** @param {import('../connection/link.js').Link} link */
    constructor(link) {
        this.#link = link;
    }

    async read() {
        [this.known] = await this.#link.call('LEVEL');
        this.#readAt = performance.now();
        return this.known;
    }

    get knows12() {
        return this.known >= LEVEL_0_10;
    }

    /** Tells whether the cluster has level 12. It asks only if it knows a lower one, and then once per second. */
    async has12() {
        if (!this.knows12 && performance.now() - this.#readAt >= LOW_LEVEL_MS) {
            this.#reading ??= this.read().finally(() => {
                this.#reading = undefined;
            });
            await this.#reading;
        }
        return this.knows12;
    }

    /** Like `has12`, but it never goes by a lower level that it has read earlier. */
    async has12Now() {
        return this.knows12 || (await this.read()) >= LEVEL_0_10;
    }

    /** @param {string} feature which needs level 12 */
    async require(feature) {
        if (!(await this.has12Now())) {
            throw new JobsError(needsLevel(feature));
        }
    }

    /**
     * Tells whether the level is why a node has refused an option of level 12. It can fall if a backup is restored.
     * @param {unknown} refusal
     */
    async explains(refusal) {
        return kindOf(refusal) === 'other' && (await this.read()) < LEVEL_0_10;
    }

    forget() {
        this.known = 0;
        this.#readAt = -Infinity;
    }
}

exports.FeatureLevel = FeatureLevel;
exports.LEVEL_0_10 = LEVEL_0_10;
exports.needsLevel = needsLevel;
exports.UPGRADE_TO_0_10 = UPGRADE_TO_0_10;

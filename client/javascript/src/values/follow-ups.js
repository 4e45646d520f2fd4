// The follow-up jobs of one run, within the limits of the largest transaction that a node accepts.

'use strict';

/** @import {NewJob} from './fields.js' */
const {JobsError} = require('./errors.js');
const {addCommand, encode, encodedSize} = require('./fields.js');

/** The acknowledgment is the transaction's 20,000th command. */
const MAX_JOBS = 19_999;
const MAX_BYTES = 10 << 20;

class FollowUps {
    /** @type {NewJob[]} */
    jobs = [];
    bytes = 0;
    #middleware;
    /** The jobs that went to middleware, in the order of the calls. @type {Promise<NewJob>[]} */
    #inMiddleware = [];

    /** @param {import('./middleware.js').MiddlewareChain} [middleware] */
    constructor(middleware) {
        this.#middleware = middleware;
    }

    /** @param {string} queue @param {import('../../api.js').Fields} fields @param {string} [time] */
    add(queue, fields, time) {
        if (!this.#middleware?.wrapsSends) {
            this.#keep({queue, fields: encode(fields), time});
            return;
        }
        let refusal;
        const added = this.#middleware.aroundSend(queue, fields, changed => {
            try {
                return this.#keep({queue, fields: encode(changed), time});
            } catch (error) {
                refusal = error;
                throw error;
            }
        });
        // The handler gets a refusal at once if the middleware has not waited. Any other error fails the attempt later.
        added.catch(() => {});
        if (refusal) {
            throw refusal;
        }
        this.#inMiddleware.push(added);
    }

    get usesMiddleware() {
        return this.#inMiddleware.length > 0;
    }

    /** A handler does not await its follow-ups, so its run must. This also restores their order. */
    async awaitMiddleware() {
        if (this.usesMiddleware) {
            this.jobs = await Promise.all(this.#inMiddleware);
        }
    }

    /** @param {NewJob} job */
    #keep(job) {
        const total = this.bytes + encodedSize(addCommand(job));
        if (this.jobs.length === MAX_JOBS || total > MAX_BYTES) {
            const limit = "a job's follow-ups and its acknowledgment are limited to 20,000 commands and 10 MiB";
            throw new JobsError(`${limit}; let a follow-up job add the rest`);
        }
        this.jobs.push(job);
        this.bytes = total;
        return job;
    }
}

exports.FollowUps = FollowUps;

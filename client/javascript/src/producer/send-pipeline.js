// A request that concurrent sends to one stream share. Each job has its own result, deadline and uncertainty.

'use strict';

/** @import {ProducerName, ProducerNames} from './producer-names.js' */
/** @import {Send} from './send.js' */
const {backOff} = require('../connection/link.js');
const {hasCode, isRetriable, SendError, UnsafeRepeatError} = require('../values/errors.js');
const {addCommand, addedId, streamOf} = require('../values/fields.js');
const {missing} = require('../setup/queue-command.js');
const {safeRepeatMs} = require('./limits.js');
const {newName, nextId} = require('./producer-names.js');

/**
 * What all requests of a producer share.
 * @typedef {object} ProducerParts
 * @property {import('../connection/link.js').Link} link
 * @property {import('../setup/setup.js').Setup} setup
 * @property {Error | undefined} outage
 */

class SendPipeline {
    #producer;
    #names;
    #name;
    #unresolved;
    /** It is set together with the commands. @type {number | undefined} */
    #safeRepeatMs;
    #hasLostReply = false;

    /**
     * @param {ProducerParts} producer
     * @param {ProducerNames} names
     * @param {ProducerName} name
     * @param {Send[]} sends
     */
    constructor(producer, names, name, sends) {
        this.#producer = producer;
        this.#names = names;
        this.#name = name;
        this.#unresolved = new Set(sends);
    }

    /** Resolves all sends, and puts a name back. */
    async run() {
        // sendAll awaits its name, and a later send must not overtake it.
        await Promise.resolve();
        // The wait for a name counts only while no other call succeeds.
        const earliestDeadline = this.#names.lastSuccess + this.#producer.link.settings.timeout;
        for (const send of this.#unresolved) {
            send.deadline = Math.max(send.deadline, earliestDeadline);
        }
        await this.#attempt();
        for (let failures = 0; this.#unresolved.size > 0; failures++) {
            await backOff(failures);
            await this.#attempt();
        }
        // A silent node may run the old request later, and the stream must then still know its IDs.
        this.#names.put(this.#hasLostReply ? newName() : this.#name);
    }

    async #attempt() {
        const {link, setup, outage} = this.#producer;
        if (outage) {
            // This ends the sends whose time is over, without another search.
            this.#unresolved.forEach(send => this.#onFailure(send, outage));
        }
        const sends = [...this.#unresolved];
        if (sends.length === 0) {
            return;
        }
        const notAfter = Math.min(...sends.map(send => send.safeUntil));
        try {
            if (this.#safeRepeatMs === undefined) {
                const config = await setup.checked(sends[0].job.queue, sends[0].job.time !== undefined);
                this.#assignIds(sends, config['idmp-maxsize']);
                this.#safeRepeatMs = safeRepeatMs(config);
            }
            const safeUntil = performance.now() + this.#safeRepeatMs;
            const commands = sends.map(send => send.command);
            const replies = await link.pipeline(commands, notAfter);
            sends.forEach((send, i) => this.#onReply(send, replies[i], safeUntil));
            if (replies.some(reply => reply !== null && !(reply instanceof Error))) {
                this.#producer.outage = undefined;
                this.#names.lastSuccess = performance.now();
            }
        } catch (error) {
            const failed =
                error instanceof UnsafeRepeatError ? sends.filter(send => send.safeUntil === notAfter) : sends;
            failed.forEach(send => this.#onFailure(send, error));
        }
    }

    /** @param {Send[]} sends @param {number} rememberedIds */
    #assignIds(sends, rememberedIds) {
        this.#names.rememberedIds = rememberedIds;
        sends.forEach((send, i) => {
            let name = this.#name;
            if (send.deduplicationId) {
                // As a producer of its own, a deduplication ID is not displaced by other jobs.
                name = newName(`once:${send.deduplicationId}`);
            } else if (i >= rememberedIds) {
                name = newName(); // The setting has just been lowered.
            }
            send.command = addCommand(send.job, ...nextId(name));
        });
    }

    /** @param {Send} send @param {Buffer | Error | null} reply @param {number} safeUntil */
    #onReply(send, reply, safeUntil) {
        if (reply !== null && !(reply instanceof Error)) {
            this.#unresolved.delete(send);
            send.result.resolve(addedId(send.job, reply));
            return;
        }
        if (hasCode(reply, 'UNCERTAIN')) {
            this.#hasLostReply = true;
            send.safeUntil = Math.min(send.safeUntil, safeUntil);
        }
        this.#onFailure(send, reply ?? missing(streamOf(send.job), send.job.queue));
    }

    /** @param {Send} send @param {Error} error */
    #onFailure(send, error) {
        if (hasCode(error, 'NOLEADER')) {
            this.#producer.outage = error;
        }
        if (!isRetriable(error) || performance.now() >= send.deadline) {
            this.#unresolved.delete(send);
            send.result.reject(new SendError(error, [], send.safeUntil < Infinity ? 1 : 0));
        }
    }
}

exports.SendPipeline = SendPipeline;

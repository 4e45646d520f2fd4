// Adds each job once, under one of a few IDMP producer names.

/** @import {Command, NewJob} from './fields.js' */
import {randomUUID} from 'node:crypto';
import {checked} from './connection.js';
import {has, SendError} from './errors.js';
import {addCommand, streamOf} from './fields.js';
import {missing} from './setup.js';

const BATCH_BYTES = 256 * 1024;
const LONGEST_REQUEST_MS = 5000;
/** Further calls wait, because each name takes room in the nodes' table. */
const NAMES = 64;

/** A name serves one call at a time, so the stream remembers all IDs that the call may repeat. */
const newName = () => ({text: randomUUID(), lastId: 0});

/** An upper bound on the bytes of its command. @param {NewJob} job */
const sizeOf = job => job.fields.reduce((sum, [name, value]) => sum + 32 + 3 * name.length + value.length, 512);

export class Producer {
    #link;
    #setup;
    #freeNames = Array.from({length: NAMES}, newName);
    /** @type {((name: ReturnType<typeof newName>) => void)[]} */
    #waiting = [];
    #lastSuccess = 0;
    /** @type {Error | undefined} */
    #outage;

    /** @param {import('./link.js').Link} link @param {import('./setup.js').Setup} setup */
    constructor(link, setup) {
        this.#link = link;
        this.#setup = setup;
    }

    /** The jobs all go to one stream. Only a single job can have a deduplication ID. @param {NewJob[]} jobs @param {string} [deduplicationId] */
    async send(jobs, deduplicationId) {
        /** @type {string[]} */
        const ids = [];
        while (ids.length < jobs.length) {
            ids.push(...await this.#sendBatch(jobs, ids, deduplicationId));
        }
        return ids;
    }

    /** @param {NewJob[]} jobs @param {string[]} added @param {string} [deduplicationId] */
    async #sendBatch(jobs, added, deduplicationId) {
        const calledAt = performance.now();
        /** @type {ReturnType<typeof newName>} */
        const name = await (this.#freeNames.pop() ?? new Promise(resolve => this.#waiting.push(resolve)));
        // The wait for a name counts only while no other call succeeds.
        const deadline = Math.max(calledAt, this.#lastSuccess) + this.#link.settings.timeout;
        const [first] = jobs;
        /** @type {Command[]} */
        const commands = [];
        let rememberedMs = 0;
        let sentAt = Infinity;
        let safeUntil = Infinity; // It is finite after an attempt without a reply.

        const choose = async () => {
            const config = await this.#setup.checked(first.queue, !!first.time);
            let size = 0;
            for (const job of jobs.slice(added.length, added.length + config['idmp-maxsize'])) {
                size += sizeOf(job);
                if (commands.length && size > BATCH_BYTES) {
                    break;
                }
                // As a producer of its own, a deduplication ID is not displaced by other jobs.
                commands.push(addCommand(job, 'IDMP', ...deduplicationId ? [`once:${deduplicationId}`, 1] : [name.text, ++name.lastId]));
            }
            return 1000 * config['idmp-duration'];
        };
        const attempt = async () => {
            if (this.#outage && performance.now() > deadline) {
                throw this.#outage;
            }
            rememberedMs ||= await choose();
            sentAt = performance.now();
            const replies = await (commands.length === 1 ? this.#link.pipeline(commands, safeUntil) : this.#link.transaction(commands, safeUntil));
            if (replies[0] === null) {
                throw missing(streamOf(first), first.queue);
            }
            const ids = replies.map(reply => String(checked(reply)));
            this.#lastSuccess = performance.now();
            this.#outage = undefined;
            return ids;
        };
        try {
            return await this.#link.retry(attempt, error => {
                this.#outage = has(error, 'NOLEADER') ? error : this.#outage;
                safeUntil = has(error, 'UNCERTAIN') ? Math.min(safeUntil, sentAt + rememberedMs - LONGEST_REQUEST_MS) : safeUntil;
            }, deadline);
        } catch (error) {
            throw new SendError(error, added, safeUntil === Infinity ? 0 : commands.length);
        } finally {
            // A silent node may run the old request later, and the stream must then still know its IDs.
            const next = safeUntil === Infinity ? name : newName();
            (this.#waiting.shift() ?? (free => this.#freeNames.push(free)))(next);
        }
    }
}

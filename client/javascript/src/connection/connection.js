// One connection to a node, which neither reconnects nor repeats a command.

'use strict';

/** @import {Command} from '../values/fields.js' */
/** @import {Settings} from './settings.js' */
const {isIP} = require('node:net');
const {ErrorReply, RedisClient, RESP_TYPES} = require('@redis/client');
const {JobsError} = require('../values/errors.js');
const {parseStatus} = require('./status.js');

const AS_BUFFERS = {typeMapping: {[RESP_TYPES.BLOB_STRING]: Buffer}, timeout: 0};
const TICK_MS = 25;
/** A longer tick counts only this much, so that a blocked event loop is not taken for a silent node. */
const LONGEST_TICK_MS = 100;
const OVERDUE_MS = 250;
const AFTER_BLOCK_MS = 100;
const SILENT = 'does not answer';

/** @param {any} reply */
function checked(reply) {
    if (reply instanceof Error) {
        throw reply instanceof JobsError ? reply : new JobsError(reply.message);
    }
    return reply;
}

/** @param {string} address @param {Settings} settings @param {AbortSignal} signal */
function socketOptions(address, settings, signal) {
    const host = address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
    const port = Number(address.split(':').at(-1));
    const plain = {host, port, signal, reconnectStrategy: /** @type {const} */ (false)};
    if (!settings.tls) {
        return plain;
    }
    const servername = isIP(host) ? undefined : host;
    return {...plain, tls: /** @type {const} */ (true), secureContext: settings.tls.context(), servername};
}

class Connection {
    status = parseStatus('');
    /** How long the current request may block. */
    blockMs = 0;
    /** Is called repeatedly while a reply is overdue. */
    onOverdue = () => {};
    /** Why the connection has ended. @type {Error | undefined} */
    failure;
    #settings;
    #ref;
    #client;
    #abort = new AbortController();
    #waiting = 0;
    #silentMs = 0;
    #tickedAt = 0;
    /** It keeps the process alive only while a reply is due. @type {NodeJS.Timeout | undefined} */
    #timer;

    /**
     * @param {string} address
     * @param {Settings} settings
     * @param {number} patienceMs how long the node may be silent
     * @param {{ref?: boolean}} options whether a request keeps the process alive
     */
    constructor(address, settings, patienceMs, {ref = true} = {}) {
        this.#ref = ref;
        this.address = address;
        this.patienceMs = patienceMs;
        this.#settings = settings;
        // For each address, createClient would build a class with all of Redis' commands.
        this.#client = new RedisClient({
            socket: socketOptions(address, settings, this.#abort.signal),
            disableOfflineQueue: true,
            // After node-redis' own greeting, a node that wakes up from a stall would forward our old requests.
            RESP: 2,
            disableClientInfo: true,
            maintNotifications: 'disabled',
        });
        this.#client.on('error', error => {
            this.failure ??= error;
        });
        this.#client.unref();
    }

    get isOpen() {
        return this.#client.isReady;
    }

    get isIdle() {
        return this.#waiting === 0;
    }

    get hasTimedOut() {
        return this.failure?.message === SILENT;
    }

    /** Connects, logs in and asks for the node's status. */
    async open() {
        const {user, password} = this.#settings;
        await this.#watch(this.#client.connect());
        const commands = password ? [['AUTH', user ?? 'default', password], ['STATUS']] : [['STATUS']];
        const [status, login] = (await this.send(commands)).reverse();
        // As in the CLI, a password without a user may be meant for another program.
        if (user || status instanceof Error) {
            checked(login);
        }
        this.status = parseStatus(String(checked(status)));
    }

    async refreshStatus() {
        const [status] = await this.send([['STATUS']]);
        this.status = parseStatus(String(checked(status)));
    }

    /**
     * Returns a reply for each command, which may be a JobsError.
     * @param {Command[]} commands
     * @returns {Promise<any[]>}
     */
    send(commands) {
        return this.#watch(Promise.all(commands.map(command => this.#sendOne(command))));
    }

    /** @param {Command} command */
    #sendOne(command) {
        const words = command.map(word => (word instanceof Buffer ? word : String(word)));
        return this.#client.sendCommand(words, AS_BUFFERS).then(this.#onReply, this.#onError);
    }

    /**
     * On a slow link, a long pipeline is no silence while its replies arrive.
     * @param {unknown} reply
     */
    #onReply = reply => {
        this.#silentMs = 0;
        return reply;
    };

    /** @param {Error} error */
    #onError = error => {
        if (error instanceof ErrorReply) {
            return this.#onReply(new JobsError(error.message));
        }
        return new JobsError(`UNCERTAIN no reply from ${this.address}: ${(this.failure ?? error).message}`);
    };

    /** @template T @param {Promise<T>} request */
    async #watch(request) {
        this.#waiting++;
        if (!this.#timer) {
            this.#tickedAt = performance.now();
            this.#timer = setInterval(() => this.#tick(), TICK_MS).unref();
        }
        if (this.#ref) {
            this.#timer.ref();
        }
        try {
            return await request;
        } finally {
            this.#silentMs = 0;
            this.#waiting--;
            if (this.isIdle) {
                this.#timer?.unref();
            }
        }
    }

    #tick() {
        const now = performance.now();
        if (this.isIdle) {
            this.#stopTimer();
            return;
        }
        this.#silentMs += Math.min(LONGEST_TICK_MS, now - this.#tickedAt);
        this.#tickedAt = now;
        if (this.#silentMs > this.blockMs + this.patienceMs) {
            this.close(SILENT);
        } else if (this.#silentMs > Math.max(OVERDUE_MS, this.blockMs + AFTER_BLOCK_MS)) {
            this.onOverdue();
        }
    }

    #stopTimer() {
        clearInterval(this.#timer);
        this.#timer = undefined;
    }

    close(reason = 'the connection was closed') {
        this.failure ??= new Error(reason);
        this.#stopTimer();
        if (this.#client.isReady) {
            this.#client.destroy();
        } else {
            this.#abort.abort();
        }
    }
}

exports.checked = checked;
exports.Connection = Connection;

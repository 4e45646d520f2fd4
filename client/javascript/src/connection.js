// One connection to a node, which neither reconnects nor repeats a command.

'use strict';

const {isIP} = require('node:net');
const {createClient, ErrorReply, RESP_TYPES} = require('@redis/client');
const {JobsError} = require('./errors.js');

const AS_BUFFERS = {typeMapping: {[RESP_TYPES.BLOB_STRING]: Buffer}, timeout: 0};
const TICK_MS = 250;

/** @param {any} reply */
function checked(reply) {
    if (reply instanceof Error) {
        throw reply instanceof JobsError ? reply : new JobsError(reply.message);
    }
    return reply;
}

class Connection {
    /** A node that is silent for this long is given up. */
    patienceMs = 1000;
    hasTimedOut = false;
    #client;
    #abort = new AbortController();
    #waiting = 0;
    #silentMs = 0;
    // It counts ticks, so a blocked event loop is not taken for a silent node. It keeps the process alive only while a reply is due.
    #watchdog = setInterval(() => {
        this.#silentMs = this.#waiting ? this.#silentMs + TICK_MS : 0;
        if (this.#silentMs > this.patienceMs) {
            this.hasTimedOut = true;
            this.close();
        }
    }, TICK_MS).unref();

    /** @param {string} address @param {import('./settings.js').Settings} settings */
    constructor(address, settings) {
        this.address = address;
        const host = address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
        const tls = settings.tls();
        const socket = {host, port: Number(address.split(':').at(-1)), reconnectStrategy: /** @type {const} */ (false), signal: this.#abort.signal};
        this.#client = createClient({
            socket: tls ? {...socket, ...tls, servername: isIP(host) ? undefined : host} : socket,
            disableOfflineQueue: true,
            // After node-redis' own greeting, a node that wakes up from a stall would forward our old requests.
            RESP: 2,
            disableClientInfo: true,
            maintNotifications: 'disabled',
        }).on('error', () => clearInterval(this.#watchdog));
        this.#client.unref();
    }

    get isOpen() {
        return this.#client.isReady;
    }

    async open() {
        await this.#watch(this.#client.connect());
    }

    /** Returns a reply for each command, which may be a JobsError. @param {import('./fields.js').Command[]} commands @returns {Promise<any[]>} */
    send(commands) {
        return this.#watch(Promise.all(commands.map(words => this.#client.sendCommand(words.map(word => word instanceof Buffer ? word : String(word)), AS_BUFFERS)
            .catch(error => new JobsError(error instanceof ErrorReply ? error.message : `UNCERTAIN no reply from ${this.address}: ${this.hasTimedOut ? 'it is silent' : error.message}`)))));
    }

    /** @template T @param {Promise<T>} request */
    async #watch(request) {
        this.#waiting++;
        this.#watchdog.ref();
        try {
            return await request;
        } finally {
            this.#silentMs = 0;
            if (--this.#waiting === 0) {
                this.#watchdog.unref();
            }
        }
    }

    close() {
        clearInterval(this.#watchdog);
        if (this.#client.isReady) {
            this.#client.destroy();
        } else {
            this.#abort.abort();
        }
    }
}

exports.checked = checked;
exports.Connection = Connection;

// Lets a test run the library without a node.

'use strict';

/** @import * as api from '../api.js' */
/** @import {Command} from '../src/values/fields.js' */
const assert = require('node:assert/strict');
const {setTimeout: sleep} = require('node:timers/promises');
const {Jobs, JobsError} = require('../src/index.js');
const {contextOf} = require('../src/values/job.js');
const {Link, requireBefore} = require('../src/connection/link.js');
const {Policies} = require('../src/worker/policies.js');

const FIELDS = {to: 'ada'};
const REPORTS = 'XACK|XNACK|XJOBDONE|MULTI';
const LOST_REPLY = new JobsError('UNCERTAIN no reply');
const RELEASED = 'XNACK mail workers SILENT IFOWNER c1 IDS 1 1-0';

/** @type {api.Handler} */
const wait = job => sleep(3_600_000, null, {signal: job.signal, ref: false});

/**
 * Lasts until the run is canceled, without noticing that.
 * @param {api.Job} job
 */
const ignoreCancellation = job => until(() => contextOf(job)?.cancellation.reason !== undefined);

/** @param {string} queue @param {string} id */
const delivery = (queue, id, value = 'ada') => [[queue, [[id, ['to', value]]]]];

/**
 * A reply of XQUEUE.
 * @param {unknown[]} settings of the policy
 */
function opened(...settings) {
    const policy = ['redeliver', 150, 'maxdeliver', 5, ...settings];
    return ['differences', [], 'group', 'workers', 'policy', policy, 'ondead-policy', ['redeliver', 150]];
}

/**
 * A tracked job with the key k, whose message's ID starts with its serial.
 * @param {string} state
 * @param {string[]} [fields] for a full record
 */
function record(state, serial = 7, fields = undefined) {
    const message = fields ? ['message', trackedMessage(serial, fields)] : [];
    return ['state', state, 'position', `queue:${serial}-0`, 'serial', String(serial), ...message];
}

/** @param {number} serial @param {string[]} fields */
const trackedMessage = (serial, fields) => [`${serial}-0`, ['job-serial', String(serial), 'job-key', 'k', ...fields]];

/** @param {() => boolean | Promise<boolean>} condition */
async function until(condition) {
    // Some tests replace the other clocks.
    const deadline = process.uptime() + 20;
    while (!(await condition())) {
        assert.ok(process.uptime() < deadline, 'the condition has not come true');
        await sleep(5);
    }
}

/** @param {unknown} value @returns {unknown} */
function encode(value) {
    if (Array.isArray(value)) {
        return value.map(encode);
    }
    return typeof value === 'string' ? Buffer.from(value) : value;
}

/** Records requests as text, and answers them from a script, or else as a node with empty queues would. */
class ScriptedLink {
    /** @type {{start: string, reply: unknown, isOnce: boolean}[]} */
    #script = [];
    /** @type {string[]} */
    #requests = [];
    #consumers = new Map();
    /** The requests that were sent together. @type {string[][]} */
    pipelines = [];

    constructor() {
        this.always('XINFO GROUPS', [['name', 'workers']]);
        this.always('XINFO CONFIG', ['idmp-duration', 100, 'idmp-maxsize', 2]);
        this.always('XINFO CONFIG mail:scheduled', ['idmp-duration', 100, 'idmp-maxsize', 2, 'replaceby', 'job-key']);
        this.always('XADD', '1-0');
        this.always('MULTI', ['1-0', '2-0']);
        this.policy();
        this.always('XACK|XNACK|XGROUP|XJOBDONE|XJOBPROGRESS', 1);
        this.always('XPENDING', []);
        this.always('XCLAIM', ['1-0', '2-0']);
        this.always('XREADGROUP', () => sleep(5, null));
    }

    /**
     * Answers the requests that start with a regular expression. Later answers take precedence.
     * @param {string} start
     * @param {unknown} reply or a function that returns it for the request
     */
    always(start, reply) {
        this.#script.unshift({start, reply, isOnce: false});
    }

    /** @param {string} start @param {unknown} reply */
    once(start, reply) {
        this.#script.unshift({start, reply, isOnce: true});
    }

    /** @param {unknown[]} settings */
    policy(...settings) {
        this.always('XINFO CONFIG \\w+ workers', ['redeliver', 150, 'maxdeliver', 5, ...settings]);
        this.always('XQUEUE OPEN', opened(...settings));
        this.always('MULTI XQUEUE', [opened(...settings)]);
    }

    /** @param {string} id */
    deliver(id) {
        this.once('XREADGROUP .*BLOCK', delivery('mail', id));
    }

    /**
     * Consumer names appear as c1, c2 and so on, and a transaction is one request.
     * @param {string} start
     */
    fullRequests(start) {
        return this.#requests.filter(request => request.search(start) === 0);
    }

    /**
     * Leaves out the stack and the limit of a failure, because stacks change with the code.
     * @param {string} start
     */
    requests(start) {
        return this.fullRequests(start).map(request => request.replace(/ STACK .* ATTEMPTS \d+/s, ''));
    }

    /** @param {string} start */
    async waitFor(start) {
        await until(() => this.requests(start).length > 0);
        return this.requests(start)[0];
    }

    /** @param {string} start @param {number} count */
    async waitForMore(start, count) {
        const goal = this.requests(start).length + count;
        await until(() => this.requests(start).length >= goal);
    }

    /** @param {Command[]} commands */
    async pipeline(commands, notAfter = Infinity) {
        requireBefore(notAfter);
        let requests = commands.map(command => this.#text(command));
        if (requests[0] === 'MULTI') {
            requests = [`MULTI ${requests.slice(1, -1).join('; ')}`];
        }
        this.pipelines.push(requests);
        const replies = await Promise.all(requests.map(request => this.#answer(request)));
        return replies.map(encode);
    }

    /** @param {Command} command */
    #text(command) {
        if (command[0] === 'XREADGROUP' && !this.#consumers.has(command[3])) {
            this.#consumers.set(command[3], `c${this.#consumers.size + 1}`);
        }
        return command.map(word => this.#consumers.get(word) ?? word).join(' ');
    }

    /** @param {string} request */
    #answer(request) {
        this.#requests.push(request);
        const answer = this.#script.find(({start}) => request.search(start) === 0);
        assert.ok(answer, `unexpected request ${request}`);
        if (answer.isOnce) {
            this.#script = this.#script.filter(other => other !== answer);
        }
        return typeof answer.reply === 'function' ? answer.reply(request) : answer.reply;
    }
}

/**
 * Gives a test a client on a scripted link.
 * @param {import('node:test').TestContext} t
 * @param {api.Middleware[]} middleware
 */
function scripted(t, ...middleware) {
    const link = new ScriptedLink();
    /** @this {Link} @param {Command[]} commands @param {number} [notAfter] */
    async function pipeline(commands, notAfter) {
        const replies = await link.pipeline(commands, notAfter);
        if (!replies.includes(LOST_REPLY)) {
            this.answers++;
        }
        return replies;
    }
    t.mock.method(Link.prototype, 'pipeline', pipeline);
    // The script's timeout is so short that a busy machine would make deliveries expire.
    const timeout = t.mock.method(Policies.prototype, 'timeout', () => Infinity);
    const letDeliveriesExpire = () => timeout.mock.restore();
    /** @type {string[]} */
    const logged = [];
    /** @param {string} message */
    const log = message => logged.push(message);
    const jobs = new Jobs({servers: '127.0.0.1:1', logger: {info: log, warn: log, error: log}, middleware});
    t.after(() => jobs.close());
    const mail = jobs.queue('mail');
    /** @type {string[]} */
    const outcomes = [];

    /** @param {api.WorkerOptions} options */
    function newWorker(options = {}) {
        return jobs.worker(mail, {gracePeriod: 0, onResult: result => outcomes.push(result.outcome), ...options});
    }

    /**
     * Runs one job, closes the worker, and returns its reports.
     * @param {api.Handler | api.JobRouter} handler
     */
    async function reportsOf(handler) {
        link.deliver('1-0');
        const worker = await newWorker().start(handler);
        await until(() => outcomes.length > 0);
        await worker.close();
        return link.requests(REPORTS);
    }

    return {link, jobs, mail, logged, outcomes, newWorker, reportsOf, letDeliveriesExpire};
}

exports.delivery = delivery;
exports.FIELDS = FIELDS;
exports.ignoreCancellation = ignoreCancellation;
exports.LOST_REPLY = LOST_REPLY;
exports.opened = opened;
exports.record = record;
exports.RELEASED = RELEASED;
exports.REPORTS = REPORTS;
exports.scripted = scripted;
exports.ScriptedLink = ScriptedLink;
exports.trackedMessage = trackedMessage;
exports.until = until;
exports.wait = wait;

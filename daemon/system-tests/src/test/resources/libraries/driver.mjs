// JavaDriver in JavaScript.

import {existsSync, readFileSync, unlinkSync} from 'node:fs';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import {asJson, JobRouter, Jobs, JobType, Postpone, Reject, Retry, SendError} from 'quorumlog';

const WELCOME = new JobType('welcome', {fields: ({account}) => ({account})});

let jobs;
let worker;

const say = (...words) => console.log(words.join(' '));
const field = (job, name, otherwise) => name in job.fields ? job.text(name) : otherwise;
const overflow = () => 1 + overflow();
const raise = error => Promise.reject(error);

const options = given => Object.fromEntries(Object.entries(given).map(([name, value]) => [
    {limit: 'timeLimit', grace: 'gracePeriod'}[name] ?? name,
    {group: value, orderBy: value, lazy: true, rotate: true, failWhenHung: true, strictOrder: value === 'yes', rate: {jobs: +value, per: 1000}}[name] ?? +value,
]));

function call(words) {
    const fields = Object.fromEntries(words.filter(word => word.includes('=')).map(word => word.split('='))
        .map(([name, value]) => [name, value.startsWith('0x') ? Buffer.from(value.slice(2), 'hex') : value]));
    const [command, name = '-', first, second] = words;
    const queue = jobs?.queue(name);
    const newWorker = () => jobs.worker(name.split(',').map(each => jobs.queue(each)), {...options(fields), onResult});
    return {
        connect: () => jobs = new Jobs({servers: first, timeout: +name}),
        declare: () => jobs.declare(name, options(fields)),
        send: () => queue.send(fields),
        sendValues: () => queue.send({number: 17, flag: true}),
        sendObject: () => queue.send({thing: {}}),
        sendJson: () => queue.send(asJson(JSON.parse(fields.data))),
        sendTyped: () => queue.send(WELCOME.job({account: first})),
        sendOnce: () => queue.sendOnce(first, fields),
        sendAll: () => queue.sendAll(Array.from({length: +first}, (_, n) => ({n, pad: 'x'.repeat(+second)}))),
        sendTogether: () => Promise.all(['a', 'b'].map(n => queue.send({n}))),
        burst: () => Promise.all(Array.from({length: +first}, (_, n) => queue.send({n}))),
        sendIn: () => queue.sendIn(+first, fields),
        schedule: () => queue.schedule(first, new Date(+second), fields),
        every: () => queue.repeat(first, {every: +second}, fields),
        everyRun: () => queue.repeat(first, {every: +second, overlap: 'allow'}, fields),
        skipped: async () => (await queue.scheduled(1)).map(job => `${job.rule} ${job.skippedRuns}`),
        yearly: () => queue.repeat(first, {cron: '0 9 1 7 *', zone: second}, fields),
        cancel: async () => ({true: 'CANCELED', false: 'NOT_FOUND', null: 'UNKNOWN'})[await queue.cancel(first)],
        scheduled: async () => (await queue.scheduled(1000)).map(({job, nextRun}) => `${job.key ?? '-'}@${+nextRun}`).join(' '),
        start: async () => worker = await newWorker().start(handle),
        route: () => newWorker().start(new JobRouter().on(WELCOME, ({account}) => say('welcome', account))),
        counts: async () => Object.entries(await queue.counts()).map(pair => pair.join('=')).join(' '),
        run: () => newWorker().run(handle),
        state: () => worker.state.toUpperCase(),
        problem: () => worker.problem,
        stop: () => void worker.close(),
        close: () => worker.close(),
    }[command]();
}

async function onResult({job, outcome, duration}) {
    const name = field(job, 'n', '-');
    say('result', name, outcome.toUpperCase(), Math.round(duration));
    if (name === 'hook') {
        throw new Error('a faulty hook');
    }
}

async function handle(job) {
    const name = field(job, 'n', '-');
    say('start', name);
    job.signal.addEventListener('abort', () => say('canceled', name));
    try {
        await perform(job, name, field(job, 'do', job.fields.data ? 'json' : 'return'));
    } finally {
        say('end', name);
    }
}

async function perform(job, name, steps) {
    for (const [step, argument] of steps.split(',').map(each => each.split(':'))) {
        await {
            return: () => {},
            wait: async () => perform(job, name, await awaitSteps(name, job.signal)),
            deaf: async () => perform(job, name, await awaitSteps(name)),
            sleep: () => sleep(+argument, null, {signal: job.signal}),
            spin: () => {
                while (!existsSync(name));
            },
            throw: () => raise(new Error('boom')),
            huge: () => raise(new Error('€'.repeat(2_000_000))),
            wrapped: () => raise(new Error('outer', {cause: new Error('inner')})),
            overflow,
            odd: () => raise(undefined),
            retry: () => raise(new Retry(+argument, 'later')),
            postpone: () => raise(new Postpone(+argument)),
            reject: () => raise(new Reject('never')),
            follow: () => job.followUp(argument, {n: name}),
            followLater: () => job.followUp(argument, {n: name}, {delay: 3_600_000}),
            attempt: async () => say('attempt', name, await job.attempt()),
            json: () => say('json', Buffer.from(JSON.stringify(job.json())).toString('hex')),
            bytes: () => say('bytes', Buffer.from(job.fields[argument]).toString('hex')),
            show: () => say('show', Object.keys(job.fields).sort(), job.key ?? '-', +(job.dueAt ?? 0)),
            close: () => jobs.close(),
            crash: () => process.kill(process.pid, 'SIGKILL'),
            exit: () => process.exit(7),
        }[step]();
    }
}

async function awaitSteps(name, signal) {
    while (!existsSync(name)) {
        // Like a daemon thread, this timer does not keep the process alive.
        await sleep(10, null, {signal, ref: false});
    }
    const steps = readFileSync(name, 'utf8');
    unlinkSync(name);
    return steps;
}

for await (const line of createInterface({input: process.stdin})) {
    try {
        say('reply ok', await call(line.split(' ')));
    } catch (error) {
        const kind = `kind=${error.kind?.toUpperCase()}`;
        say('reply error', error instanceof SendError ? `added=${error.added.length} uncertain=${error.uncertain}` : '', kind, error.message);
    }
}
await jobs.close();

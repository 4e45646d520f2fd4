// JavaDriver in JavaScript.

import {existsSync, readFileSync, unlinkSync} from 'node:fs';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import {asJson, JobNotDone, JobRouter, Jobs, JobType, Postpone, Reject, Retry, SendError, WaitTimeout} from 'quorumlog';

const WELCOME = new JobType('welcome', {fields: ({account}) => ({account})});
const CANCELLATIONS = {true: 'CANCELED', false: 'NOT_FOUND', null: 'UNKNOWN'};
const RETRIALS = {...CANCELLATIONS, true: 'RETRIED'};

let jobs;
let worker;

const say = (...words) => console.log(words.join(' '));
const field = (job, name, otherwise) => name in job.fields ? job.text(name) : otherwise;
const overflow = () => 1 + overflow();
const raise = error => Promise.reject(error);
const describeFailure = one => `${one.attempt} ${one.worker} ${one.timedOut ? 'timed-out' : one.errorClass}`;

const options = given => Object.fromEntries(Object.entries(given).map(([name, value]) => [
    {limit: 'timeLimit', grace: 'gracePeriod'}[name] ?? name,
    {group: value, orderBy: value, lazy: true, tracked: true, update: true, rotate: true, weights: value.split(':').map(Number), failWhenHung: true, strictOrder: value === 'yes', rate: {jobs: +value, per: 1000}}[name] ?? +value,
]));

function workerOptions({retry, onDead: steps, ...others}) {
    const [attempts, delay] = retry?.split(':').map(Number) ?? [];
    const router = new JobRouter().otherwise(job => onDead(job, steps), {timeLimit: options(others).timeLimit});
    return {...options(others), onResult, retry: retry && {attempts, delay}, onDead: steps && router};
}

function call(words) {
    const fields = Object.fromEntries(words.filter(word => word.includes('=')).map(word => word.split('='))
        .map(([name, value]) => [name, value.startsWith('0x') ? Buffer.from(value.slice(2), 'hex') : value]));
    const [command, name = '-', first, second] = words;
    const queue = jobs?.queue(name);
    const newWorker = () => jobs.worker(name.split(',').map(each => jobs.queue(each)), workerOptions(fields));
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
        cancel: async () => CANCELLATIONS[await queue.cancel(first)],
        scheduled: async () => (await queue.scheduled(1000)).map(({job, nextRun}) => `${job.key ?? '-'}@${+nextRun}`).join(' '),
        start: async () => worker = await newWorker().start(handle),
        route: () => newWorker().start(new JobRouter().on(WELCOME, ({account}) => say('welcome', account))),
        counts: async () => Object.entries(await queue.counts()).map(pair => pair.join('=')).join(' '),
        run: () => newWorker().run(handle),
        state: () => worker.state.toUpperCase(),
        problem: () => worker.problem,
        stop: () => void worker.close(),
        close: () => worker.close(),
        disconnect: () => jobs.close(),
        pause: () => queue.pause(),
        resume: () => queue.resume(),
        paused: async () => await queue.isPaused() ? 'yes' : 'no',
        workers: async () => (await queue.workers()).map(info => `${info.name} ${info.running}`).join(', '),
        failures: async () => (await queue.failures(first)).map(describeFailure).join(', '),
        stack: async () => (await queue.failures(first))[0].stack.replaceAll('\n', ' '),
        watch: () => words.slice(2).forEach(key => watch(queue, key)),
        ...trackedCalls(queue, first, second, fields),
    }[command]();
}

function trackedCalls(queue, first, second, fields) {
    const submitted = handle => `${handle.added ? 'added' : 'joined'} ${handle.id}`;
    return {
        submit: () => queue.submit(fields, {key: first}).then(submitted),
        replace: () => queue.submit(fields, {key: first, replace: true}).then(submitted),
        replaceLater: () => queue.submit(fields, {key: first, replace: true, delay: 3_600_000}).then(submitted),
        submitLater: () => queue.submit(fields, {key: first, delay: 3_600_000}).then(submitted),
        submitAll: async () => {
            const handles = await queue.submitAll(first.split(',').map(key => ({fields: {n: key}, key})));
            return handles.map(submitted).join(' ');
        },
        status: async () => (await queue.job(first).status()).state,
        progress: async () => (await queue.job(first).status()).progress?.account ?? '-',
        wait: () => wait(queue.job(first), +second),
        waitById: () => wait(queue.jobById(first), +second),
        cancelJob: async () => CANCELLATIONS[await queue.job(first).cancel(second)],
        cancelById: async () => CANCELLATIONS[await queue.jobById(first).cancel()],
        retryJob: async () => RETRIALS[await queue.job(first).retry()],
        list: async () => (await Array.fromAsync(queue.listJobs(first), status => status.key ?? '-')).join(' '),
        cancelAll: async () => `changed=${(await queue.cancelAll(first)).changed}`,
        retryAll: async () => `changed=${(await queue.retryAll(first)).changed}`,
    };
}

async function wait(handle, timeout) {
    try {
        return (await handle.wait(timeout)).result().account;
    } catch (error) {
        return error instanceof WaitTimeout ? `timeout ${error.status?.state ?? '-'}` : raise(error);
    }
}

async function watch(queue, key) {
    try {
        say('waited', key, await wait(queue.job(key)));
    } catch (error) {
        const problem = `kind=${error.kind?.toUpperCase()} ${error.message}`;
        say('waited', key, error instanceof JobNotDone ? `not-done ${error.status.state}` : problem);
    }
}

async function onResult({job, outcome, duration}) {
    const name = field(job, 'n', '-');
    say('result', name, outcome.toUpperCase(), Math.round(duration));
    if (name === 'hook') {
        throw new Error('a faulty hook');
    }
}

function onDead(job, steps) {
    say('dead', job.text('n'), job.id, job.death.attempts, job.death.reason ?? '-');
    return perform(job, job.text('n'), steps);
}

async function handle(job) {
    const name = field(job, 'n', '-');
    say('start', name);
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
            wait: async () => {
                job.signal.onabort = () => say('canceled', name);
                await perform(job, name, await awaitSteps(name, job.signal));
            },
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
            result: () => job.setResult({account: argument}),
            progress: () => job.setProgress({account: argument}),
            checkpoint: async () => say('checkpoint', name, (await job.lastProgress())?.account ?? '-'),
            id: () => say('id', name, job.id),
            attempt: async () => say('attempt', name, await job.attempt()),
            last: async () => say('last', await job.isLastAttempt() ? 'yes' : 'no'),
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

// Like the other drivers, this one outlives a failed worker, so that a test can ask for its state.
process.on('uncaughtException', error => {
    if (!/^the worker .* has failed/.test(error.message)) {
        throw error;
    }
    process.exitCode = 0;
});

for await (const line of createInterface({input: process.stdin})) {
    try {
        say('reply ok', await call(line.split(' ')));
    } catch (error) {
        const kind = `kind=${error.kind?.toUpperCase()}`;
        say('reply error', error instanceof SendError ? `added=${error.added.length} uncertain=${error.uncertain}` : '', kind, error.message);
    }
}
await jobs.close();

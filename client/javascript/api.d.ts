// A job is added once, and runs at least once, so a handler must be safe to repeat. All durations are milliseconds.

/** Text is stored as UTF-8, bytes as they are, and a number or a boolean as its text. Other values are refused. */
export type Fields = Readonly<Record<string, string | Uint8Array | number | bigint | boolean>>;

/** Also accepts a value whose type is an interface or a class, which TypeScript does not take as {@link Fields}. */
export type FieldsOf<F> = Fields | (F & {readonly [K in keyof F as K]: Fields[string]} & Record<string, any>);

/** Returns the fields of a job with this payload, which {@link Job.json} reads. */
export function asJson(payload: unknown): {data: string};

export interface JobTypeOptions<T> {
    /** Computes further fields, such as the one for orderBy. */
    fields?: (payload: T) => Fields;
    /**
     * Checks the parsed JSON, and restores values such as dates, as a zod schema's parse does. The sender calls it too.
     */
    parse?: (json: unknown) => T;
}

/** What a handler gets for a payload without `parse`: each Date has become its ISO text. */
export type JsonOf<T> = T extends Date ? string : T extends object ? {[K in keyof T]: JsonOf<T[K]>} : T;

/**
 * A kind of job. Its name is stored in the field job-type, and its payload as JSON in the field data. A Date reaches
 * the handler as text, unless `parse` restores it. For the types to say so, write `new JobType<Row, JsonOf<Row>>(name)`.
 */
export class JobType<T, Received = T> {
    constructor(name: string, options?: JobTypeOptions<T>);
    readonly name: string;
    /**
     * Returns the fields for any call that sends. It refuses a value that JSON would lose, such as a Map or NaN, and
     * one that it would change, such as a Buffer, unless the type has `parse`. A Date is stored as its ISO text.
     */
    job(payload: T): Fields;
    payload(job: Job): Received;
}

/** How a handler's failures are retried. It changes neither the queue's timeout, nor what happens after a crash. */
export interface RetryPolicy {
    /**
     * A failure of this attempt is final. The queue's attempts are both the default and the upper limit. For a constant
     * policy, a worker raises that limit, or fails to start without the right to do so. A limit that its client has
     * declared stays.
     */
    attempts?: number | undefined;
    /** The first delay, which doubles with each attempt. A function returns the delay after a failed attempt. */
    delay: number | ((attempt: number, error: unknown) => number);
    /** Limits the delay before the jitter is added. */
    maxDelay?: number | undefined;
    /** Each delay grows by a random share of up to this, by default 0.25. */
    jitter?: number | undefined;
    /** An error of one of these classes makes the job a dead letter at once. */
    rejectOn?: readonly (abstract new (...args: any[]) => unknown)[] | undefined;
}

/** It is called once per attempt, and must not be async. If a route's returns nothing, the worker's option applies. */
export type OfJob<T> = (job: Job) => T | undefined | null;

/** The options of a route replace those of its worker. */
export interface HandlerOptions {
    /** Without it, the queue's timeout, backoff and attempts apply. */
    retry?: RetryPolicy | OfJob<RetryPolicy>;
    /** Aborts a handler that runs for longer. Its job fails, unless it still returns within about the timeout. */
    timeLimit?: number | OfJob<number>;
}

/**
 * Chooses a handler by the job's type. A job without a handler, or with a payload that does not fit, fails its attempt.
 * A dead job without a handler is skipped.
 */
export class JobRouter {
    /** A type can have only one handler. */
    on<T>(type: JobType<any, T>, handler: (payload: T, job: Job) => unknown, options?: HandlerOptions): this;
    /** Sets the handler of all other jobs, with or without a type. */
    otherwise(handler: Handler, options?: HandlerOptions): this;
    /** The router as a function, for a test or another handler. */
    readonly handle: (job: Job) => Promise<void>;
}

/** A job that is about to be sent. */
export interface OutgoingJob {
    readonly queue: string;
    /** A copy, which middleware may change before it calls next. */
    readonly fields: Record<string, Fields[string]>;
}

/** Wraps sending and running. Each method must await or return `next()` once, or throw. */
export interface Middleware {
    /**
     * Runs once for each job in its sender's context, but not for repeat. For bulk calls and follow-ups, `next` only
     * validates the job, which is sent later. The sender gets the error of `next` even if this catches it. For a
     * follow-up, an error of this method fails the attempt after the handler has ended.
     */
    send?(job: OutgoingJob, next: () => Promise<void>): unknown;
    /** If `next` rejects, the attempt ends with that error, unless this throws another one. */
    run?(job: Job, next: () => Promise<void>): unknown;
}

/** The servers, the user and the TLS files default to the variables that the CLI reads, such as QUORUMLOG_SERVERS. */
export interface ConnectionOptions {
    /** Each is host:port, or a redis:// or rediss:// URL. */
    servers?: string | readonly string[];
    user?: string;
    password?: string;
    /** The paths of PEM files. */
    tlsCa?: string;
    tlsCert?: string;
    tlsKey?: string;
    /** For how long a call is retried during an outage, by default 30 seconds. Workers wait indefinitely. */
    timeout?: number;
    /** It gets a failure's reason in the message, and an error with only a message and a stack. By default, the console. */
    logger?: Record<'info' | 'warn' | 'error', (message: string, error?: unknown) => void>;
    /** The first one is outermost. */
    middleware?: readonly Middleware[];
}

export interface QueueOptions {
    /** The default is the stream's only consumer group, or "workers" if it has none. */
    group?: string;
    /**
     * How soon a job is retried if its worker dies, or if it fails without a {@link RetryPolicy}, by default after 30
     * seconds. A job may run for longer.
     */
    timeout?: number;
    /** The timeout doubles with each attempt, up to this, by default 10 minutes. It is not the first delay. */
    backoff?: number;
    /** After so many, by default 5, a job becomes a dead letter. */
    attempts?: number;
    /**
     * Limits the jobs that all workers together run at once. A limit of 1 means strict order, so a failed or postponed
     * job stops the queue until its next run, unless strictOrder is false.
     */
    maxInFlight?: number;
    /** If false, later jobs overtake a failed or postponed one under a maxInFlight of 1. */
    strictOrder?: boolean;
    /** Jobs with the same value in this field run one at a time, and in order. */
    orderBy?: string;
    /** Limits the jobs that all workers together receive in any span of that length. */
    rate?: {jobs: number; per: number};
    /** Keeps this many of the newest jobs even if they have ended, so that an operator can find them. Default: 0. */
    keepEnded?: number;
    /**
     * Keeps only this many of the newest dead letters, and those that onDead has not finished. By default, all stay.
     */
    keepDead?: number;
    /** Applies the given timeout, backoff, attempts and keepDead to a queue that exists. It needs the right manage. */
    update?: boolean;
    /** Enables {@link Queue.submit} and the calls that find jobs, also for an existing queue. */
    tracked?: boolean;
    /** The longest time for which done and canceled tracked jobs are kept, with their fields. Default: one day. */
    keepResults?: number;
}

/**
 * What a recurring job does if its next run is due before the previous one has finished.
 *
 * - `skip-if-waiting`: The run is skipped while no worker has received the previous one. This is the default.
 * - `skip-if-unfinished`: It is also skipped while the previous one runs, or waits for a retry.
 * - `allow`: Every run is added.
 */
export type Overlap = 'allow' | 'skip-if-waiting' | 'skip-if-unfinished';

/** When a recurring job runs. */
export type Rule = {cron: string; zone: string; overlap?: Overlap} | {every: number; overlap?: Overlap};

/** A job that waits for its time. */
export interface ScheduledJob {
    job: Job;
    nextRun?: Date;
    /** The rule of a recurring job, without its overlap. */
    rule?: string;
    /** How many runs a recurring job has skipped since it last added one. */
    skippedRuns?: number;
}

export interface JobCounts {
    /** The jobs that wait for their time, including recurring ones. */
    scheduled: number;
    /** The jobs that wait for a worker. */
    ready: number;
    running: number;
    /** The failed and postponed jobs that wait for their next run. */
    retrying: number;
    /** Queues or groups that share a dead-letter stream each count all of it. */
    dead: number;
}

/** A worker that the cluster has seen within the last 30 seconds. */
export interface WorkerInfo {
    /** It has the form HOST-PID-RANDOM, and is the `worker` of a status or a failed attempt. */
    name: string;
    /** How many of this queue's jobs it has. */
    running: number;
}

export interface FailedAttempt {
    /** It counts from 1, and starts again after a dead job is requeued. */
    attempt: number;
    worker: string;
    /** It is missing if the attempt has spanned a failover. */
    startedAt: Date | undefined;
    endedAt: Date;
    /** Whether the worker has reported nothing, as after a crash. The attempt then has no error, class or stack. */
    timedOut: boolean;
    error: string | undefined;
    /** The name of the thrown value's constructor. A report without a stack has none. */
    errorClass: string | undefined;
    /** The classes and frames of the error and its causes, without their messages. */
    stack: string | undefined;
}

export interface WorkerOptions extends HandlerOptions {
    /** How many jobs run at once, by default 1. */
    concurrency?: number;
    /** Makes the queues take turns. Otherwise the earlier ones have priority. */
    rotate?: boolean;
    /**
     * Shares the job starts among busy queues in a ratio, such as [3, 1]. It has one whole number from 1 to 1,000 for
     * each queue, and excludes `rotate`.
     */
    weights?: readonly number[];
    /**
     * Makes the worker fail once handlers that ignore their time limit have held every slot for a further grace period.
     * `run` then rejects, so that the process can exit and be restarted.
     */
    failWhenHung?: boolean;
    /** How long closing waits for running jobs, by default 20 seconds. */
    gracePeriod?: number;
    /** Is called once per run, after the cluster has answered its report. The worker does not wait for a promise. */
    onResult?: (result: JobResult) => unknown;
    /**
     * Is called at least once, on one of the queue's workers, for each job that dies, also by a crash. The dead letter
     * stays. After ten failed calls, the worker logs the job and gives it up. The time limit defaults to five minutes.
     */
    onDead?: ((job: DeadJob) => unknown) | JobRouter;
}

/** A connection to a cluster, which opens on first use. An application needs only one. */
export class Jobs {
    constructor(options?: ConnectionOptions);
    /**
     * Creates what a queue lacks. An existing queue gets the orderBy, maxInFlight, rate and tracking that it lacks. If
     * the user may not add them, or if the queue has another order, this fails. Other differences stay, and are logged.
     */
    declare(name: string, options?: QueueOptions & {lazy?: false}): Promise<Queue>;
    /** Returns the queue at once, and not as a promise. This client declares it at the first use of its name. */
    declare(name: string, options: QueueOptions & {lazy: true}): Queue;
    declare(name: string, options: QueueOptions & {lazy: boolean}): Queue | Promise<Queue>;
    // ReturnType and mocks use the last signature.
    declare(name: string, options?: QueueOptions): Promise<Queue>;
    /** Opens a queue without creating anything. A worker needs the group only if the stream has several. */
    queue(name: string, group?: string): Queue;
    worker(queues: Queue | readonly Queue[], options?: WorkerOptions): Worker;
    /**
     * Closes its workers, waits for the sends in flight, and closes its connections. It resolves at most five seconds
     * after the workers' longest grace period, or after the default one if it has no worker. In a handler, it waits only
     * for the sends, and for the jobs whose handlers are not closing too. Once its workers have closed, the waits for
     * jobs reject with the kind closed. It also waits briefly for the reports of handlers that have outlasted an
     * earlier closing, so call it last before process.exit.
     *
     * Node.js runs an unhandledRejection or uncaughtException hook as part of the handler that has triggered it, so a
     * call in such a hook does not wait for that handler, whose job runs again if the process exits first. To wait for
     * all handlers, wrap the hook in `AsyncResource.bind` from node:async_hooks.
     */
    close(): Promise<void>;
}

/** A job that a {@link TestJobs} holds. */
export interface RecordedJob {
    queue: string;
    job: Job;
    /** The job's fields as text, for a comparison. */
    fields: Record<string, string>;
    dueAt: Date | undefined;
    key: string | undefined;
    /** The rule of a recurring job, without its overlap. */
    rule: string | undefined;
}

/** One call of a handler in {@link TestJobs.runWorker}. */
export interface RecordedAttempt {
    job: Job;
    attempt: number;
    outcome: JobResult['outcome'];
    error: unknown;
    /** How long the job would wait for its next run, without the jitter. A job that has ended has no delay. */
    delay: number | undefined;
    timeLimit: number | undefined;
}

export interface TestJobs extends Jobs {}

/**
 * Stands in for {@link Jobs} in a test, and records jobs instead of sending them. Its workers run only in runWorker.
 * It has no rates, and accepts what only a node refuses, such as a wrong cron rule or a missing queue.
 * Its outboxes insert real rows, and record them at once, even if the transaction then rolls back.
 */
export class TestJobs {
    constructor(options?: Pick<ConnectionOptions, 'middleware' | 'logger'>);
    /** Lists the jobs that have not been run, replaced or canceled, in the order of sending. */
    recorded(queue: string | Queue): RecordedJob[];
    /** Makes one more send reject with a {@link SendError}, by default of the kind unavailable. No outbox fails. */
    failNextSend(kind?: ErrorKind): void;
    /**
     * Removes and runs the jobs that are due now or by that time, including new follow-ups, and returns their number.
     * It rejects with a handler's first error. Recurring jobs never run, and nothing runs in a paused queue.
     * In a tracked queue, the job whose handler has thrown becomes dead.
     */
    drain(queue: string | Queue, handler: Handler | JobRouter, until?: Date): Promise<number>;
    /**
     * Runs the same jobs as drain, but with the handler and the options of the queue's started worker. It retries a
     * failed job at once, and passes a dead one to onDead. It rejects with an error of onDead or onResult.
     */
    runWorker(queue: string | Queue, until?: Date): Promise<RecordedAttempt[]>;
    /** Aborts one more attempt in runWorker as soon as it starts, as its time limit would. */
    timeOutNextAttempt(): void;
    /** Forgets all jobs, their failures, pauses, the IDs of sendOnce, and the planned failures. Queues stay tracked. */
    clear(): void;
}

/**
 * A method that sends resolves once a majority of the nodes has the job. It retries through a failover without adding
 * the job twice, and rejects with a {@link SendError} after the timeout.
 */
export interface Queue {
    readonly name: string;
    readonly group?: string;
    /** Adds a job, and returns its ID. */
    send<F extends object>(fields: FieldsOf<F>): Promise<string>;
    /** Adds jobs in their order, which is much faster than one by one. */
    sendAll<F extends object>(jobs: Iterable<FieldsOf<F>>): Promise<string[]>;
    /**
     * Adds a job, unless any process has recently sent one with this ID. The queue remembers it for its IDMP-DURATION,
     * by default 100 seconds, at a cost of 137 bytes of the nodes' table-bytes.
     */
    sendOnce<F extends object>(deduplicationId: string, fields: FieldsOf<F>): Promise<string>;
    /** Adds a job after a delay, by the cluster's clock. It gets another ID then. */
    sendIn<F extends object>(delay: number, fields: FieldsOf<F>): Promise<string>;
    sendAt<F extends object>(time: Date, fields: FieldsOf<F>): Promise<string>;
    /** Adds a job at a time or after a delay, and replaces the job with this key if that still waits. */
    schedule<F extends object>(key: string, when: Date | number, fields: FieldsOf<F>): Promise<void>;
    /** Makes a job recur until it is canceled. Calling this at every start neither adds nor postpones a run. */
    repeat<F extends object>(key: string, rule: Rule, fields: FieldsOf<F>): Promise<void>;
    /**
     * Cancels the scheduled or recurring job with this key, and tells whether there was one. Null means that no job has
     * the key now, but a reply was lost, so it is unknown whether this call has stopped one. It also cancels the
     * key's tracked jobs that are scheduled, ready or retrying. If no job has this key, and it is a tracked job's ID,
     * it cancels only that job. It rejects if it has canceled nothing, and the key is an ID from send or sendIn.
     */
    cancel(key: string): Promise<boolean | null>;
    /**
     * Lists at most this many scheduled jobs, in the order of their times. One that the cluster can't move has no next
     * run.
     */
    scheduled(most: number): Promise<ScheduledJob[]>;
    /** Counts the jobs by state. It needs the right to read the queue, its scheduled jobs and its dead letters. */
    counts(): Promise<JobCounts>;
    /**
     * Lists the newest 20 failed attempts of the plain or tracked job with this {@link Job.id}, oldest first. They are
     * kept for up to seven days.
     */
    failures(id: string): Promise<FailedAttempt[]>;
    /** Lists the live workers, sorted by name. */
    workers(): Promise<WorkerInfo[]>;
    /** Returns a sender whose jobs are added only if the open transaction of this client or callback commits. */
    outbox(target: PostgresClient | OutboxCallback, options?: OutboxOptions): Outbox;
    /** Adds a tracked job, unless another one holds its key. The queue needs the option `tracked`. */
    submit<F extends object>(fields: FieldsOf<F>, options?: SubmitOptions): Promise<JobHandle>;
    /** Submits jobs in their order, and returns a handle for each. */
    submitAll<F extends object>(jobs: Iterable<Submission<FieldsOf<F>>>): Promise<JobHandle[]>;
    /**
     * Makes a handle without a request. Each of its calls keeps to the job that is then the key's latest. If no job has
     * this key, and it is a tracked job's ID, the calls act on that job.
     */
    job(key: string): JobHandle;
    /** Makes a handle for a {@link JobHandle.id}, without a request. */
    jobById(id: string): JobHandle;
    /**
     * Lists the jobs of a tracked queue, including plain ones, by default those that are unfinished or dead. Use
     * `for await` or `Array.fromAsync`, because the listing itself is not an array. A job that stays in these states is
     * never missed, but may appear twice. `newestFirst` needs a single state, and can miss a job that moves.
     */
    listJobs(
        states?: StoredState | readonly StoredState[],
        options?: {newestFirst?: boolean},
    ): AsyncIterable<JobStatus>;
    /** Retries the jobs in a state, up to the one that is newest now. Of dead jobs, it takes only each key's latest. */
    retryAll(state: RetriableState): Promise<BulkResult>;
    /** Cancels the jobs in a state, or deletes the ended ones, up to the one that is newest now. */
    cancelAll(state: StoredState): Promise<BulkResult>;
    /** Stops the deliveries to all workers. Running jobs continue, and new ones are accepted. */
    pause(): Promise<void>;
    resume(): Promise<void>;
    isPaused(): Promise<boolean>;
}

export interface SubmitOptions {
    /** Up to 1,024 bytes. By default, it is random. */
    key?: string | undefined;
    /**
     * For how long a job holds its key, by default until it has ended. Use `started` if a change during a run needs
     * another run, which may then overlap it. Use one mode per key. Without this option, a job's own handler may submit
     * its key with `delay` or `at`, which adds the key's next job.
     */
    until?: 'ended' | 'started' | undefined;
    /**
     * Gives the key's scheduled or ready job these fields and this time, and moves it to the back of the queue. It
     * also replaces a retrying job, whose attempts start again.
     */
    replace?: boolean | undefined;
    delay?: number | undefined;
    at?: Date | undefined;
}

export interface Submission<F = Fields> extends SubmitOptions {
    fields: F;
}

/** An unknown job has never existed, or is no longer kept. It may or may not have run. */
export type JobState = 'scheduled' | 'ready' | 'running' | 'retrying' | 'dead' | 'done' | 'canceled' | 'unknown';
export type StoredState = Exclude<JobState, 'unknown'>;
export type RetriableState = 'scheduled' | 'retrying' | 'dead';

/** Names one job, or a key's latest job. */
export interface JobHandle {
    /** It throws for a handle from {@link Queue.job}, whose status has the ID. */
    readonly id: string;
    /** Only a plain job from a listing can lack one. */
    readonly key: string | undefined;
    /** False for a duplicate or a replacement. It throws unless a submission has returned this handle. */
    readonly added: boolean;
    /** The key of a recurring job has the status of its rule, which needs the right to read the scheduled jobs. */
    status(): Promise<JobStatus>;
    /** Like {@link Queue.failures}. */
    failures(): Promise<FailedAttempt[]>;
    /**
     * Resolves once the job is done, and outlasts outages. It rejects with {@link JobNotDone}, {@link WaitTimeout} or
     * the signal's reason. Neither the timeout nor the signal cancels the job.
     */
    wait(timeout?: number, options?: {signal?: AbortSignal | undefined}): Promise<JobStatus>;
    /**
     * Cancels the job if it is in one of these states, by default scheduled, ready or retrying. With the state of an
     * ended job, it deletes that. Null means that a reply was lost, so it is unknown whether this call has made the
     * change. It rejects with {@link JobRefused}, as for a running job unless that state is named. A handle from
     * {@link Queue.job} also cancels the key's earlier unfinished jobs in these states.
     */
    cancel(states?: StoredState | readonly StoredState[]): Promise<boolean | null>;
    /**
     * Makes a scheduled or retrying job due, or requeues a dead one. It answers like {@link cancel}. It adds a run
     * of a recurring job now, and returns false if the rule's overlap skips that.
     */
    retry(states?: RetriableState | readonly RetriableState[]): Promise<boolean | null>;
}

/** A job as it was at one moment. As JSON, it has neither the fields nor the result. */
export interface JobStatus {
    /** A plain job has the ID of its message. */
    readonly id: string | undefined;
    readonly key: string | undefined;
    readonly state: JobState;
    /** The name of its {@link JobType}. Like the fields, it throws in the status of a {@link WaitTimeout}. */
    readonly type: string | undefined;
    /** How many attempts have started, or 0 if that is unknown. */
    readonly attempts: number;
    /** The limit of an unfinished job: the queue's, or a lower one that its last failure has reported. */
    readonly maxAttempts?: number | undefined;
    /** What the running attempt has set, or its text if that is not JSON. */
    readonly progress: unknown;
    /** The progress that any attempt has stored last. A done or canceled job has none. */
    readonly lastProgress?: unknown;
    /** The worker and the start of the latest attempt. The start is missing if that has spanned a failover. */
    readonly worker?: string | undefined;
    readonly startedAt?: Date | undefined;
    /** Why a dead or retrying job has failed, if that is known. */
    readonly error: string | undefined;
    readonly submittedAt: Date | undefined;
    readonly nextRun: Date | undefined;
    readonly endedAt: Date | undefined;
    readonly handle: JobHandle;
    /** It throws if the job is unknown, or its fields were dropped. */
    readonly fields: Record<string, Uint8Array>;
    /** The same fields, for `text`, `json` and {@link JobType.payload}. */
    readonly job: Job;
    /** It throws unless the job is done, and its handler has set a result that was not dropped. */
    result<T = unknown>(): T;
    /** Returns the result without parsing it, as for text that a handler in Java has set. */
    resultText(): string;
}

/** A job that has left the state by itself is not counted, unless it runs. */
export interface BulkResult {
    changed: number;
    /** The jobs for which a handle would throw {@link JobRefused}. */
    refused: number;
    /** The dead jobs that were not requeued, because they are not their key's latest. */
    superseded: number;
    /** The jobs whose reply was lost. */
    uncertain: number;
}

/**
 * Runs `SELECT quorumlog_send($1)` with its argument in the application's transaction, and returns the query's result.
 * Each send calls it twice.
 */
export type OutboxCallback = (job: string) => PromiseLike<unknown>;

export interface OutboxOptions {
    /** The exact name of the table's schema. By default, the search path decides. A callback names it in its query. */
    schema?: string;
}

/** A client of node-postgres, as from `pool.connect()`. A pool is not one. */
export interface PostgresClient {
    query(text: string, values: unknown[]): Promise<unknown>;
    escapeLiteral(text: string): string;
    /** Without it, as before version 8.21, a second query checks that a transaction is open. */
    getTransactionStatus?(): string | null;
}

/**
 * Each call only inserts a row, and a relay adds the job after the commit. Fields are those of a {@link Queue}, but
 * must be UTF-8 without NUL. A delay counts from the call, by the database's clock.
 */
export interface Outbox {
    send<F extends object>(fields: FieldsOf<F>): Promise<void>;
    sendIn<F extends object>(delay: number, fields: FieldsOf<F>): Promise<void>;
    sendAt<F extends object>(time: Date, fields: FieldsOf<F>): Promise<void>;
    /** Adds a job at a time or after a delay, and replaces the job with this key if that still waits. */
    schedule<F extends object>(key: string, when: Date | number, fields: FieldsOf<F>): Promise<void>;
    /**
     * Adds a tracked job like {@link Queue.submit}, unless another one holds its key when the relay gets to this row.
     */
    submit<F extends object>(fields: FieldsOf<F>, options: SubmitOptions & {key: string}): Promise<void>;
    /** Cancels like {@link Queue.cancel}, but only once the relay gets to this row. */
    cancel(key: string): Promise<void>;
}

/** Resolving finishes the job, and rejecting fails it; see {@link Retry}, {@link Postpone} and {@link Reject}. */
export type Handler = (job: Job) => unknown;

/**
 * Runs jobs, and renews them meanwhile. It outlasts any outage, and no job ends it. A wrong password, a missing right
 * or a deleted queue does. While a handler blocks the event loop, nothing is renewed, so after the queue's timeout
 * other workers get its jobs.
 */
export interface Worker {
    /**
     * It waits during an outage or while follow-ups must wait, and is unhealthy if a handler ignores its time limit.
     */
    readonly state: 'running' | 'waiting' | 'unhealthy' | 'failed' | 'stopped';
    /** Why it has failed or waits. */
    readonly problem: string | undefined;
    /** Starts it in the background. It rejects if the cluster answers, and a queue is not usable. */
    start(handler: Handler | JobRouter): Promise<Worker>;
    /** Runs it until SIGTERM, SIGINT or close, and rejects if it fails. */
    run(handler: Handler | JobRouter): Promise<void>;
    /**
     * Takes no further jobs, and waits for the running ones. After the grace period, it aborts them, and gives back
     * those that stop. It resolves at most five seconds later, even in an outage. In a handler, or in a hook of the
     * process that a handler has triggered, it waits only for the jobs whose handlers are not closing too.
     * A handler that does not stop keeps its job while the process lives, and its result is still reported.
     */
    close(): Promise<void>;
}

/** One run of a job. */
export interface Job {
    readonly queue: string;
    /** A tracked job has the ID of its handle in every run, and a plain job that of its message. */
    readonly id: string;
    readonly fields: Record<string, Uint8Array>;
    /** The name of its {@link JobType}, if it has one. */
    readonly type?: string | undefined;
    /** The key and the time with which it was scheduled or submitted. */
    readonly key: string | undefined;
    readonly dueAt: Date | undefined;
    /**
     * Aborts when the handler should stop. A handler that notices this has not finished its job, even if it returns.
     * Having taken the signal counts as noticing, except at the time limit.
     */
    readonly signal: AbortSignal;
    /** Why the handler should stop, if it should. Seeing a reason counts as noticing. */
    readonly cancelReason: CancelReason | undefined;
    /** The follow-up jobs so far, for a test. */
    readonly followUps: Job[];
    /** Returns a field as UTF-8, and throws if it is missing. */
    text(field: string): string;
    /** Returns the payload of {@link asJson}. */
    json<T = unknown>(): T;
    /**
     * Asks the cluster for the number of this attempt, which counts from 1. It is 0 if the job is no longer pending.
     */
    attempt(): Promise<number>;
    /** Asks the cluster whether a failure now would be final, by the retry policy or by the queue's attempts. */
    isLastAttempt(): Promise<boolean>;
    /** Only a job in {@link WorkerOptions.onDead} has it. */
    readonly death?: Death | undefined;
    /**
     * Adds a job to a queue if the handler resolves. That is atomic with finishing this job, so it happens once. It
     * throws beyond 19,999 follow-ups or 10 MiB.
     */
    followUp<F extends object>(queue: string, fields: FieldsOf<F>, options?: {delay?: number}): void;
    /**
     * Stores a value as JSON if the handler resolves, whose return value is never stored. A result above 64 KiB is
     * dropped with a warning. It throws for a value that JSON would lose, such as a Map. A plain job stores nothing.
     */
    setResult(value: unknown): void;
    /** Shows up to 256 bytes of JSON in a tracked job's status. The latest value is sent at most once per second. */
    setProgress(value: unknown): void;
    /**
     * Asks the cluster for the progress that any attempt of this tracked job has stored last, as a checkpoint. After a
     * crash, it can be stale, so the handler must tolerate repeated work. In a job from
     * `Job.of`, it returns what was set last.
     */
    lastProgress<T = unknown>(): Promise<T | undefined>;
    /** The result and the progress that were set last, for a test. */
    readonly result: unknown;
    readonly progress: unknown;
}

export interface Death {
    readonly queue: string;
    /** The ID of the job's message in that queue. */
    readonly id: string;
    /** It is 0 if that is unknown. */
    readonly attempts: number;
    /** The last attempt's error. It is missing after a crash. */
    readonly reason: string | undefined;
}

export interface DeadJob extends Job {
    readonly death: Death;
}

export const Job: {
    /** Returns a job with which a test can call a handler without a cluster. */
    of<F extends object>(fields: FieldsOf<F>, attempt?: number, options?: {isLastAttempt?: boolean}): Job;
    /** Returns a job with which a test can call onDead. */
    dead<F extends object>(fields: FieldsOf<F>, death?: Partial<Death>): DeadJob;
};

/**
 * The worker is `closing`, the `time-limit` is over, the job is `lost` because it was canceled or taken over, or it has
 * `expired` because the worker could not renew it.
 */
export type CancelReason = 'closing' | 'time-limit' | 'lost' | 'expired';

export interface JobResult {
    job: Job;
    /**
     * A run is lost if its report has certainly had no effect, as for a job that was canceled or taken over. It is
     * unknown if the handler has done its work, but the cluster has not confirmed that, so the job may run again.
     */
    outcome: 'done' | 'failed' | 'postponed' | 'rejected' | 'lost' | 'unknown';
    duration: number;
    error?: unknown;
}

/** Fails this attempt, and retries after a delay of at most 366 days. A negative one means now. */
export class Retry extends Error {
    constructor(delay: number, reason?: string);
    readonly delay: number;
}

/** Runs the job again after such a delay without using an attempt, as after an HTTP 429. */
export class Postpone extends Error {
    constructor(delay: number);
    readonly delay: number;
}

/** Makes the job a dead letter at once. The message is the reason. */
export class Reject extends Error {}

/**
 * Why a call has failed. Later versions may add kinds.
 *
 * - `unavailable`: No leader has answered, or the leader can't serve the call now. This is retried until the timeout.
 * - `full`: The cluster lacks memory or disk space. This is retried like an outage.
 * - `unauthenticated`: The password is missing or wrong, or a certificate is not trusted.
 * - `forbidden`: The user lacks a right.
 * - `missing`: The queue, its consumer group or its stream for scheduled jobs does not exist, or the call needs a
 *   tracked queue.
 * - `closed`: The client is closed.
 * - `other`: The message names the cause.
 */
export type ErrorKind = 'unavailable' | 'full' | 'unauthenticated' | 'forbidden' | 'missing' | 'closed' | 'other';

/** The cluster has refused a call, or has not confirmed it in time. */
export class JobsError extends Error {
    /** Tells an outage from a wrong password, a missing queue or a full cluster. */
    readonly kind: ErrorKind;
}

/** A wait has found the job dead, canceled or unknown, or a result was read before the job was done. */
export class JobNotDone extends JobsError {
    constructor(status: JobStatus);
    readonly status: JobStatus;
}

export class WaitTimeout extends JobsError {
    constructor(handle: JobHandle, status?: JobStatus);
    /** What the last poll has found, unless none was answered. The kind is then unavailable. */
    readonly status: JobStatus | undefined;
}

/**
 * - `running`: A worker has the job.
 * - `taken`: An unfinished job has the dead job's key.
 * - `ordered`: The job runs under orderBy or strict order, so the next one would overlap it.
 * - `shared`: Other consumer groups would lose the job, or receive it again.
 * - `recurring`, `untracked`: The job is one of repeat or schedule, and needs {@link Queue.cancel}.
 */
export type RefusalReason = 'running' | 'taken' | 'ordered' | 'shared' | 'recurring' | 'untracked';

/** The cluster has refused to cancel or retry a job. */
export class JobRefused extends JobsError {
    constructor(action: string, reason: RefusalReason);
    readonly reason: RefusalReason;
}

export class SendError extends JobsError {
    /** The IDs of the first jobs of sendAll or submitAll, which were added before the failure. */
    readonly added: string[];
    /** How many jobs after those may have been added. If it is 0, sending the rest again causes no duplicate. */
    readonly uncertain: number;
}

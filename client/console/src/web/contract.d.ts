// What the page and its server say to each other, for the type checker; nothing of it reaches a browser.

interface AnsweringMember {
    id: number;
    address: string;
    /** It replicates the log, but does not vote yet. */
    learner?: true;
    answers: true;
    role: 'leader' | 'follower' | 'candidate' | 'pre-candidate';
    term: number;
    votedFor: number;
    leader: number;
    last: number;
    durable: number;
    commit: number;
    lastClient: number;
    /** The log's history starts at this index. */
    first: number;
    /** Plain entries below this index are trimmed. */
    firstPlain: number;
    uptimeMs: number;
    liveBytes: number;
    reclaimableBytes: number;
    /** The command without which the reclaimable bytes stay. */
    reclaimWith?: string;
    blank: boolean;
}

interface SilentMember {
    /** Null while no member has answered yet: then only the addresses are known. */
    id: number | null;
    address: string;
    learner?: true;
    answers: false;
    problem: string;
    silentMs: number;
}

type Member = AnsweringMember | SilentMember;

interface ClusterEvent {
    /** Whether nodes can be killed, paused, resumed and restarted from here. */
    demo: boolean;
    /** The user has the role streams. */
    restricted?: true;
    members: Member[];
}

interface Second {
    at: number;
    appends: number;
    p50: number | null;
    p99: number | null;
}

/** Median and 99th percentile in ms; null where nothing was measured. */
type Percentiles = [number | null, number | null];

interface FiguresEvent {
    seconds: Second[];
    members: Record<string, {flush?: Percentiles; acknowledge?: Percentiles}>;
}

interface Bytes {
    /** The whole length. */
    bytes: number;
    /** Base64 of the first bytes: 4 KiB of an entry, and 64 KiB of a message. A stream's name is always whole. */
    payload: string;
}

interface Entry extends Bytes {
    index: number;
    term: number;
    at: number;
}

type QueueName = Pick<Group, 'stream' | 'name'>;

/** Where a queue keeps its done and canceled jobs, and for how long at most. */
interface Tracking {
    outcomes: Bytes;
    keepMs: number;
}

interface Stream {
    outcomesOf?: QueueName;
    name: Bytes;
    length: number;
    groups: number;
    /** The largest of its groups. */
    lag: number;
    pending: number;
    /** Of the oldest unread or pending message; 0 if there is none, or its time is unknown. */
    ageMs: number;
}

/** A pending message. */
interface Delivery {
    id: string;
    consumer: Bytes;
    /** Negative if it was released. */
    idleMs: number;
    deliveries: number;
    state: 'in-flight' | 'ready' | 'waiting-for-key' | 'delayed' | 'retrying' | 'exhausted';
    /** 0 if there is none, or it is unknown. */
    nextAttemptMs: number;
}

/** Numbers that are unknown are 0. It has no fields if its message was deleted. */
interface Job extends Message {
    state: 'scheduled' | 'ready' | 'running' | 'retrying' | 'dead' | 'done' | 'canceled' | 'ended';
    /** The stream that holds it, to which the rights apply. */
    stream: Bytes;
    rights: Right[];
    type?: Bytes;
    worker?: Bytes;
    error?: Bytes;
    rule: string | null;
    attempts: number;
    /** The limit that its last failure has reported, or 0. */
    maxAttempts: number;
    addedMs: number;
    failedMs: number;
    dueMs: number;
    runningMs: number;
    isRunningTimeExact: boolean;
    hasTimedOut: boolean;
    /** Whether it is running with a worker that is not live. */
    hasDeadWorker: boolean;
    /** The ID that a dead letter had in the queue. */
    originalId?: string;
    /** A plain job lacks it. */
    tracked?: {serial: string; key: Bytes; progress?: Bytes; result?: Bytes; endedMs: number; droppedResultBytes: number; droppedFieldBytes: number};
    /** The deliveries are text, because they can exceed a safe integer. */
    pending?: {state: Delivery['state']; idleMs: number; deliveries: string};
}

interface FailedAttempt {
    attempt: number;
    /** The limit that its worker has reported, or 0. */
    maxAttempts: number;
    worker: Bytes;
    endedMs: number;
    durationMs?: number;
    hasTimedOut: boolean;
    error?: Bytes;
    stack?: Bytes;
}

/** A job's failed attempts, oldest first. */
type JobHistory = {attempts: FailedAttempt[]} | Problem;

/** What a request for jobs has reported so far. */
interface Listing {
    jobs: Job[];
    /** Whether the text is a tracked job's key or ID, so that nothing was scanned. */
    isLookup?: boolean;
    /** By state. Without a search text, counting ends after the page. */
    counts: Record<string, number>;
    examined: number;
    uncovered: string;
    /** Says whether ended jobs are kept. */
    retention: string;
    /** The search text without JSON's spaces, if it has any. */
    compactText?: string;
    isDone?: boolean;
    problem?: string;
}

interface BulkProgress {
    text?: string;
    /** Names the counted jobs; null if there are none. */
    selection?: string | null;
    uncovered?: string;
    isDone?: boolean;
    isComplete?: boolean;
    problem?: string;
}

interface Group {
    stream: Bytes;
    name: Bytes;
    consumers: number;
    /** Whether none of its workers is live. Dead ones are noticed only while jobs wait. */
    lacksWorker: boolean;
    pending: number;
    lag: number;
    ageMs: number;
    /** Null if the user may not read them. */
    deadLetters: number | null;
    mayHaveMoreDeadLetters: boolean;
    ready: number;
    inFlight: number;
    retrying: number;
    /** The scheduled messages that will move to its stream. */
    delayed: number;
    /** The pending messages that get no further attempt. */
    exhausted: number;
    /** 0 unless it is paused. */
    pausedSinceMs: number;
    lastDeliveredId: string;
    troubles: ('paused' | 'stuck' | 'behind' | 'retrying' | 'dead-letters')[];
    oldest?: Delivery;
    /** The pending messages that wait for an earlier one with their key. */
    waiting: number;
    /** The pending messages that no worker has received, which also count as lag. */
    undelivered: number;
    isAtMaxPending: boolean;
    isBacklogFull: boolean;
    /** 0 unless it is at its rate limit. */
    rateLimitedUntilMs: number;
    keys: WaitingKey[];
    /** Whether handlers of dead jobs read in it. */
    isOnDead: boolean;
    /** That group of this queue. Only /queues and /group have it. */
    onDead?: Group;
    policy: {redeliverMs: number; backoffMs: number; maxDeliveries: number; deadLetters?: Bytes; maxPending: number; orderBy?: Bytes; isOrdered: boolean; rate?: string};
}

/** An ORDERBY key, and the message that its others wait for. */
interface WaitingKey {
    key?: Bytes;
    /** The ORDERBY field, if the messages lack it. */
    missingField?: Bytes;
    waiting: number;
    id: string;
    consumer: Bytes;
    deliveries: number;
}

type Right = 'read' | 'add' | 'consume' | 'trim' | 'manage';

interface QueuePage {
    total: number;
    isComplete: boolean;
    staleMs: number;
    queues: Group[];
}

interface StoredMachine {
    name: string;
    version: number;
    log: number;
    /** Newest first. */
    snapshots: {time: string; bytes: number}[];
    protected: boolean;
}

/** An election of an application, not one of the cluster's leader. */
interface StoredElection {
    name: string;
    state: 'free' | 'renewing' | 'silent' | 'evicted' | 'unknown';
    holder: string | null;
    token: string;
    leaseMs: number;
    sinceRenewalMs: number;
    protected: boolean;
}

interface MachinePage {
    machines: StoredMachine[];
    elections: StoredElection[];
}

/** Counters at a time. Two readings can be subtracted if they have the same `since`. */
interface Activity {
    at: number;
    since: number;
    added: number;
    finished: number;
    failed: number;
}

interface GroupDetails extends Group {
    tracking?: Tracking;
    rights: Right[];
    activity: Activity;
    /** One per reason, newest first. */
    failures: {count: number; id: string; atMs: number; attempt: number; reason: Bytes}[];
    hasMoreFailures: boolean;
    /** How many dead letters it keeps, if that is limited. */
    keepDead?: number;
    history: {at: number; lag: number; pending: number}[];
    /** The live ones come first. */
    members: {name: Bytes; pending: number; idleMs: number; isLive: boolean}[];
}

interface GroupPage {
    tracking?: Tracking;
    outcomesOf?: QueueName;
    rights: Right[];
    total: number;
    groups: Group[];
    length: number;
    /** Whether it is protected, as the streams of state machines and elections are. */
    isReadOnly?: boolean;
    maxAgeMs?: number;
    expiresInMs?: number;
    idmp?: {seconds: number; size: number};
    trimAcked?: number;
    keepLast?: number;
    schedule?: {field: Bytes; target: Bytes; keyField?: Bytes; rightsOnTarget: Right[]; nextMs: number; overdueMs: number; errors: number};
}

interface StreamPage {
    /** Of the streams that match the filter. */
    total: number;
    isComplete: boolean;
    staleMs: number;
    streams: Stream[];
    totalInTrouble: number;
    inTrouble: Group[];
    /** The streams whose scheduled messages are late. */
    overdue: {name: Bytes; overdueMs: number}[];
}

interface Message {
    /** Only a dead letter has it. The rights are those on its stream. */
    origin?: {stream: Bytes; group: Bytes; reason?: Bytes; rights: Right[]};
    id: string;
    /** Names and values in turn. */
    fields: Bytes[];
    /** How many fields are left out. */
    moreFields: number;
}

interface ScheduledMessage extends Message {
    /** Null if it cannot move. */
    dueMs?: number | null;
    key?: Bytes;
    /** The runs that were skipped since the last one that was added. */
    skipped?: number;
    /** Null unless it recurs. */
    rule?: string | null;
}

interface MessagePage {
    /** Whether they are scheduled messages in the order of moving. */
    isByTime?: boolean;
    messages: Message[];
    /** The search text without JSON's spaces, if it has any. */
    compactText?: string;
    /** The ID at which the next page starts. */
    next: string | null;
}

/** The stream or group does not exist. */
interface Gone {
    isGone: true;
}

/** Why the cluster can't answer now. */
interface Problem {
    problem: string;
}

/** Indexes, the last one included. */
interface Stretch {
    first: number;
    last: number;
}

interface LogWindow {
    /** Oldest first. */
    entries: Entry[];
    /** What was wanted, too, and is trimmed; oldest first. */
    trimmed?: Stretch[];
}

/** The newest entries. */
interface EntriesEvent extends LogWindow {
    /** How many came in the last second beyond those. */
    more: number;
}

interface NodeEvent {
    node: number;
    /** From 1, since the node's start. */
    number: number;
    micros: number;
    /** As the command EVENTS says it. */
    text: string;
}

interface HistoryEvent {
    events: NodeEvent[];
}

interface HelloEvent {
    token: string;
    version: string;
}

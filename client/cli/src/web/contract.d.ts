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
    /** Entries below this index are trimmed; 0 from nodes that can't trim. */
    first: number;
    uptimeMs: number;
    liveBytes: number;
    reclaimableBytes: number;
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
    /** Whether they could be, had the page been opened with its key. */
    needsKey?: true;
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
    /** Base64 of the first bytes: 4 KiB of an entry, and 512 of a field. A stream's name is always whole. */
    payload: string;
}

interface Entry extends Bytes {
    index: number;
    term: number;
    at: number;
}

interface Stream {
    name: Bytes;
    length: number;
    lastId: string;
    /** The largest lag of its groups, if it has any. */
    lag?: number;
}

interface Group {
    name: Bytes;
    consumers: number;
    pending: number;
    lag: number;
    /** The pending message with the lowest ID. */
    oldest?: {id: string; consumer: Bytes; idleMs: number; deliveries: number};
}

interface GroupPage {
    /** The number of the stream's groups. */
    total: number;
    /** Those with the largest backlog, in the order of their names. */
    groups: Group[];
}

interface StreamPage {
    /** The number of all streams, whatever the filter. */
    total: number;
    /** The cursor of the next page; null on the last one. */
    next: string | null;
    streams: Stream[];
}

interface Message {
    id: string;
    /** Names and values in turn. */
    fields: Bytes[];
    /** How many fields are left out. */
    moreFields: number;
}

interface MessagePage {
    /** Newest first. */
    messages: Message[];
    hasOlder: boolean;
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

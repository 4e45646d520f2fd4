package io.quorumlog.net.io;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.request.ReplyOutput;
import java.util.concurrent.TimeUnit;

/** All network limits and timeouts, each with its rationale. The static initializer checks their relationships. */
public final class NetLimits {
    /** The listen backlog. It is large because all clients may connect at once after a start. */
    public static final int ACCEPT_BACKLOG = 4096;

    /** Clients accepted per loop iteration, so that a connection flood does not delay established connections. */
    public static final int ACCEPTS_PER_ITERATION = 64;

    /**
     * How long a client has to send its first bytes, and to authenticate, while new clients are waiting for capacity.
     * This is shorter than the Java client's call timeout.
     */
    public static final long NEW_CLIENT_GRACE_NS = TimeUnit.SECONDS.toNanos(3);

    /** The pause after a failed accept (out of file descriptors), which keeps the loop from spinning. */
    static final long ACCEPT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Idle time after which the kernel sends TCP keepalive probes. */
    static final int KEEP_ALIVE_IDLE_SECONDS = 60;
    /** Interval between keepalive probes. */
    static final int KEEP_ALIVE_INTERVAL_SECONDS = 15;
    /** Number of unanswered probes after which the connection is considered broken. */
    static final int KEEP_ALIVE_PROBES = 6;

    /** Interval between scans of the kernel's socket table for dead clients. A scan takes a millisecond or more. */
    public static final long DEAD_CLIENT_SCAN_NS = TimeUnit.SECONDS.toNanos(20);
    /** A client is considered silent after this many consecutive retransmissions, which take a second or two. */
    public static final int DEAD_CLIENT_RETRANSMISSIONS = 3;
    /** A client is considered dead after it has been silent in every scan for this long. */
    public static final long DEAD_CLIENT_SILENCE_NS = TimeUnit.SECONDS.toNanos(80);

    /** A dead client must be detected within this time. */
    private static final int DEAD_CLIENT_DETECTION_SECONDS = 180;

    /**
     * Size of the shared input buffer, which holds one read plus the client's previously unconsumed bytes. The longest
     * inline command fits, including its line terminator. Larger requests are read into a dedicated buffer.
     */
    public static final int SHARED_INPUT_BYTES = 68 * 1024;

    /**
     * Bytes read from a client even if input memory is exhausted and the client holds none of it. Small requests are
     * thus served regardless of other clients, and each client can leave only a few bytes unconsumed.
     */
    public static final int LEAST_READ_BYTES = 1024;

    /** A request up to this size is served as long as any memory for small requests is left. */
    public static final int LITTLE_INPUT_BYTES = 4 * 1024;

    /**
     * Maximum bytes buffered after a blocking READ. They are read to detect the end of the stream, which ends the READ.
     * If the client has sent more, or memory is scarce, the end is detected only after the READ is answered.
     */
    public static final int LOOK_AHEAD_BYTES = 1024 * 1024;

    /** Maximum bytes read from one client per iteration, before the other clients are served. */
    public static final int CLIENT_READ_BYTES_PER_ITERATION = 256 * 1024;

    /**
     * Time per iteration for reading from clients; the remaining clients wait for the next iteration. An iteration must
     * stay short compared with the heartbeat interval, however slow the CPU is.
     */
    public static final long READY_NS_PER_ITERATION = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * Time per iteration for connections that can make progress without new input. These are mostly clients that read
     * old entries: they always have more work, and every append waits for three such iterations.
     */
    public static final long RESUMED_NS_PER_ITERATION = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Bytes read from all clients per iteration. Processing them takes a few milliseconds, during which heartbeats and
     * short requests wait.
     */
    public static final int READ_BYTES_PER_ITERATION = 4 * 1024 * 1024;

    /**
     * Minimum read budget per client and iteration, however many clients are ready. With less, socket overhead would
     * dominate the iteration.
     */
    public static final int LEAST_CLIENT_READ_BYTES_PER_ITERATION = 16 * 1024;

    /**
     * Bytes read from one peer per iteration. A leader's batch may take several iterations, because heartbeats must not
     * wait for all of it.
     */
    public static final int PEER_READ_BYTES_PER_ITERATION = 1024 * 1024;

    /** Bytes written to one socket per iteration. */
    static final int WRITE_BYTES_PER_ITERATION = 1024 * 1024;

    /** Maximum number of buffers in one gathering write. */
    public static final int BUFFERS_PER_WRITE = 16;

    /**
     * Size of a client's first output buffer, unless memory is scarce. An iteration's replies usually fit, and a
     * stalled client holds little memory.
     */
    public static final int FIRST_OUTPUT_CHUNK_BYTES = 4 * 1024;
    /** Maximum size of one client output buffer. */
    public static final int LARGEST_OUTPUT_CHUNK_BYTES = 64 * 1024;

    /**
     * Entries are added to a client's output while fewer bytes than this are queued. That is enough to keep a socket
     * busy for one iteration.
     */
    public static final int ENTRY_OUTPUT_BYTES = 64 * 1024;

    /**
     * Queued reply bytes above which a client's requests are no longer read. A million small replies fit, so a client
     * may pipeline a million requests before it reads the first reply.
     */
    public static final int CLIENT_OUTPUT_BYTES = 16 * 1024 * 1024;

    /** Requests that are buffered for a client that writes its whole pipeline before it reads, memory permitting. */
    public static final int PIPELINE_BYTES = 128 * 1024 * 1024;

    /** How long a client must have read nothing before its requests are buffered, and the pause while there is no room. */
    public static final long PIPELINE_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * Limit on the queued reply bytes of all clients, memory permitting. Above it, each client may queue only
     * {@link #LEAST_OUTPUT_BYTES}.
     */
    static final long ALL_OUTPUT_BYTES = 32L * 1024 * 1024;

    /**
     * Reply bytes that a client may queue regardless of other clients, so that it is served as fast as it reads. One
     * short reply may exceed this. No memory is reserved for it, because the connection itself costs as much.
     */
    public static final int LEAST_OUTPUT_BYTES = 4 * 1024;

    /**
     * Limit on the unparsed bytes of all requests that are too large for the shared buffer. It is raised if two
     * maximum-size requests need more.
     */
    static final long ALL_LARGE_INPUT_BYTES = 16L * 1024 * 1024;

    /** Bytes of free buffers that a pool caches. Any excess is freed. */
    public static final long CACHED_BYTES = 4L * 1024 * 1024;

    /** Interval between checks of the clients that hold input memory for which others are waiting. */
    public static final long STALL_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A client is closed after this many consecutive checks in which an incomplete request grew by less than
     * {@link #LEAST_BYTES_PER_CHECK}. Otherwise a few clients could lock out the rest, by starting sizable requests and
     * never finishing them, or by trickling bytes. The checks together take longer than the retransmissions on a lossy
     * link.
     */
    public static final int MAX_SLOW_CHECKS = 5;
    /** At this rate, the largest request takes a minute. */
    public static final int LEAST_BYTES_PER_CHECK = 16 * 1024;

    /**
     * How long a client may leave a request incomplete or replies unread, with no bytes transferred, before it is
     * closed. While others wait for input memory, this applies to a client that holds little of it or from which no
     * input is expected next; {@link #MAX_SLOW_CHECKS} applies to the rest. It also applies to a client whose unread
     * reply blocks the deletion of trimmed files.
     */
    public static final long STALLED_INPUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** How long to wait for the client to close after the last reply, so that a TCP reset does not discard it. */
    public static final long LINGER_NS = TimeUnit.SECONDS.toNanos(2);

    /** Limit on the bytes queued for a peer, plus one maximum-size frame. The replication window is smaller. */
    public static final int PEER_OUTPUT_BYTES = 4 * 1024 * 1024;

    /** Extra space for reading beyond an incomplete maximum-size frame. */
    public static final int PEER_READ_AHEAD_BYTES = 256 * 1024;

    /** Maximum number of connections on the peer port that have not identified themselves, descriptors permitting. */
    public static final int MAX_UNIDENTIFIED_PEERS = 64;
    /** Maximum number of peer connections: the other members of the largest cluster, and two that are leaving. */
    static final int MAX_PEERS = MembersEntry.MAX_MEMBERS + 1;

    /** Maximum size of a peer connection's first frame: a handshake, with room for future versions. */
    public static final int MAX_HANDSHAKE_BYTES = Handshake.MAX_LENGTH;
    /** Timeout for connecting to a peer, and separately for the peer handshake. */
    public static final long HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Timeout for the TLS handshake that precedes the peer handshake. A process's first TLS handshake is slow. */
    public static final long PEER_TLS_HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(3);

    /**
     * Timeout for a client's TLS handshake. After a failover, thousands of clients may connect at once and queue up,
     * and none of them should have to start over because of that.
     */
    static final long CLIENT_TLS_HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * How long a connection attempt waits for DNS before it uses the peer's last known addresses. A peer must be
     * reconnected within two seconds; this timeout and the longest backoff together use half of that.
     */
    public static final long NAME_LOOKUP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Minimum interval between connection attempts to a peer, which allows at most ten per second. */
    public static final long SHORTEST_REDIAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long the member with the higher ID leaves it to the other one to connect, where both may. */
    public static final long SECOND_DIALER_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    /** Pause between the attempts of the member with the higher ID while it knows of no membership change. */
    public static final long PROBE_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    /** Initial backoff after a failed attempt. It doubles with each further failure. */
    public static final long FIRST_REDIAL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Maximum backoff, kept short so that a peer is reconnected soon after it returns. */
    public static final long LONGEST_REDIAL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long after the loss of a connection the attempts follow each other quickly, because requests still wait for it. */
    public static final long QUICK_REDIAL_WINDOW_NS = TimeUnit.SECONDS.toNanos(5);
    /** Meanwhile, the time between attempts, unless connecting took over half of that. TCP repeats a lost SYN only after a second. */
    public static final long QUICK_REDIAL_NS = TimeUnit.MILLISECONDS.toNanos(150);
    /** The backoff is reset after a connection that lasted this long. */
    public static final long PROVEN_LINK_NS = TimeUnit.SECONDS.toNanos(2);

    static {
        check(
                KEEP_ALIVE_IDLE_SECONDS + KEEP_ALIVE_INTERVAL_SECONDS * KEEP_ALIVE_PROBES
                        < DEAD_CLIENT_DETECTION_SECONDS,
                "a vanished client is found too late");
        check(
                DEAD_CLIENT_SILENCE_NS + 3 * DEAD_CLIENT_SCAN_NS
                        < TimeUnit.SECONDS.toNanos(DEAD_CLIENT_DETECTION_SECONDS),
                "a vanished client that was sent to is found too late");
        check(ReplyOutput.MAX_CLAIM_BYTES <= LARGEST_OUTPUT_CHUNK_BYTES, "a claim does not fit a chunk");
        check(
                Handshake.MAX_LENGTH <= Math.min(MAX_HANDSHAKE_BYTES, FIRST_OUTPUT_CHUNK_BYTES),
                "the longest handshake is refused");
        check(ALL_OUTPUT_BYTES >= 2L * CLIENT_OUTPUT_BYTES, "one client exhausts what all have");
    }

    private NetLimits() {}

    private static void check(final boolean holds, final String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }
}

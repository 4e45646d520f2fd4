package io.quorumlog.net.io;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.command.ReplyOutput;
import java.util.concurrent.TimeUnit;

/** Every bound of the sockets, with its reason. The static initialiser checks how they relate. */
public final class NetLimits {
    /** Connections that the kernel may hold before they are accepted. After a start all clients may connect at once. */
    public static final int ACCEPT_BACKLOG = 4096;

    /** Clients accepted in one turn, so that a flood of them does not hold up those that are there. */
    public static final int ACCEPTS_PER_TURN = 64;

    /**
     * How long a client has for its first bytes, and for its login, while new ones wait for room. It is less than a call of
     * the Java client waits.
     */
    public static final long NEWCOMER_NS = TimeUnit.SECONDS.toNanos(3);

    /** How long nothing is accepted after accepting failed (no descriptors left): long enough not to be spinning. */
    static final long ACCEPT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Seconds of silence after which the kernel probes a connection. */
    static final int KEEP_ALIVE_IDLE_SECONDS = 60;
    /** Seconds between two of these probes. */
    static final int KEEP_ALIVE_INTERVAL_SECONDS = 15;
    /** Probes without an answer after which the connection counts as broken. */
    static final int KEEP_ALIVE_PROBES = 6;

    /**
     * How often the kernel's table is searched for clients that don't answer. Rarely, because it takes a millisecond or
     * more.
     */
    public static final long VANISHED_LOOK_NS = TimeUnit.SECONDS.toNanos(20);
    /** A client counts as silent after this many retransmissions in a row, which take a second or two. */
    public static final int VANISHED_RETRANSMISSIONS = 3;
    /** A client that was silent in every search for this long is gone. */
    public static final long VANISHED_SILENCE_NS = TimeUnit.SECONDS.toNanos(80);

    /** A vanished client must be found within this time. */
    private static final int VANISHED_SECONDS = 180;

    /**
     * Most bytes of a client in the common buffer: those of one read, and those that were left unconsumed before. The
     * longest inline command fits, with its end. Requests that need more are read into a buffer of their own.
     */
    public static final int SHARED_INPUT_BYTES = 68 * 1024;

    /**
     * Bytes that are read from a client even if all memory for unparsed bytes is taken and the client holds none of it.
     * So small requests are served whatever others hold, and the bytes that each client may leave over stay few.
     */
    public static final int LEAST_READ_BYTES = 1024;

    /** A request of this length is served as long as any memory for small ones is left. */
    public static final int LITTLE_INPUT_BYTES = 4 * 1024;

    /**
     * Most bytes kept behind a READ that blocks. They are read to see the end of the stream, which ends the READ. If
     * the client has sent more, or memory is not plentiful, that end is seen only when the READ is answered.
     */
    public static final int LOOK_AHEAD_BYTES = 1024 * 1024;

    /** Most bytes read from a client in one turn before the others have theirs. */
    public static final int CLIENT_READ_BYTES_PER_TURN = 256 * 1024;

    /**
     * How long clients are read in one turn; the rest waits for the next one. A turn must stay short against a
     * heartbeat's interval, however slow the processor is.
     */
    public static final long READY_NS_PER_TURN = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * How long connections that can make progress without new input are served in one turn. Above all these are clients
     * that read old entries: there is always more for them, and every append waits for three of their turns.
     */
    public static final long RESUMED_NS_PER_TURN = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Bytes read from all clients in one turn. They take some milliseconds, in which heartbeats and short requests
     * wait.
     */
    public static final int READ_BYTES_PER_TURN = 4 * 1024 * 1024;

    /**
     * Bytes that may be read from each client in one turn, however many clients are ready. With less, most of the turn
     * would go to waiting for sockets.
     */
    public static final int LEAST_CLIENT_READ_BYTES_PER_TURN = 16 * 1024;

    /**
     * Bytes read from a peer in one turn. A leader's batch may take a few turns, because heartbeats must not wait for
     * all of it.
     */
    public static final int PEER_READ_BYTES_PER_TURN = 1024 * 1024;

    /** Bytes written to one socket in one turn. */
    static final int WRITE_BYTES_PER_TURN = 1024 * 1024;

    /** Buffers of one gathering write. */
    public static final int BUFFERS_PER_WRITE = 16;

    /**
     * First buffer of a client's output, unless memory is short. Most replies of a turn fit, and a stuck client holds
     * little.
     */
    public static final int FIRST_OUTPUT_CHUNK_BYTES = 4 * 1024;
    /** Largest buffer of a client's output. */
    public static final int LARGEST_OUTPUT_CHUNK_BYTES = 64 * 1024;

    /**
     * Entries are put into a client's output while less than this is queued: enough to keep a socket busy for a turn.
     */
    public static final int ENTRY_OUTPUT_BYTES = 64 * 1024;

    /**
     * Bytes of replies queued for a client, above which its requests are no longer read. A million small replies fit: a
     * client may send a million requests before it reads the first reply.
     */
    public static final int CLIENT_OUTPUT_BYTES = 16 * 1024 * 1024;

    /**
     * Bytes of replies queued for all clients, if there is memory for so much. Above it, each client may have only
     * {@link #LEAST_OUTPUT_BYTES}.
     */
    static final long ALL_OUTPUT_BYTES = 32L * 1024 * 1024;

    /**
     * Bytes of replies that each client may have queued, whatever the others have: it is served as fast as it reads.
     * One short reply may come on top. No memory is set apart for this, because a connection by itself costs as much.
     */
    public static final int LEAST_OUTPUT_BYTES = 4 * 1024;

    /**
     * Unparsed bytes of all clients whose requests are too large for the common buffer, unless two of the largest need
     * more.
     */
    static final long ALL_LARGE_INPUT_BYTES = 16L * 1024 * 1024;

    /** Free buffers that a pool keeps; what is above goes back to the system. */
    public static final long CACHED_BYTES = 4L * 1024 * 1024;

    /** How often clients are checked that hold input memory for which others wait. */
    public static final long STALL_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A client is closed after this many checks in a row that find less than {@link #LEAST_BYTES_PER_CHECK} new bytes
     * of a request that it began. Otherwise a few clients could lock out the rest: they would begin requests of some
     * size and never finish them, or send a byte now and then. The checks take longer than the retransmissions of a
     * lossy link.
     */
    public static final int MAX_SLOW_CHECKS = 5;
    /** At this rate the largest request takes a minute. */
    public static final int LEAST_BYTES_PER_CHECK = 16 * 1024;

    /**
     * How long a client may leave a request unfinished or replies unread, without a byte moving, before it is closed.
     * This holds while others wait for input memory, for a client that has little of it or is not the one to send next.
     * The others have {@link #MAX_SLOW_CHECKS}. It also holds for a client whose unread reply keeps trimmed files from
     * being deleted.
     */
    public static final long STALLED_INPUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** How long a connection whose last reply is written waits for the client's end, so that no reset overtakes it. */
    public static final long LINGER_NS = TimeUnit.SECONDS.toNanos(2);

    /** Bytes queued for a peer; the window of the replication is below it. One largest frame may come on top. */
    public static final int PEER_OUTPUT_BYTES = 4 * 1024 * 1024;

    /** Room for reading on behind a largest frame that is not yet whole. */
    public static final int PEER_READ_AHEAD_BYTES = 256 * 1024;

    /** Connections on the peer port that have not yet said who they are, if there are descriptors for so many. */
    public static final int MAX_STRANGERS = 64;
    /** Largest first frame of a connection between members: a handshake, with room for a later version's. */
    public static final int MAX_HANDSHAKE_BYTES = 1024;
    /** How long connecting may take, and then the handshake. */
    public static final long HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long TLS may take before the members' own handshake: the first of a process is slow. */
    public static final long PEER_TLS_HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(3);

    /**
     * The same for a client. After a failover thousands may come at once, and wait for each other: nobody should have to begin
     * anew for that.
     */
    static final long CLIENT_TLS_HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * How long an attempt to reach a peer waits for the addresses of its name, before it uses those found last. A peer
     * must be found again within two seconds: this time and the longest pause between attempts leave half of that.
     */
    public static final long NAME_LOOKUP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Shortest time between two attempts to reach a peer: at most ten a second. */
    public static final long SHORTEST_REDIAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** First pause after a failed attempt; doubles with each further one. */
    public static final long FIRST_REDIAL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Longest pause after a failed attempt, so that a peer is found again soon after its return. */
    public static final long LONGEST_REDIAL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** After a connection that lived this long, the pauses begin with the first one again. */
    public static final long PROVEN_LINK_NS = TimeUnit.SECONDS.toNanos(2);

    static {
        check(
                KEEP_ALIVE_IDLE_SECONDS + KEEP_ALIVE_INTERVAL_SECONDS * KEEP_ALIVE_PROBES < VANISHED_SECONDS,
                "a vanished client is found too late");
        check(
                VANISHED_SILENCE_NS + 3 * VANISHED_LOOK_NS < TimeUnit.SECONDS.toNanos(VANISHED_SECONDS),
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

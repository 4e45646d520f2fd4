package io.quorumlog.connection;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.server.Request;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.status.Traffic;
import io.quorumlog.stream.index.RequestCache;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the commands of all connections share. Event-loop thread only. */
public final class NodeContext {
    /** How many election timeouts a stream command may wait for a leader on a node that forwards. */
    public static final int FAILOVER_TIMEOUTS = 10;

    public final BackupPin backupPin = new BackupPin();

    /** The setting {@code read-only}. */
    public boolean isReadOnly;

    public final StreamAccess access = new StreamAccess();

    private final Ports ports;
    private final DiskReads reads;
    private final RequestCache.Memory requestCaches;
    private final long transferTimeoutNs;
    private final LostTerms lostTerms = new LostTerms();
    private final Result result = new Result();
    private final ArgumentCursor arguments = new ArgumentCursor();
    private final Traffic traffic = new Traffic();
    private final ReplySlots slots = new ReplySlots(ReplySlots.MAX_SLOTS);
    private final LogRecord view = new LogRecord();

    private final ReadMemory readMemory;
    private final ReadMemory metricsMemory = new ReadMemory(RequestLimits.SMALL.readBytes());

    private final BlockedReaders blockedReaders;
    private final AppendQueue appendQueue;
    private final RequestLimits limits;
    private final Map<Long, CommandContext> connections = new LinkedHashMap<>();
    private @Nullable String lastLeaderAddress;
    private ForwardMode forwardMode = ForwardMode.OFF;
    private long iterationNs;
    private long stallEndNs = Long.MIN_VALUE;

    public NodeContext(final Ports ports, final long transferTimeoutNs, final RequestLimits limits) {
        this.limits = limits;
        requestCaches = new RequestCache.Memory(limits.requestCacheBytes());
        readMemory = new ReadMemory(limits.readBytes());

        this.ports = ports;
        reads = ports.log().reads();
        iterationNs = ports.consensus().nowNs();
        this.transferTimeoutNs = transferTimeoutNs;
        blockedReaders = new BlockedReaders(ports);
        appendQueue = new AppendQueue(ports);
    }

    public RequestCache newRequestCache() {
        return new RequestCache(requestCaches);
    }

    public DiskReads reads() {
        return reads;
    }

    public Ports ports() {
        return ports;
    }

    public void setForwardMode(final ForwardMode mode) {
        forwardMode = mode;
    }

    public ForwardMode forwardMode() {
        return forwardMode;
    }

    /** Whether this node forwards stream commands, and repeats them after a failover. */
    public boolean forwards() {
        return forwardMode != ForwardMode.OFF && ports.consensus().level() >= Level.OLDEST;
    }

    /** Whether ROLE, HELLO and INFO report this node as a master. */
    public boolean isMaster() {
        return ports.consensus().isLeader() || (forwardMode == ForwardMode.AS_MASTER && forwards());
    }

    public void onIteration() {
        final long nowNs = ports.consensus().nowNs();
        stallEndNs = nowNs - iterationNs > ports.consensus().uncertainAfterNs() ? nowNs : stallEndNs;
        iterationNs = nowNs;
    }

    /**
     * When a wait for a leader ends. A pause of this process restarts the wait, because the pause says nothing about
     * the other members.
     */
    public long failoverDeadlineNs(final long startNs) {
        return Math.max(startNs, stallEndNs)
                + FAILOVER_TIMEOUTS * ports.consensus().electionTimeoutNs();
    }

    /** The error that sends a client to the leader. Nothing was appended, so the request may be repeated. */
    public String notLeader() {
        if (ports.consensus().isLeader()) {
            // NOTLEADER would be untrue, and would send the client away from the right node.
            return "NOLEADER this node lost and regained leadership; nothing was appended, so try again";
        }
        final String obstacle = ports.consensus().electionObstacle();
        if (!obstacle.isEmpty()) {
            return "NOLEADER " + obstacle;
        }
        final int leaderId = ports.consensus().leaderId();
        final String address = leaderId == 0 ? null : ports.consensus().clientAddress(leaderId);
        return address == null
                ? "NOLEADER no leader is currently known; try again shortly"
                : "NOTLEADER " + leaderId + " " + address;
    }

    /** Clears and returns the result that all requests share. */
    public Result newResult() {
        return result.clear();
    }

    /** Returns the cursor that all requests share, positioned at an argument. */
    public ArgumentCursor arguments(final Request request, final int position) {
        return arguments.wrap(request, position);
    }

    /** How long a leadership transfer waits for its outcome when this node is cut off. */
    public long transferTimeoutNs() {
        return transferTimeoutNs;
    }

    public RequestLimits limits() {
        return limits;
    }

    /** All open connections by their ID, oldest first. */
    public Map<Long, CommandContext> connections() {
        return connections;
    }

    public LostTerms lostTerms() {
        return lostTerms;
    }

    public Traffic traffic() {
        return traffic;
    }

    public ReplySlots slots() {
        return slots;
    }

    public BlockedReaders blockedReaders() {
        return blockedReaders;
    }

    public AppendQueue appendQueue() {
        return appendQueue;
    }

    public ReadMemory readMemory() {
        return readMemory;
    }

    /** Bounds the unsent texts of METRICS. It is apart from the memory for reads, so that an overload of reads stays observable. */
    public ReadMemory metricsMemory() {
        return metricsMemory;
    }

    /** A flyweight for reading entries, valid during one call. */
    public LogRecord view() {
        return view;
    }

    /** The client address of the current leader, or of the last one during an election; null if none was ever known. */
    public @Nullable String lastLeaderAddress() {
        return lastLeaderAddress;
    }

    /** Notes the current leader; 0 if there is none. Its address is kept, because the member may be removed. */
    public void onLeader(final int leaderId) {
        if (leaderId != 0) {
            lastLeaderAddress = ports.consensus().clientAddress(leaderId);
        }
    }
}

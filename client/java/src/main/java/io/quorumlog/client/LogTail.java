package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.ClusterIds;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads the log as it grows, and returns each committed entry once, in order, from any available node. Only one thread
 * may read from a tail, but any thread may close it.
 *
 * <pre>{@code
 * try (LogTail tail = log.tail(0)) {
 *     while (true) {
 *         try {
 *             for (Entry entry : tail) {
 *                 System.out.println(entry.index());
 *             }
 *             break;  // The tail is closed.
 *         } catch (HistoryChangedException e) {
 *             throw e;  // This kind of UnavailableException never passes.
 *         } catch (UnavailableException e) {
 *             System.err.println("retrying: " + e.getMessage());
 *             Thread.sleep(500);
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>Without the outer loop, an outage would end the reader. {@link QuorumLogClient#tail(long, TailListener)} retries by
 * itself.
 *
 * <p>The tail polls with READ and a short BLOCK instead of using TAIL, so it detects within two seconds that a node has
 * crashed, is unreachable, or is partitioned from the leader. It leaves a silent leader as soon as another one is elected.
 * It then resumes on another node, after the last entry that it returned. It buffers at most one READ reply, which is up to 4 MiB.
 *
 * <p>On every new connection, the tail first reads that last entry again, and stops if the log holds a different entry
 * at that index.
 */
public final class LogTail implements AutoCloseable, Iterable<Entry> {
    private static final int BATCH = 1000;
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(Requests.SLICE_MS);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A node may hold a READ for this long, to wait for entries and for its leader's confirmation. */
    private static final long HOLD_NS = TimeUnit.MILLISECONDS.toNanos(800);

    /** The tail reports an outage after the client's timeout plus this time. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    private final LeaderFinder finder;
    private final Cluster cluster;
    private final MemberRefresh refresh;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final long longestOutageNs;
    private final Deque<Entry> fetched = new ArrayDeque<>();
    private volatile NodeConnection connection; // or null
    private volatile CompletableFuture<NodeConnection> search; // for the next one, or null
    private volatile boolean closed;
    private long position; // 0: where the log begins
    private Instant since; // where to read until the first entry has been returned; null: at position
    private boolean isStale;
    private boolean lacksLeader; // a node has failed for that reason since the last answer
    private volatile String clusterId = ""; // of the log that was read; empty while no node named one

    private long lastTerm; // of the entry before position; 0: not known
    private long lastTimestampMs;
    private boolean verifying; // this connection has not shown yet that its log continues what was read
    private boolean isLastTrimmed; // the last connection could not read that entry again
    private boolean comparesLast; // this connection is to read it again
    private boolean hasCheckpoint; // position follows an entry that the log once held
    private boolean seeksFirst; // it begins where the log does, and no node has said yet where that is
    private boolean asked; // a READ and a LEADER are under way
    private boolean readAnswered; // the READ is answered, with entries or without
    private boolean anyFound;
    private long answerByNs; // when something more of their answers must have come
    private long patienceNs; // how long this connection's node may be silent
    private long leftNs = System.nanoTime(); // when the caller was last given something
    private long waitedNs; // in this attempt
    private long silentNs; // in those before it, all of which failed

    LogTail(LeaderFinder finder, MemberRefresh refresh, long timeoutNs, long from) {
        this.finder = finder;
        this.cluster = finder.cluster();
        this.refresh = refresh;
        this.longestOutageNs = timeoutNs + GRACE_NS;
        this.position = Math.max(0, from);
        this.seeksFirst = position == 0;
        refresh.retain();
    }

    LogTail(LeaderFinder finder, MemberRefresh refresh, long timeoutNs, Instant from) {
        this(finder, refresh, timeoutNs, 0);
        since = from;
        seeksFirst = false;
    }

    LogTail(LeaderFinder finder, MemberRefresh refresh, long timeoutNs, Position after) {
        this(finder, refresh, timeoutNs, after.index() == 0 ? 0 : after.index() + 1);
        clusterId = after.clusterId();
        hasCheckpoint = after.index() > 0;
        lastTerm = hasCheckpoint ? after.term() : 0;
        lastTimestampMs = after.timestampMs();
        since = after.since().orElse(null);
        seeksFirst &= since == null;
    }

    /**
     * Lets the tail read from a node that has no leader, such as the last node of an outage. At that node's end of the
     * log, the tail then waits without an exception. Call this method before you request an entry.
     *
     * @return this tail.
     */
    public LogTail allowStale() {
        isStale = true;
        return this;
    }

    /**
     * Returns the position of the last entry returned. Store it to resume with
     * {@link QuorumLogClient#tailAfter(Position)}. A tail opened at a time reports that time until it has returned an
     * entry.
     */
    public Position checkpoint() {
        if (since != null) {
            return new Position(clusterId, 0, 0, Requests.timestampMs(since));
        }
        return new Position(clusterId, Math.max(0, position - 1), lastTerm, lastTerm == 0 ? 0 : lastTimestampMs);
    }

    /**
     * Returns the next index to read, which follows the last entry returned. A tail opened at 0 reports 1 until it has
     * learned the log's first index.
     *
     * @throws IllegalStateException if the tail starts at a time and has not returned an entry yet. Use
     *     {@link #checkpoint} for such a tail.
     */
    public long position() {
        return indexAfter(checkpoint());
    }

    /** No index stands for a time, and a consumer that saved 1 instead would resume with all older entries. */
    static long indexAfter(Position checkpoint) {
        if (checkpoint.since().isPresent()) {
            throw new IllegalStateException("the tail starts at "
                    + checkpoint.since().get() + " and has no index before its first entry: save checkpoint() instead");
        }
        return checkpoint.index() + 1;
    }

    /**
     * Returns the ID of the cluster that this tail reads from, to be stored together with {@link #position}. It is
     * empty until a node has reported it.
     */
    public String clusterId() {
        return clusterId;
    }

    /**
     * Returns the next entry, or null if none arrives within the timeout.
     *
     * @param timeout how long to wait. With 0 or less, the call returns only an entry that is already buffered, and
     *     does not contact a node.
     * @throws UnavailableException if no node with a leader served the tail for the client's timeout plus one second,
     *     the thread is interrupted (its interrupt status remains set), or the tail is closed. Unless the tail is closed, the next
     *     call resumes at the same position.
     * @throws HistoryChangedException if the cluster was restored from a backup or replaced, and its log does not
     *     continue what this tail has read; or if it was re-created from a survivor.
     * @throws TrimmedException if the entry at {@link #position} has been trimmed. To skip the gap, open a new tail at
     *     {@link TrimmedException#first}.
     * @throws ServerErrorException if a node rejects the read; the next call retries.
     */
    public Entry next(Duration timeout) {
        if (!await(Deadlines.after(timeout))) {
            return null;
        }
        Entry entry = fetched.poll();
        position = entry.index() + 1;
        since = null;
        lastTerm = entry.term();
        lastTimestampMs = entry.timestampMs();
        hasCheckpoint = true;
        return entry;
    }

    /**
     * Returns an iterator over the entries from {@link #position} onward. {@code hasNext} blocks until an entry is
     * available, and returns false only when the tail is closed. While the tail is open, both iterator methods throw
     * the same exceptions as {@link #next}, and can be called again afterward.
     */
    @Override
    public Iterator<Entry> iterator() {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                try {
                    return await(Deadlines.after(Duration.ofNanos(Deadlines.NEVER_NS)));
                } catch (UnavailableException e) {
                    if (closed) {
                        return false;
                    }
                    throw e;
                }
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException("the tail is closed");
                }
                return LogTail.this.next(Duration.ZERO);
            }
        };
    }

    /** Returns the entries of {@link #iterator} as a sequential stream, which ends when the tail is closed. */
    public Stream<Entry> stream() {
        int traits = Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL;
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), traits), false);
    }

    /** Closes the tail and wakes a thread that is waiting for an entry. Any thread may call this method. */
    @Override
    public void close() {
        closed = true;
        if (!isReleased.getAndSet(true)) {
            refresh.release();
        }
        CompletableFuture<NodeConnection> searching = search;
        if (searching != null) {
            Search.giveUp(searching);
        }
        NodeConnection last = connection;
        if (last != null) {
            last.close();
        }
    }

    /** Whether an entry is there by the deadline. */
    private boolean await(long deadlineNs) {
        checkOpen();
        while (fetched.isEmpty()) {
            if (deadlineNs - System.nanoTime() <= 0) {
                return false;
            }
            fetch(deadlineNs);
            checkOpen();
        }
        return true;
    }

    private void checkOpen() {
        if (closed) {
            dropConnection();
            throw new UnavailableException("the tail is closed");
        }
    }

    /**
     * Sends a request unless one is under way, and takes what comes of the answer by the deadline. The next call takes
     * the rest.
     */
    private void fetch(long deadlineNs) {
        cluster.survivor().check();
        if (connection != null && !asked && cluster.hasBetterThan(connection.address())) {
            dropConnection();
        }
        long beganNs = System.nanoTime();
        answerByNs += beganNs - leftNs; // The node is not to blame for the time that the caller took.
        try {
            if (connection == null) {
                connect(deadlineNs);
            }
            if (!asked) {
                ask();
            }
            takeAnswer(deadlineNs);
            waitedNs = 0;
            silentNs = 0;
            lacksLeader = false;
        } catch (ServerErrorException e) {
            dropConnection();
            if (rereadsLast() && e instanceof TrimmedException) {
                isLastTrimmed = true; // The next READ tells whether entries were missed.
                return;
            }
            if (!seeksFirst || !(e instanceof TrimmedException trimmed)) {
                throw e;
            }
            position = trimmed.first();
            seeksFirst = false;
        } catch (IOException e) {
            LeaderFinder.checkInterrupt();
            onFailure(e, beganNs, deadlineNs);
        } catch (ClosedSelectorException | CancelledKeyException e) {
            if (!closed) {
                throw e;
            }
        } finally {
            leftNs = System.nanoTime();
        }
    }

    /** Counts the time in which nodes were asked in vain. One wait alone is never enough, because this process may have been stopped. */
    private void onFailure(IOException e, long beganNs, long deadlineNs) {
        long nowNs = System.nanoTime();
        boolean isOver = !(e instanceof SocketTimeoutException) || connection != null && answerByNs - nowNs <= 0;
        waitedNs += Math.min(nowNs - beganNs, Math.min(deadlineNs - beganNs, longestOutageNs / 2));
        if (!isOver || closed) {
            return;
        }
        if (connection != null) {
            lacksLeader |= Replies.namesNoLeader(connection.status());
            cluster.onFailure(connection.address(), LeaderFinder.inWords(e));
            dropConnection();
        }
        silentNs += waitedNs;
        waitedNs = 0;
        if (silentNs >= longestOutageNs) {
            silentNs = 0;
            String problem = lacksLeader ? "no leader found" : "no node is responding";
            lacksLeader = false;
            throw new UnavailableException(problem + cluster.because());
        }
    }

    private void ask() throws IOException {
        answerByNs = System.nanoTime() + HOLD_NS + patienceNs;
        asked = true;
        readAnswered = false;
        anyFound = false;
        String from = since != null ? Requests.since(since) : Long.toString(rereadsLast() ? position - 1 : position);
        byte[] read = Requests.read(from, BATCH, Requests.SLICE_MS, isStale);
        finder.watch().guard(connection, SLICE_NS);
        connection.send(Requests.joined(read, verifying ? Requests.LAST : Requests.LEADER), answerByNs);
    }

    private boolean rereadsLast() {
        return verifying && comparesLast;
    }

    /**
     * Takes entries as they come, however slowly. After the last one comes the answer whether that node knows a leader.
     */
    private void takeAnswer(long deadlineNs) throws IOException {
        while (!readAnswered) {
            Reply reply = connection.nextReply();
            readAnswered = reply != null;
            checkConfirmed(reply, deadlineNs);
            take(Replies.entries(readAnswered ? reply : new Reply.Array(connection.takeElements())));
            if (!fetched.isEmpty()) {
                return;
            }
            if (!readAnswered) {
                awaitMore(deadlineNs);
            }
        }
        Reply leader = connection.nextReply();
        while (leader == null) {
            awaitMore(deadlineNs);
            leader = connection.nextReply();
        }
        asked = false;
        cluster.onServed(connection.address());
        if (anyFound) {
            return;
        }
        if (verifying) {
            checkLength(leader);
        } else if (Replies.leader(leader).isEmpty()) {
            cluster.onFailure(connection.address(), "reports no leader");
            dropConnection();
        } else if (position == 0) {
            position = 1; // The log is empty. Asked for this index, a node says where it begins.
        } else {
            seeksFirst = false;
        }
    }

    /** A node that can't confirm its end of the log is left like one that has failed. */
    private void checkConfirmed(Reply reply, long deadlineNs) throws IOException {
        if (Replies.isNotLeader(reply)) {
            cluster.leaderIs(Replies.leaderAddress((Reply.Failure) reply));
            throw new IOException("lags behind the leader");
        }
        if (Replies.isNoLeader(reply)) {
            lacksLeader = true;
            cluster.onFailure(connection.address(), "reports no leader");
            dropConnection();
            LeaderFinder.pause(PAUSE_NS, deadlineNs);
            throw new IOException("reports no leader");
        }
    }

    /** This node lacks the entry. It may be lagging, so only the leader can tell that the log is too short. */
    private void checkLength(Reply last) {
        if (last instanceof Reply.Failure failure) {
            ServerAddress leader = Replies.isNotLeader(last) ? Replies.leaderAddress(failure) : null;
            if (leader == null) {
                cluster.onFailure(connection.address(), "reports no leader");
            } else {
                cluster.leaderIs(leader);
            }
            dropConnection();
            return;
        }
        long lastClientIndex = Replies.number(last);
        // A position without a term may follow one of the cluster's own entries, which LAST does not count.
        if (lastClientIndex < position - 1 && (rereadsLast() || ledWithShorterLog())) {
            throw historyChanged(
                    "the log ends at entry " + lastClientIndex + ", but entry " + (position - 1) + " was read");
        }
        verifying = rereadsLast();
    }

    private boolean ledWithShorterLog() {
        String lastIndex = connection.status().getOrDefault("last_index", "");
        return "leader".equals(connection.status().get("role"))
                && !lastIndex.isEmpty()
                && Long.parseLong(lastIndex) < position - 1;
    }

    private HistoryChangedException historyChanged(String evidence) {
        dropConnection();
        return new HistoryChangedException("the log has a different history: " + evidence
                + ". The cluster was probably restored from a backup; choose a new position to read from");
    }

    private void awaitMore(long deadlineNs) throws IOException {
        if (connection.read()) {
            answerByNs = Deadlines.later(answerByNs, connection.lastHeardNs() + patienceNs);
        } else {
            connection.awaitInput(Deadlines.earlier(answerByNs, deadlineNs));
        }
    }

    private void take(List<Entry> entries) throws IOException {
        for (Entry entry : entries) {
            if (rereadsLast() && entry.index() >= position - 1) {
                if (!checkpoint().identifies(entry)) {
                    throw historyChanged("entry " + (position - 1) + " is not the one that was read");
                }
                verifying = false;
                anyFound = true;
                continue;
            }
            long expected = fetched.isEmpty() ? position : fetched.peekLast().index() + 1;
            if (entry.index() < expected) {
                throw new IOException("sent entry " + entry.index() + ", but " + expected + " or later was requested");
            }
            fetched.add(entry);
            verifying = false;
            anyFound = true;
            seeksFirst = false;
        }
    }

    /** Waits for a connection up to the deadline; the search for it goes on until a next call. */
    private void connect(long deadlineNs) throws IOException {
        if (search == null) {
            search = Search.start(this::toAnyNode);
        }
        if (closed) { // before search was there to be given up
            Search.giveUp(search);
        }
        try {
            connection = search.get(Math.max(0, deadlineNs - System.nanoTime()), TimeUnit.NANOSECONDS);
            search = null;
            if (closed) { // before the connection was there to be closed
                throw new IOException("closed");
            }
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("not connected yet");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (CancellationException e) {
            throw new IOException("closed");
        } catch (ExecutionException e) {
            search = null;
            cluster.survivor().check();
            if (e.getCause() instanceof AccessException refusal) {
                throw new AccessException(refusal.getMessage());
            }
            throw new IOException("can't be reached", e.getCause());
        }
        patienceNs = cluster.patienceNs(connection.address());
        verifying = hasCheckpoint;
        comparesLast = lastTerm != 0 && !isLastTrimmed;
        isLastTrimmed = false; // A restore may bring its index back.
        checkPlace();
    }

    /** Tries each node once. If none can serve the tail, it pauses and throws. */
    private NodeConnection toAnyNode() throws IOException {
        CallTime unlimited = CallTime.until(System.nanoTime() + Deadlines.NEVER_NS);
        NodeConnection found =
                new NodeSearch(finder, ConnectionPool.NONE, CallKind.READ, unlimited).serveInOneRound(any -> any);
        if (found == null) {
            LeaderFinder.pause(PAUSE_NS, unlimited.endNs());
            throw new IOException("no node is left to try");
        }
        return found;
    }

    /**
     * Throws if a new cluster has taken the place of the one that was read. The tail would miss all its entries before
     * this position.
     *
     * @throws IOException if another node must serve the tail.
     */
    private void checkPlace() throws IOException {
        String id = connection.clusterId();
        if (!cluster.isOfThisCluster(connection.status()) || "".equals(id) && !clusterId.isEmpty()) {
            throw new IOException("has no data of this cluster");
        }
        if (id == null || id.isEmpty()) {
            return;
        }
        if (ClusterIds.areRelated(clusterId, id)) {
            if (StatusText.number(connection.status(), "term") < lastTerm) {
                throw SurvivorCheck.oldMember();
            }
            dropConnection();
            throw new HistoryChangedException(SurvivorCheck.explain(clusterId, id)
                    + "; check what the log holds, and restart this program from a new position");
        }
        if (!clusterId.isEmpty() && !clusterId.equals(id) && position > 1) {
            String last = connection.status().getOrDefault("last_index", "");
            dropConnection();
            throw new HistoryChangedException("the cluster was re-created, and its log ends at entry " + last
                    + ": the tail's next entry, " + position + ", belongs to the old cluster " + clusterId);
        }
        clusterId = id;
        cluster.survivor().onRead();
    }

    private void dropConnection() {
        NodeConnection last = connection;
        if (last != null) {
            last.close();
            connection = null;
            asked = false;
        }
    }
}

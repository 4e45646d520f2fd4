package io.quorumlog.client;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.AccessOptions;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.ServerUrls;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;

/**
 * A client for a quorumlog cluster. It is thread-safe, and one instance is enough for a whole application.
 *
 * <p>The client discovers the leader and follows it through failovers. It appends each entry exactly once: it numbers
 * its appends and repeats them after a failover, and the cluster discards duplicates. Each call has one timeout. If the
 * nodes deny the client access, a call fails immediately with an {@link AccessException}.
 *
 * <p>The client also follows membership changes, even while it is idle. If the cluster is re-created from a survivor,
 * every call fails with a {@link HistoryChangedException}.
 *
 * <p>With {@link Builder#plain}, the client never repeats an append whose outcome is unknown, and throws an
 * {@link UncertainException} instead.
 *
 * <p>Calls that contact a node block until the node replies, except for those whose names end in
 * {@code Async}. Blocking calls can be interrupted. An interrupted call throws an {@link UncertainException}
 * if an append or a transfer was in flight, and otherwise an {@link UnavailableException}. The thread's interrupt
 * status remains set. On the client's I/O thread, blocking calls throw an {@link IllegalStateException} and send
 * nothing.
 *
 * <p>All appends, blocking or not, share one connection to the leader. They are appended in call order, which plain
 * appends keep only as long as the leader does not change.
 *
 * <p>Futures are completed on the client's I/O thread, so their callbacks must not block. On that thread, {@code join}
 * and {@code get} throw an {@link IllegalStateException} if the future is incomplete, and comes from this client or is
 * derived from one that does. The client can't detect other waits, such as one for the result of
 * {@link CompletableFuture#allOf}, which would block all appends forever.
 */
public final class QuorumLogClient implements AutoCloseable {
    /** The largest payload that a node can be configured to accept, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = 16 * 1024 * 1024;

    /** The largest number of entries in a batch. */
    public static final int MAX_BATCH_ENTRIES = 1000;

    /** The largest total size of a batch's payloads, in bytes. It does not apply to a batch of one entry. */
    public static final int MAX_BATCH_BYTES = 256 * 1024;

    private static final int MAX_TRANSACTION_COMMANDS = 20_000;
    private static final int MAX_IDLE = 8;
    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(30);

    /** The default nodes to contact first: the three that {@code scripts/cluster start} starts. */
    public static final String DEFAULT_SERVERS = "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502";

    /** The default timeout of a call: 5 seconds. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private final Access access;
    private final Cluster cluster;
    private final LeaderFinder finder;
    private final MemberRefresh refresh;
    private final NodeCalls calls;
    private final AppendPipeline pipeline;
    private final Appends appends;
    private final CallTime callTime;
    private final AtomicBoolean closed = new AtomicBoolean();

    private QuorumLogClient(Builder builder, Access access) {
        this.access = access;
        this.callTime = CallTime.of(builder.timeout, builder.timeoutIsOfIdleness);
        this.cluster = new Cluster(builder.servers, MeantCluster.Switch.WHEN_ALL_AGREE);
        this.finder = new LeaderFinder(cluster, access);
        this.calls = new NodeCalls(finder, callTime, new ConnectionPool(MAX_IDLE, MAX_IDLE_TIME));
        Writer writer = builder.isPlain ? null : new Writer(builder.writerName);
        try {
            this.pipeline = new AppendPipeline(finder, callTime, builder.maxInflightBytes, writer);
        } catch (IOException e) {
            throw new UncheckedIOException("can't open a selector", e);
        }
        this.appends = new Appends(pipeline, calls, builder.writerName == null ? null : writer);
        this.refresh = new MemberRefresh(finder, MemberRefresh.UNUSED);
        refresh.retain();
    }

    /**
     * Creates a client with the {@link Builder}'s defaults. The client connects on first use, or after 30 seconds.
     *
     * @param servers the nodes to contact first; see {@link Builder#servers}.
     * @throws IllegalArgumentException if the list is invalid; the message gives the reason.
     * @throws UncheckedIOException if the process has run out of file descriptors.
     */
    public static QuorumLogClient connect(String servers) {
        return builder().servers(servers).build();
    }

    /** Returns a builder for configuring timeouts, authentication and TLS. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Appends an entry and waits until it is committed.
     *
     * @param payload 0 to {@link #MAX_PAYLOAD_BYTES} bytes; the nodes may be configured with a lower limit.
     * @return the entry's index.
     * @throws UncertainException if the entry may or may not be in the log, because no reply arrived in time or the
     *     call was interrupted. Any other exception guarantees that the entry is not in the log and never will be.
     * @throws TooBigException if the payload is larger than the nodes accept.
     * @throws UnavailableException if no leader accepted the entry within the timeout, too many bytes were in flight
     *     (see {@link #appendAsync}), or the client is closed.
     * @throws ServerErrorException if the leader rejects the entry for another reason.
     * @throws IllegalStateException if the client is a named writer, whose appends need a number.
     */
    public long append(byte[] payload) {
        appends.checkMayBlock();
        return Appends.await(appendAsync(payload));
    }

    /**
     * Like {@link #append}, but appends only if the log's last client entry has index {@code last}.
     *
     * @param last 0 or greater; 0 means that the log must be empty.
     * @throws ConflictException if the last client entry has a different index. Nothing was appended.
     */
    public long appendIf(long last, byte[] payload) {
        appends.checkMayBlock();
        return Appends.await(appendIfAsync(last, payload));
    }

    /**
     * Appends an entry without waiting for it to be committed. While more than {@link Builder#maxInflightBytes} are in
     * flight, the call blocks until there is capacity, up to the timeout. It never blocks on the client's I/O thread.
     *
     * @param payload see {@link #append}; it is copied before the call returns.
     * @return a future that completes within the timeout, with the index or with an exception that {@link #append}
     *     would throw. Cancelling the future does not cancel the append.
     * @throws TooBigException if the payload exceeds {@link #MAX_PAYLOAD_BYTES}.
     * @throws UnavailableException if no capacity became available, the wait was interrupted, or the client is closed.
     */
    public CompletableFuture<Long> appendAsync(byte[] payload) {
        return appends.submit(appends.unnumbered(), null, payload);
    }

    /**
     * Combines {@link #appendIf} and {@link #appendAsync}: appends conditionally, without waiting for the commit.
     * Conditions are checked, and entries appended, in call order.
     *
     * @return a future that completes with the index, or with an exception that {@link #appendIf} would throw.
     */
    public CompletableFuture<Long> appendIfAsync(long last, byte[] payload) {
        return appends.submit(appends.unnumbered(), last, payload);
    }

    /**
     * Appends an entry under the caller's own sequence number. If that number is already in the log, the call returns
     * its index and appends nothing, whatever the payload. After an append has failed, higher numbers fail too until
     * you repeat it or give it up with {@link #outcome(long)}. Otherwise the call behaves like {@link #append(byte[])}.
     *
     * @param number 1 or greater. Numbers must increase, and may have gaps.
     * @throws WriterReplacedException if another client has taken over the name.
     * @throws ServerErrorException if the number was skipped or given up.
     * @throws IllegalStateException if the client is not a {@linkplain Builder#writer named writer}.
     */
    public long append(long number, byte[] payload) {
        appends.checkMayBlock();
        return Appends.await(appendAsync(number, payload));
    }

    /** Like {@link #append(long, byte[])}, but does not wait; see {@link #appendAsync(byte[])}. */
    public CompletableFuture<Long> appendAsync(long number, byte[] payload) {
        return appends.submit(appends.numbered(number), null, payload);
    }

    /** Combines {@link #append(long, byte[])} and {@link #appendIf(long, byte[])}. A conflict leaves the number unused. */
    public long appendIf(long number, long last, byte[] payload) {
        appends.checkMayBlock();
        return Appends.await(appendIfAsync(number, last, payload));
    }

    /** Like {@link #appendIf(long, long, byte[])}, but does not wait; see {@link #appendAsync(byte[])}. */
    public CompletableFuture<Long> appendIfAsync(long number, long last, byte[] payload) {
        return appends.submit(appends.numbered(number), last, payload);
    }

    /**
     * Appends entries atomically: all of them get consecutive indexes, or none is appended. Otherwise the call behaves
     * like {@link #append(byte[])}.
     *
     * @param payloads at least one.
     * @return the entries' indexes.
     * @throws TooBigException if the batch exceeds {@link #MAX_BATCH_ENTRIES} or {@link #MAX_BATCH_BYTES}.
     */
    public List<Long> appendAll(List<byte[]> payloads) {
        return appends.appendAllAndWait(appends.unnumbered(), null, payloads);
    }

    /** Like {@link #appendAll(List)}, but does not wait; see {@link #appendAsync(byte[])}. */
    public CompletableFuture<List<Long>> appendAllAsync(List<byte[]> payloads) {
        return appends.submitAll(appends.unnumbered(), null, payloads);
    }

    /** Like {@link #appendAll(List)}, with the condition of {@link #appendIf(long, byte[])}. */
    public List<Long> appendAllIf(long last, List<byte[]> payloads) {
        return appends.appendAllAndWait(appends.unnumbered(), last, payloads);
    }

    /** Like {@link #appendAllIf(long, List)}, but does not wait; see {@link #appendAsync(byte[])}. */
    public CompletableFuture<List<Long>> appendAllIfAsync(long last, List<byte[]> payloads) {
        return appends.submitAll(appends.unnumbered(), last, payloads);
    }

    /**
     * Combines {@link #appendAll(List)} and {@link #append(long, byte[])}. The entries take consecutive sequence
     * numbers, starting with {@code number}. A repeat must be the same batch.
     */
    public List<Long> appendAll(long number, List<byte[]> payloads) {
        return appends.appendAllAndWait(appends.numbered(number), null, payloads);
    }

    /** Like {@link #appendAll(long, List)}, but does not wait; see {@link #appendAsync(byte[])}. */
    public CompletableFuture<List<Long>> appendAllAsync(long number, List<byte[]> payloads) {
        return appends.submitAll(appends.numbered(number), null, payloads);
    }

    /** Like {@link #appendAll(long, List)}, with the condition of {@link #appendIf(long, byte[])}. */
    public List<Long> appendAllIf(long number, long last, List<byte[]> payloads) {
        return appends.appendAllAndWait(appends.numbered(number), last, payloads);
    }

    /** Like {@link #appendAllIf(long, long, List)}, but does not wait; see {@link #appendAsync(byte[])}. */
    public CompletableFuture<List<Long>> appendAllIfAsync(long number, long last, List<byte[]> payloads) {
        return appends.submitAll(appends.numbered(number), last, payloads);
    }

    /**
     * Returns the named writer's highest sequence number that is known to be in the log or given up, or 0 if there is
     * none. Resume with the next number. The call waits for this client's earlier appends. Like the first append, it
     * takes over the name from any other client.
     *
     * @throws IllegalStateException if the client is not a {@linkplain Builder#writer named writer}.
     * @throws UnavailableException if no leader replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the cluster has no room for another name.
     */
    public long lastAppended() {
        return appends.lastAppended();
    }

    /**
     * Finds out what became of an uncertain append. If the entry is not in the log, the call ensures that it never will
     * be, so you can safely append it again. A named writer needs a new number for that.
     *
     * @return the entry's index, or the first index of a batch; empty if nothing was appended.
     * @throws UncertainException if the outcome is still unknown: no leader replied, the cluster no longer has the
     *     record, or the request was sent without a writer.
     */
    public OptionalLong outcome(UncertainException uncertain) {
        checkOpen();
        return appends.outcome(uncertain);
    }

    /**
     * Like {@link #outcome(UncertainException)}, for one of the named writer's sequence numbers. The call gives up all
     * unused numbers up to this one.
     *
     * @throws IllegalStateException if the client is not a {@linkplain Builder#writer named writer}.
     */
    public OptionalLong outcome(long number) {
        checkOpen();
        return appends.outcome(number);
    }

    /**
     * Reads committed entries with an index of at least {@code from}, oldest first. A leader confirms every read that
     * reaches the end of the log, so an empty list means that no such entry was committed before the call.
     *
     * @param from 0 or greater; 0 means the oldest remaining entry.
     * @param count 1 or greater.
     * @return at most {@code count} entries. Fewer are returned if their total size would exceed 4 MiB, if that much of
     *     streams lies between them, or if the network is too slow. Only an empty list means that there are no more.
     * @throws TrimmedException if the entry at {@code from} has been trimmed.
     * @throws UnavailableException if no node replied within the timeout, no leader confirmed the end of the log, or the
     *     client is closed. {@link #readStale(long, int)} needs no leader.
     * @throws ServerErrorException if a node rejects the request, for example because {@code from} or {@code count} is
     *     too small.
     */
    public List<Entry> read(long from, int count) {
        return read(from, count, 0);
    }

    /**
     * Like {@link #read(long, int)}, but waits for the first entry. The wait is added to the timeout.
     *
     * @param blockMs how long to wait, in milliseconds. With 0 or less the call does not wait, unlike the protocol's
     *     {@code BLOCK 0}, which waits indefinitely.
     */
    public List<Entry> read(long from, int count, long blockMs) {
        List<Entry> entries = readWaiting(Long.toString(from), count, blockMs, false);
        checkPlace(from, entries);
        return entries;
    }

    private List<Entry> readWaiting(String from, int count, long blockMs, boolean isStale) {
        long endNs = Deadlines.after(Duration.ofMillis(blockMs));
        while (true) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
            long sliceMs = Math.max(0, Math.min(Requests.SLICE_MS, leftMs));
            byte[] frame = Requests.read(from, count, sliceMs, isStale);
            List<Entry> entries =
                    Replies.entries(calls().call(CallKind.READ, frame, TimeUnit.MILLISECONDS.toNanos(sliceMs)));
            if (!entries.isEmpty() || leftMs <= sliceMs) {
                return entries;
            }
        }
    }

    /** Like {@link #read(long, int)}, but waits up to {@code wait} for the first entry, in addition to the timeout. */
    public List<Entry> read(long from, int count, Duration wait) {
        return read(from, count, millis(wait));
    }

    /**
     * Like {@link #read(long, int)}, but starts at the first remaining entry whose timestamp is not before {@code from}.
     * To continue, read from the index after the last entry returned.
     */
    public List<Entry> read(Instant from, int count) {
        return read(from, count, Duration.ZERO);
    }

    /** Like {@link #read(Instant, int)}, but waits up to {@code wait} for the first entry, in addition to the timeout. */
    public List<Entry> read(Instant from, int count, Duration wait) {
        return readWaiting(Requests.since(from), count, millis(wait), false);
    }

    /**
     * Like {@link #read(long, int)}, but needs no leader, so it can read the last node of an outage. That node may lack
     * any number of the newest entries.
     */
    public List<Entry> readStale(long from, int count) {
        return readStale(from, count, Duration.ZERO);
    }

    /** Combines {@link #read(long, int, Duration)} and {@link #readStale(long, int)}. */
    public List<Entry> readStale(long from, int count, Duration wait) {
        List<Entry> entries = readWaiting(Long.toString(from), count, millis(wait), true);
        checkPlace(from, entries);
        return entries;
    }

    /** Combines {@link #read(Instant, int)} and {@link #readStale(long, int)}. */
    public List<Entry> readStale(Instant from, int count) {
        return readStale(from, count, Duration.ZERO);
    }

    /** Combines {@link #read(Instant, int, Duration)} and {@link #readStale(long, int)}. */
    public List<Entry> readStale(Instant from, int count, Duration wait) {
        return readWaiting(Requests.since(from), count, millis(wait), true);
    }

    private static long millis(Duration wait) {
        return TimeUnit.NANOSECONDS.toMillis(Deadlines.ns(wait));
    }

    /**
     * Like {@link #read(long, int)}, but a leader confirms the read even if it does not reach the end of the log.
     *
     * @throws UnavailableException if no node could reach a leader within the timeout, or the client is closed.
     */
    public List<Entry> readFresh(long from, int count) {
        List<Entry> entries = readFresh(Long.toString(from), count);
        checkPlace(from, entries);
        return entries;
    }

    /** Combines {@link #read(Instant, int)} and {@link #readFresh(long, int)}. */
    public List<Entry> readFresh(Instant from, int count) {
        return readFresh(Requests.since(from), count);
    }

    private List<Entry> readFresh(String from, int count) {
        return Replies.entries(
                calls().call(CallKind.READ, Requests.of("READ", from, "COUNT", Integer.toString(count), "FRESH")));
    }

    /**
     * Throws if the cluster was replaced by a new one, and the new log ends before {@code from}. The caller would wait
     * there for an index that is yet to come, and miss all entries before it.
     */
    private void checkPlace(long from, List<Entry> entries) {
        if (!entries.isEmpty() || !cluster.isReplaced()) {
            return;
        }
        long last = last();
        if (from > last + 1) {
            throw new UnavailableException("the cluster was re-created, and its log ends at entry " + last + ": entry "
                    + from + " belongs to the old cluster");
        }
    }

    /**
     * Returns the index of the last committed client entry, or 0 if there is none. A majority of the members confirms
     * the result during the call.
     *
     * @throws UnavailableException if no leader replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public long last() {
        return Replies.number(calls().call(CallKind.LEADER_QUERY, Requests.LAST));
    }

    /**
     * Like {@link #last}, and equally linearizable, but a follower can reply too.
     */
    public long lastFresh() {
        return Replies.number(calls().call(CallKind.QUERY, Requests.LAST_FRESH));
    }

    /**
     * Returns a node's STATUS keys and values, in order. The client queries the leader if it is known and reachable,
     * and otherwise another node.
     *
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public Map<String, String> status() {
        return Replies.status(calls().call(CallKind.QUERY, Requests.STATUS));
    }

    /**
     * Returns the leader according to the node that replies, or an empty result if that node knows of no leader.
     *
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public Optional<Leader> leader() {
        return Replies.leader(calls().call(CallKind.QUERY, Requests.LEADER));
    }

    /**
     * Returns the cluster's members according to the node that replies.
     *
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public List<Member> members() {
        return Replies.members(calls().call(CallKind.QUERY, Requests.MEMBERS));
    }

    /**
     * Transfers leadership to another member, and returns once that member is the leader.
     *
     * @param memberId 1 to 65535; the current leader's ID has no effect.
     * @throws ServerErrorException if the member does not exist or can't take over.
     * @throws UncertainException if no reply arrived or the call was interrupted. The transfer may or may not happen.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed.
     */
    public void transfer(int memberId) {
        Replies.checked(calls().call(CallKind.ADMINISTRATION, Requests.of("TRANSFER", Integer.toString(memberId))));
    }

    /**
     * Deletes all entries below an index. The call is idempotent.
     *
     * @param index 1 or greater, and at most the index of the last committed entry plus 1, which deletes all entries.
     * @return the log's first index, which is greater than {@code index} if the log was already trimmed further.
     * @throws ServerErrorException if the leader rejects the request, for example because not all members support
     *     trimming yet.
     * @throws UncertainException if no reply arrived or the call was interrupted. The entries may or may not be
     *     deleted.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed.
     */
    public long trim(long index) {
        return Replies.number(calls().call(CallKind.CHANGE, Requests.of("TRIM", Long.toString(index))));
    }

    /**
     * Adds a member as a learner, or changes the addresses of an existing member. The leader promotes a learner once it
     * has caught up; {@link #members} shows when. The call is idempotent.
     *
     * @param memberId 1 to 65535, and never the ID of a removed member.
     * @param peerAddress the {@code host:port} for peer connections.
     * @param clientAddress the {@code host:port} for clients.
     * @return the index of the committed membership entry.
     * @throws ServerErrorException if the leader refuses the change; the message gives the reason.
     * @throws UncertainException if no reply arrived or the call was interrupted. Repeat the call.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed.
     */
    public long addMember(int memberId, String peerAddress, String clientAddress) {
        return changeMembers("ADD", Integer.toString(memberId), peerAddress, clientAddress);
    }

    /** Removes a member for good. The result and the exceptions are those of {@link #addMember}. */
    public long removeMember(int memberId) {
        return changeMembers("REMOVE", Integer.toString(memberId));
    }

    /** Like {@link #addMember}, but the leader also removes the old member once the new one votes. */
    public long replaceMember(int oldId, int newId, String peerAddress, String clientAddress) {
        return changeMembers("REPLACE", Integer.toString(oldId), Integer.toString(newId), peerAddress, clientAddress);
    }

    private long changeMembers(String... words) {
        return Replies.number(calls().call(CallKind.ADMINISTRATION, Requests.of(words)));
    }

    /** Sends an arbitrary command with its words encoded as UTF-8; see {@link #command(byte[][])}. */
    public Reply command(String... words) {
        byte[][] arguments = new byte[words.length][];
        for (int i = 0; i < words.length; i++) {
            arguments[i] = words[i].getBytes(StandardCharsets.UTF_8);
        }
        return command(arguments);
    }

    /**
     * Sends an arbitrary command, except for APPEND, APPENDIF and TAIL, which have their own methods. Commands that
     * change the state of a connection are not sent, and return an error reply.
     *
     * <p>A change goes to the leader. So does any other command if the leader is known. The client follows NOTLEADER
     * redirects and retries after NOLEADER. A command that changes nothing is also repeated if a connection breaks, or
     * if the reply takes longer than about a second. Any other command runs at most once. The time of a BLOCK option is
     * added to that second and to the timeout, and BLOCK 0 waits indefinitely.
     *
     * @param arguments the command name, followed by its arguments.
     * @return the node's reply; an error reply is returned, not thrown.
     * @throws IllegalArgumentException if the command is APPEND, APPENDIF or TAIL.
     * @throws AccessException if the nodes deny this client all access.
     * @throws UncertainException if a change may or may not take effect. XADD returns the error UNCERTAIN instead, as it
     *     does in {@link #commandsOnce}.
     * @throws UnavailableException if no node served the command within the timeout, or the client is closed. The command
     *     had no effect.
     */
    public Reply command(byte[]... arguments) {
        Reply refusal = refusal(arguments);
        if (refusal != null) {
            return refusal;
        }
        byte[] frame = Requests.of(arguments);
        long blockNs = BlockTime.ns(arguments);
        if (ReadOnlyCommands.includes(arguments)) {
            return calls().call(CallKind.QUERY, frame, blockNs);
        }
        // A node without a leader holds a change, whose outcome would be needlessly unknown at the timeout.
        return switch (name(arguments)) {
            case "CLIENT", "ERASE" -> calls().call(CallKind.NODE_CHANGE, frame);
            case "TRANSFER", "ADD", "REMOVE", "REPLACE" -> calls().call(CallKind.ADMINISTRATION, frame);
            case "XADD" -> calls().pipeline(CallKind.CHANGE, List.of(frame), 0).get(0);
            default -> calls().call(CallKind.CHANGE, frame, blockNs);
        };
    }

    /**
     * Pipelines commands to the leader, and runs each at most once. Use it for commands that are not idempotent, such as
     * XADD. A command is sent again only after NOTLEADER or NOLEADER, and never out of order. The call stops waiting for a
     * silent leader as soon as another one is elected.
     *
     * @param commands 1 to {@link #MAX_BATCH_ENTRIES} commands with short replies, each as for {@link #command(byte[][])}.
     * @return the replies to the first commands, at least one. If there are fewer replies than commands, the leader has
     *     changed, and the remaining commands had no effect. A command whose outcome is unknown gets the error UNCERTAIN.
     * @throws IllegalArgumentException if the number of commands is invalid, or {@link #command(byte[][])} would not send
     *     one of them.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed. No command had an
     *     effect.
     */
    public List<Reply> commandsOnce(List<byte[][]> commands) {
        checkPipeline(commands);
        final long blockNs = commands.stream()
                .mapToLong(BlockTime::ns)
                .reduce(0, (sum, ns) -> Math.min(sum + ns, Deadlines.NEVER_NS));
        return calls().pipeline(
                        CallKind.CHANGE, commands.stream().map(Requests::of).toList(), blockNs);
    }

    /**
     * Pipelines commands. If none of them changes anything, it uses any node, and may send all of them more than once.
     * Otherwise the leader runs each at most once.
     *
     * @param commands 1 to {@link #MAX_BATCH_ENTRIES} short commands that do not block.
     * @return a reply for each command.
     * @throws IllegalArgumentException if one of them is XADD or blocks, or as for {@link #commandsOnce}.
     * @throws UncertainException if some of the changes may have taken effect. {@link #commandsOnce} tells which.
     * @throws UnavailableException if no node served them within the timeout, or the client is closed. No command had an
     *     effect.
     */
    public List<Reply> commands(List<byte[][]> commands) {
        checkPipeline(commands);
        if (commands.stream().anyMatch(words -> name(words).equals("XADD") || BlockTime.ns(words) > 0)) {
            throw new IllegalArgumentException("use commandsOnce for XADD and for commands that block");
        }
        List<byte[]> frames = commands.stream().map(Requests::of).toList();
        return commands.stream().allMatch(ReadOnlyCommands::includes)
                ? calls().pipeline(CallKind.QUERY, frames, 0)
                : calls().allOnce(frames);
    }

    private static void checkPipeline(List<byte[][]> commands) {
        if (commands.isEmpty() || commands.size() > MAX_BATCH_ENTRIES) {
            throw new IllegalArgumentException(commands.size() + " commands: must be 1 to " + MAX_BATCH_ENTRIES);
        }
        for (byte[][] arguments : commands) {
            Reply.Failure refusal = refusal(arguments);
            if (refusal != null) {
                throw new IllegalArgumentException(refusal.message());
            }
        }
    }

    /**
     * Runs stream commands and appends on the leader as one transaction, at most once.
     *
     * @param commands at most 20,000, without MULTI and EXEC. A node with little memory accepts fewer.
     * @return the reply to EXEC, the error that aborted the transaction, or the error UNCERTAIN.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed.
     */
    public Reply transaction(List<byte[][]> commands) {
        if (commands.size() > MAX_TRANSACTION_COMMANDS
                || commands.stream().anyMatch(words -> name(words).matches("MULTI|EXEC|DISCARD|RESET|QUIT"))) {
            throw new IllegalArgumentException("expected at most " + MAX_TRANSACTION_COMMANDS
                    + " commands, none of which starts or ends a transaction");
        }
        // A node without streams might refuse MULTI, and still run the appends.
        Reply probe = command("DBSIZE");
        return probe instanceof Reply.Failure
                ? probe
                : calls().transaction(commands.stream().map(Requests::of).toList());
    }

    /** Null if the command may be sent as it is. */
    private static Reply.Failure refusal(byte[][] arguments) {
        String word = name(arguments);
        if (word.equals("SELECT") && arguments.length == 2 && !Arrays.equals(arguments[1], new byte[] {'0'})) {
            // A node would refuse the later commands of whichever calls share that connection.
            return new Reply.Failure("ERR index must be 0, the only database: nothing was sent");
        }
        return switch (word) {
            case "APPEND", "APPENDIF" -> throw new IllegalArgumentException(word + ": use append or appendIf");
            case "TAIL" -> throw new IllegalArgumentException("TAIL: use tail");
            case "AUTH", "HELLO", "MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH", "SUBSCRIBE", "PSUBSCRIBE" ->
                new Reply.Failure("ERR " + word
                        + " applies to a single connection, but this client uses several: nothing was sent");
            default -> null;
        };
    }

    private static String name(byte[][] arguments) {
        return new String(arguments[0], StandardCharsets.UTF_8).toUpperCase(Locale.ROOT);
    }

    /**
     * Opens a tail, which reads the log from an index and follows it as it grows. An index below 1 means the oldest
     * remaining entry. This method returns immediately, and the tail connects when the first entry is requested. The
     * tail remains usable after the client is closed.
     */
    public LogTail tail(long from) {
        return new LogTail(finder, refresh, callTime.timeoutNs(), from);
    }

    /**
     * Delivers every committed entry from an index onward to a listener, one at a time. The listener runs on its own
     * daemon thread, which does not keep the JVM alive. The subscription resumes automatically after node failures, and
     * ends with a logged error if the listener throws or the next entry has been trimmed; see
     * {@link Subscription#ended}. It keeps running after the client is closed.
     */
    public Subscription tail(long from, TailListener listener) {
        return new Subscription(tail(from), listener);
    }

    /**
     * Like {@link #tail(long)}, but starts at the first remaining entry whose timestamp is not before {@code from}.
     * After its first entry, the tail resumes by index.
     */
    public LogTail tail(Instant from) {
        return new LogTail(finder, refresh, callTime.timeoutNs(), from);
    }

    /** Like {@link #tail(long, TailListener)}, but starts as {@link #tail(Instant)} does. */
    public Subscription tail(Instant from, TailListener listener) {
        return new Subscription(tail(from), listener);
    }

    /**
     * Opens a tail at the end of the log. Unlike {@link #tail(long)}, this method blocks and can fail as {@link #last}
     * does. The tail delivers every entry that is committed after this method returns.
     */
    public LogTail tailFromEnd() {
        return tail(last() + 1);
    }

    /** Like {@link #tail(long, TailListener)}, but starts as {@link #tailFromEnd()} does. */
    public Subscription tailFromEnd(TailListener listener) {
        return new Subscription(tailFromEnd(), listener);
    }

    /**
     * Resumes reading after a stored {@link LogTail#checkpoint()}. The tail first verifies that the log still holds that
     * entry, and throws a {@link HistoryChangedException} if it does not.
     */
    public LogTail tailAfter(Position position) {
        return new LogTail(finder, refresh, callTime.timeoutNs(), position);
    }

    /** Like {@link #tail(long, TailListener)}, but resumes and verifies as {@link #tailAfter(Position)} does. */
    public Subscription tailAfter(Position position, TailListener listener) {
        return new Subscription(tailAfter(position), listener);
    }

    /**
     * Stops accepting appends, and waits up to one second for pending ones. After that, unsent appends fail with an
     * {@link UnavailableException}, appends in flight fail with an {@link UncertainException}, and a warning is logged.
     * Other calls in progress may run until their timeout, and new calls are rejected. Tails are not affected. An
     * unnamed writer is unregistered, but a named one keeps its last number.
     *
     * <p>This method can be called from any thread, but does not wait on the client's I/O thread. Calling it again has
     * no effect.
     */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            refresh.release();
        }
        pipeline.close();
        calls.close();
    }

    /** Returns new connections with this client's settings. They outlive the client, so the caller closes them. */
    JobConnections newJobConnections() {
        cluster.survivor().check();
        return new JobConnections(cluster.verifiedAddresses(), access, timeout());
    }

    Duration timeout() {
        return Duration.ofNanos(callTime.timeoutNs());
    }

    /** For tests. */
    Cluster cluster() {
        return cluster;
    }

    private NodeCalls calls() {
        checkOpen();
        return calls;
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new UnavailableException("the client is closed");
        }
        appends.checkMayBlock();
    }

    /** Configures and creates clients. A builder is not thread-safe, but it can be reused. */
    public static final class Builder {
        private static final long DEFAULT_MAX_INFLIGHT_BYTES = 16L * 1024 * 1024;

        private List<ServerAddress> servers = ServerAddress.parseList(DEFAULT_SERVERS);
        private Duration timeout = DEFAULT_TIMEOUT;
        private boolean timeoutIsOfIdleness;
        private long maxInflightBytes = DEFAULT_MAX_INFLIGHT_BYTES;
        private String writerName;
        private boolean isPlain;
        private boolean hasTlsUrls;
        private Access access = Access.ANONYMOUS;
        private Path tlsCa;
        private Path tlsCert;
        private Path tlsKey;
        private SSLContext tls;

        private Builder() {}

        /**
         * Sets the nodes to contact first; the client discovers the others. The default is
         * {@link QuorumLogClient#DEFAULT_SERVERS}.
         *
         * @param list one or more {@code host:port} addresses separated by commas, with IPv6 addresses in brackets.
         *     They can also be {@code redis://} URLs, or {@code rediss://} URLs, which turn on TLS.
         * @throws IllegalArgumentException if the list is invalid; the message gives the reason.
         */
        public Builder servers(String list) {
            final ServerUrls urls = ServerUrls.parse(list);
            servers = ServerAddress.parseList(urls.addresses());
            hasTlsUrls = urls.hasTls();
            return this;
        }

        /**
         * Takes the servers, the user and the TLS settings from the variables that the CLI reads, such as {@code QUORUMLOG_SERVERS}. Later
         * calls override them.
         *
         * @param variables usually {@link System#getenv()}.
         * @throws IllegalArgumentException if a variable is invalid.
         */
        public Builder environment(Map<String, String> variables) {
            final AccessOptions options = AccessOptions.of(Map.of(), variables, user -> null);
            final String list = variables.getOrDefault("QUORUMLOG_SERVERS", "");
            access = options.access();
            return list.isEmpty() ? this : servers(list);
        }

        /**
         * Sets the maximum duration of a call. The default is {@link QuorumLogClient#DEFAULT_TIMEOUT}. The wait time of
         * a blocking read is added to it.
         *
         * @throws IllegalArgumentException if the timeout is not positive.
         */
        public Builder timeout(Duration timeout) {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException("timeout " + timeout + ": must be greater than 0");
            }
            this.timeout = timeout;
            timeoutIsOfIdleness = false;
            return this;
        }

        /**
         * Sets an idle timeout, which replaces {@link #timeout}. A call fails when no data has been exchanged with the
         * nodes for this long, and has no time limit while it makes progress. Use this for work that must complete over
         * a slow network, such as importing a file.
         *
         * @throws IllegalArgumentException if the timeout is not positive.
         */
        public Builder idleTimeout(Duration timeout) {
            timeout(timeout);
            timeoutIsOfIdleness = true;
            return this;
        }

        /**
         * Limits the total size of appends in flight. The default is 16 MiB. Each append counts as its size plus 1 KiB,
         * so the default allows about 16,000 small appends. The timeout also applies to the last append in the queue.
         * An append that exceeds the limit is sent on its own.
         *
         * @throws IllegalArgumentException if the limit is less than 1.
         */
        public Builder maxInflightBytes(long maxInflightBytes) {
            if (maxInflightBytes < 1) {
                throw new IllegalArgumentException("maxInflightBytes " + maxInflightBytes + ": must be at least 1");
            }
            this.maxInflightBytes = maxInflightBytes;
            return this;
        }

        /**
         * Makes the client a named writer, which can resume after a crash of its own process. Its appends carry your
         * sequence numbers: see {@link QuorumLogClient#append(long, byte[])} and {@link QuorumLogClient#lastAppended}.
         * The cluster remembers the name until WRITEREND frees it. The client that registers a name last holds it, and
         * earlier ones fail with a {@link WriterReplacedException}.
         *
         * @param name 1 to 64 printable ASCII characters without spaces.
         * @throws IllegalArgumentException if the name is invalid.
         */
        public Builder writer(String name) {
            if (!name.matches("[!-~]{1,64}")) {
                throw new IllegalArgumentException(
                        "writer name '" + name + "': must be 1 to 64 printable ASCII characters without spaces");
            }
            writerName = name;
            isPlain = false;
            return this;
        }

        /**
         * Appends without a writer, which replaces {@link #writer}. The client registers nothing, and an append that is
         * in flight during a failover ends with an {@link UncertainException}.
         */
        public Builder plain() {
            writerName = null;
            isPlain = true;
            return this;
        }

        /**
         * Sets the user name and password with which the client authenticates each connection. A node that rejects them
         * is skipped as long as other nodes accept them. If none does, calls fail with an {@link AccessException}.
         *
         * @throws IllegalArgumentException if the name or the password is null or empty.
         */
        public Builder user(String name, String password) {
            access = access.withUser(name, password);
            return this;
        }

        /**
         * Authenticates as the user {@code default}, like a Redis client that has only a password. If a node rejects
         * the password but serves this client anyway, anonymously or based on its certificate, the client continues.
         *
         * @throws IllegalArgumentException if the password is null or empty.
         */
        public Builder password(String password) {
            access = access.withPassword(password);
            return this;
        }

        /**
         * Enables TLS and trusts the CA certificates in a file. A node's certificate must be issued by one of these
         * CAs, and must match the host that the client connects to. The file is reloaded for new connections when it
         * changes.
         *
         * @param file CA certificates in PEM format.
         */
        public Builder tlsCa(Path file) {
            tlsCa = file;
            return this;
        }

        /**
         * Enables TLS and presents a client certificate. The files are reloaded when they change, so the certificate
         * can be renewed without a restart. Without {@link #tlsCa}, the nodes' certificates are verified against Java's
         * default trust store.
         *
         * @param cert the certificate in PEM format, followed by any intermediate certificates.
         * @param key the unencrypted private key in PEM format.
         */
        public Builder tlsCertificate(Path cert, Path key) {
            tlsCert = cert;
            tlsKey = key;
            return this;
        }

        /**
         * Enables TLS with custom keys and trusted CAs. Pass {@code SSLContext.getDefault()} to use Java's default
         * trust store. The client still verifies that a node's certificate matches its host.
         */
        public Builder tls(SSLContext context) {
            tls = context;
            return this;
        }

        /**
         * Creates a client, which connects on first use, or after 30 seconds to learn the members.
         *
         * @throws IllegalArgumentException if a TLS file can't be used; the message gives the file and the reason.
         * @throws UncheckedIOException if the process has run out of file descriptors.
         */
        public QuorumLogClient build() {
            return new QuorumLogClient(this, accessWithTls());
        }

        /**
         * Creates the connections of the job library, with the servers, the user and the TLS settings of this builder. Its
         * timeout counts as an {@link #idleTimeout}.
         *
         * @throws IllegalArgumentException if a TLS file can't be used; the message gives the file and the reason.
         */
        public JobConnections buildForJobs() {
            return new JobConnections(servers, accessWithTls(), timeout);
        }

        private Access accessWithTls() {
            boolean hasFiles = tlsCa != null || tlsCert != null || tlsKey != null;
            if (tls != null) {
                if (hasFiles) {
                    throw new IllegalArgumentException("tls can't be combined with tlsCa or tlsCertificate");
                }
                return access.withTls(tls);
            }
            if (!hasFiles) {
                return hasTlsUrls ? access.requiringTls() : access;
            }
            if (tlsCert == null != (tlsKey == null)) {
                throw new IllegalArgumentException(
                        "tlsCertificate needs both a certificate and a key, but one is null");
            }
            try {
                return access.withTls(new TlsFiles(tlsCert, tlsKey, tlsCa));
            } catch (IOException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
    }
}

package io.quorumlog.client;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * A client for a quorumlog cluster. It is thread-safe, and one instance is enough for a whole application.
 *
 * <p>The client discovers the leader and follows it through failovers. It retries requests that are known not to have
 * been executed, within one timeout per call. It never retries an append whose outcome is unknown, and throws an
 * {@link UncertainException} instead. If the nodes deny the client access, a call fails immediately with an
 * {@link AccessException}.
 *
 * <p>Calls that contact a node block until the node replies, except for {@link #appendAsync} and
 * {@link #appendIfAsync}. Blocking calls can be interrupted. An interrupted call throws an {@link UncertainException}
 * if an append or a transfer was in flight, and otherwise an {@link UnavailableException}. The thread's interrupt
 * status remains set. On the client's I/O thread, blocking calls throw an {@link IllegalStateException} and send
 * nothing.
 *
 * <p>All appends, blocking or not, share one connection to the leader. They are appended in call order as long as the
 * leader does not change. Futures are completed on the client's I/O thread, so their callbacks must not block.
 */
public final class QuorumLogClient implements AutoCloseable {
    /** The largest payload that a node can be configured to accept, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = 16 * 1024 * 1024;

    /** The default nodes to contact first: the three that {@code scripts/cluster start} starts. */
    public static final String DEFAULT_SERVERS = "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502";

    /** The default timeout of a call: 5 seconds. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private final LeaderFinder finder;
    private final NodeCalls calls;
    private final AppendPipeline pipeline;
    private final CallTime callTime;
    private volatile boolean closed;

    private QuorumLogClient(Builder builder, Access access) {
        this.callTime = CallTime.of(builder.timeout, builder.timeoutIsOfIdleness);
        this.finder = new LeaderFinder(builder.servers, access);
        this.calls = new NodeCalls(finder, callTime);
        try {
            this.pipeline = new AppendPipeline(finder, callTime, builder.maxInflightBytes);
        } catch (IOException e) {
            throw new UncheckedIOException("can't open a selector", e);
        }
    }

    /**
     * Creates a client with the {@link Builder}'s defaults. The client connects on first use.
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
     */
    public long append(byte[] payload) {
        return submitAndWait(Requests.append(checkedPayload(payload)));
    }

    /**
     * Like {@link #append}, but appends only if the log's last client entry has index {@code last}.
     *
     * @param last 0 or greater; 0 means that the log must be empty.
     * @throws ConflictException if the last client entry has a different index. Nothing was appended.
     */
    public long appendIf(long last, byte[] payload) {
        return submitAndWait(Requests.appendIf(last, checkedPayload(payload)));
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
        return pipeline.submit(Requests.append(checkedPayload(payload)));
    }

    /**
     * Combines {@link #appendIf} and {@link #appendAsync}: appends conditionally, without waiting for the commit.
     * Conditions are checked, and entries appended, in call order.
     *
     * @return a future that completes with the index, or with an exception that {@link #appendIf} would throw.
     */
    public CompletableFuture<Long> appendIfAsync(long last, byte[] payload) {
        return pipeline.submit(Requests.appendIf(last, checkedPayload(payload)));
    }

    /**
     * Reads committed entries with an index of at least {@code from}, oldest first. The list is empty if the node that
     * replies has no such entries yet. That node may be a lagging follower; use {@link #last} to find the end of the
     * log.
     *
     * @param from 0 or greater; 0 means the oldest remaining entry.
     * @param count 1 or greater.
     * @return at most {@code count} entries. Fewer are returned if their total size would exceed 4 MiB, or if the
     *     network is too slow to deliver them in time.
     * @throws TrimmedException if the entry at {@code from} has been trimmed.
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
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
        long endNs = Deadlines.after(Duration.ofMillis(blockMs));
        while (true) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
            long sliceMs = Math.max(0, Math.min(Requests.SLICE_MS, leftMs));
            List<Entry> entries = Replies.entries(calls().read(Requests.read(from, count, sliceMs), sliceMs));
            if (!entries.isEmpty() || leftMs <= sliceMs) {
                checkPlace(from, entries);
                return entries;
            }
        }
    }

    /** Like {@link #read(long, int)}, but waits up to {@code wait} for the first entry, in addition to the timeout. */
    public List<Entry> read(long from, int count, Duration wait) {
        return read(from, count, TimeUnit.NANOSECONDS.toMillis(Deadlines.ns(wait)));
    }

    /**
     * Throws if the cluster was replaced by a new one, and the new log ends before {@code from}. The caller would wait
     * there for an index that is yet to come, and miss all entries before it.
     */
    private void checkPlace(long from, List<Entry> entries) {
        if (!entries.isEmpty() || !finder.isClusterReplaced()) {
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
        return Replies.number(calls().leader(Requests.LAST, true));
    }

    /**
     * Returns a node's STATUS keys and values, in order. The client queries the leader if it is known and reachable,
     * and otherwise another node.
     *
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public Map<String, String> status() {
        return Replies.status(calls().any(Requests.STATUS));
    }

    /**
     * Returns the leader according to the node that replies, or an empty result if that node knows of no leader.
     *
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public Optional<Leader> leader() {
        return Replies.leader(calls().any(Requests.LEADER));
    }

    /**
     * Returns the cluster's members according to the node that replies.
     *
     * @throws UnavailableException if no node replied within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply is malformed.
     */
    public List<Member> members() {
        return Replies.members(calls().any(Requests.MEMBERS));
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
        Replies.checked(calls().leader(Requests.of("TRANSFER", Integer.toString(memberId)), false));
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
        return Replies.number(calls().leader(Requests.of("TRIM", Long.toString(index)), false));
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
     * <p>The command goes to the leader if it is known, and otherwise to any node. The client follows NOTLEADER
     * redirects and retries after NOLEADER. The command may be sent more than once if a connection breaks or if the
     * reply takes longer than about a second, as with a blocking READ.
     *
     * @param arguments the command name, followed by its arguments.
     * @return the node's reply; an error reply is returned, not thrown.
     * @throws IllegalArgumentException if the command is APPEND, APPENDIF or TAIL.
     * @throws AccessException if the nodes deny this client all access.
     * @throws UnavailableException if no node replied within the timeout, or the client is closed. Unlike with other
     *     methods, a node may have executed the command.
     */
    public Reply command(byte[]... arguments) {
        String word = new String(arguments[0], StandardCharsets.UTF_8).toUpperCase(Locale.ROOT);
        switch (word) {
            case "APPEND", "APPENDIF" -> throw new IllegalArgumentException(word + ": use append or appendIf");
            case "TAIL" -> throw new IllegalArgumentException("TAIL: use tail");
            case "AUTH", "HELLO", "MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH", "SUBSCRIBE", "PSUBSCRIBE" -> {
                return new Reply.Failure("ERR " + word
                        + " applies to a single connection, but this client uses several: nothing was sent");
            }
            default -> {
                return calls().any(Requests.of(arguments));
            }
        }
    }

    /**
     * Opens a tail, which reads the log from an index and follows it as it grows. An index below 1 means the oldest
     * remaining entry. This method returns immediately, and the tail connects when the first entry is requested. The
     * tail remains usable after the client is closed.
     */
    public LogTail tail(long from) {
        return new LogTail(finder, callTime.timeoutNs(), from);
    }

    /**
     * Delivers every committed entry from an index onward to a listener, one at a time. The listener runs on its own
     * daemon thread, which does not keep the JVM alive. The subscription resumes automatically after node failures, and
     * ends if the next entry has been trimmed. It keeps running after the client is closed.
     */
    public Subscription tail(long from, TailListener listener) {
        return new Subscription(tail(from), listener);
    }

    /**
     * Resumes reading after a stored {@link LogTail#checkpoint()}. The tail first verifies that the log still holds that
     * entry, and throws a {@link HistoryChangedException} if it does not.
     */
    public LogTail tailAfter(Position position) {
        return new LogTail(finder, callTime.timeoutNs(), position);
    }

    /** Like {@link #tail(long, TailListener)}, but resumes and verifies as {@link #tailAfter(Position)} does. */
    public Subscription tailAfter(Position position, TailListener listener) {
        return new Subscription(tailAfter(position), listener);
    }

    /**
     * Stops accepting appends, and waits up to one second for pending ones. After that, unsent appends fail with an
     * {@link UnavailableException}, appends in flight fail with an {@link UncertainException}, and a warning is logged.
     * Other calls in progress may run until their timeout, and new calls are rejected. Tails are not affected.
     *
     * <p>This method can be called from any thread, but does not wait on the client's I/O thread. Calling it again has
     * no effect.
     */
    @Override
    public void close() {
        closed = true;
        pipeline.close();
        calls.close();
    }

    private static byte[] checkedPayload(byte[] payload) {
        if (payload.length > MAX_PAYLOAD_BYTES) {
            throw new TooBigException(
                    "the payload of " + payload.length + " bytes exceeds the maximum of " + MAX_PAYLOAD_BYTES);
        }
        return payload;
    }

    private long submitAndWait(byte[] frame) {
        checkMayBlock();
        try {
            return pipeline.submit(frame).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncertainException("interrupted before the leader answered");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof QuorumLogException cause) {
                cause.fillInStackTrace(); // of this thread, not the client's; only this caller has the exception
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private NodeCalls calls() {
        checkOpen();
        return calls;
    }

    private void checkOpen() {
        if (closed) {
            throw new UnavailableException("the client is closed");
        }
        checkMayBlock();
    }

    private void checkMayBlock() {
        if (pipeline.isOwnThread()) {
            throw new IllegalStateException(
                    "blocking calls are not allowed on the client's I/O thread: they would delay all appends");
        }
    }

    /** Configures and creates clients. A builder is not thread-safe, but it can be reused. */
    public static final class Builder {
        private static final long DEFAULT_MAX_INFLIGHT_BYTES = 16L * 1024 * 1024;

        private List<ServerAddress> servers = ServerAddress.parseList(DEFAULT_SERVERS);
        private Duration timeout = DEFAULT_TIMEOUT;
        private boolean timeoutIsOfIdleness;
        private long maxInflightBytes = DEFAULT_MAX_INFLIGHT_BYTES;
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
         * @throws IllegalArgumentException if the list is invalid; the message gives the reason.
         */
        public Builder servers(String list) {
            servers = ServerAddress.parseList(list);
            return this;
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
         * Creates a client, which connects on first use.
         *
         * @throws IllegalArgumentException if a TLS file can't be used; the message gives the file and the reason.
         * @throws UncheckedIOException if the process has run out of file descriptors.
         */
        public QuorumLogClient build() {
            return new QuorumLogClient(this, accessWithTls());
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
                return access;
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

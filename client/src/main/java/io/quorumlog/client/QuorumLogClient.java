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
 * A client of a quorumlog cluster. Thread-safe; one for a whole program is enough.
 *
 * <p>The client finds the leader by itself and follows it when it changes. It repeats a request that certainly was not
 * carried out, all within one timeout a call. It never repeats an append whose outcome is unknown: such a call ends in
 * an {@link UncertainException}. If the nodes refuse the client itself, a call ends in an {@link AccessException} at once.
 *
 * <p>Calls that ask a node block until it answers, except {@link #appendAsync} and {@link #appendIfAsync}. They may be
 * interrupted. An interrupted call throws an {@link UncertainException} if an append or a transfer was under way, else
 * an {@link UnavailableException}, and the thread's interrupt status stays set. On the client's own thread, calls that
 * block throw an {@link IllegalStateException} and send nothing.
 *
 * <p>All appends, blocking or not, share one connection to the leader. They keep the order of their calls as long as
 * the leader does not change. Futures are completed on the client's own thread, so the actions that depend on them must
 * not block.
 */
public final class QuorumLogClient implements AutoCloseable {
    /** Largest payload that any node can be set to accept, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = 16 * 1024 * 1024;

    /** Nodes that a client asks first unless others are set: the three of {@code scripts/cluster start}. */
    public static final String DEFAULT_SERVERS = "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502";

    /** Longest time that a call takes unless set otherwise: 5 s. */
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
            throw new UncheckedIOException("no selector", e);
        }
    }

    /**
     * Makes a client with the {@link Builder}'s defaults. It connects when it has something to do.
     *
     * @param servers as for {@link Builder#servers}.
     * @throws IllegalArgumentException if the list is wrong; the message names the mistake.
     * @throws UncheckedIOException if the process has no file descriptor left.
     */
    public static QuorumLogClient connect(String servers) {
        return builder().servers(servers).build();
    }

    /** A builder, for programs that set more than the servers. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Appends an entry and waits until it is committed.
     *
     * @param payload of 0 to {@link #MAX_PAYLOAD_BYTES} bytes; the nodes may be set to take fewer.
     * @return the entry's index.
     * @throws UncertainException if the entry may or may not be in the log: no answer came in time, or the call was
     *     interrupted meanwhile. All other exceptions mean that it is not in the log, and will not be.
     * @throws TooBigException if the payload is larger than the nodes accept.
     * @throws UnavailableException if no leader took the entry within the timeout, there was no room for it (see
     *     {@link #appendAsync}), or the client is closed.
     * @throws ServerErrorException if the leader refuses the entry for another reason.
     */
    public long append(byte[] payload) {
        return submitAndWait(Requests.append(checkedPayload(payload)));
    }

    /**
     * Like {@link #append}, but only if the log's last client entry has index {@code last}.
     *
     * @param last 0 or more; 0 means that the log must be empty.
     * @throws ConflictException if the last client entry has another index. Nothing was appended.
     */
    public long appendIf(long last, byte[] payload) {
        return submitAndWait(Requests.appendIf(last, checkedPayload(payload)));
    }

    /**
     * Appends an entry without waiting until it is committed. While more than {@link Builder#maxInflightBytes} are in
     * flight, the call waits for room, within the timeout; on the client's own thread it does not wait.
     *
     * @param payload as for {@link #append}; copied before the call returns.
     * @return completed within the timeout, with the index, or exceptionally with what {@link #append} throws. To
     *     cancel it does not take the append back.
     * @throws TooBigException if no node could accept it.
     * @throws UnavailableException if there was no room for it, the wait for room was interrupted, or the client is
     *     closed.
     */
    public CompletableFuture<Long> appendAsync(byte[] payload) {
        return pipeline.submit(Requests.append(checkedPayload(payload)));
    }

    /**
     * Like {@link #appendIf}, but does not wait until the entry is committed, as {@link #appendAsync}. Entries are
     * appended, and conditions checked, in the order of the calls.
     *
     * @return completed with the index, or exceptionally with what {@link #appendIf} throws.
     */
    public CompletableFuture<Long> appendIfAsync(long last, byte[] payload) {
        return pipeline.submit(Requests.appendIf(last, checkedPayload(payload)));
    }

    /**
     * Reads committed entries with an index of at least {@code from}, oldest first. The list is empty if the node that
     * answers knows of none yet. That node may be a follower that lags behind; {@link #last} says how far the log goes.
     *
     * @param from 0 or more; 0 means from the first entry there is.
     * @param count 1 or more.
     * @return at most {@code count} entries. There are fewer if they would exceed 4 MiB together, or if the line
     *     carries no more in time.
     * @throws TrimmedException if the entry at {@code from} is trimmed.
     * @throws UnavailableException if no node answered within the timeout, or the client is closed.
     * @throws ServerErrorException if a node refuses, for example because {@code from} or {@code count} is too small.
     */
    public List<Entry> read(long from, int count) {
        return read(from, count, 0);
    }

    /**
     * Like {@link #read(long, int)}, but waits for the first entry, in addition to the timeout.
     *
     * @param blockMs how long to wait, in milliseconds. 0 or less: not at all, while 0 means for ever in the protocol.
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
            throw new UnavailableException("the cluster was set up anew, and its log ends at entry " + last + ": entry "
                    + from + " belongs to the old one");
        }
    }

    /**
     * Index of the last committed client entry; 0 if there is none. A majority of the members confirms it during the
     * call.
     *
     * @throws UnavailableException if no leader answered within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply does not have the expected form.
     */
    public long last() {
        return Replies.number(calls().leader(Requests.LAST, true));
    }

    /**
     * What a node says of itself: the keys of STATUS and their values, in order. The leader is asked, if it is known
     * and answers; otherwise another node.
     *
     * @throws UnavailableException if no node answered within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply does not have the expected form.
     */
    public Map<String, String> status() {
        return Replies.status(calls().any(Requests.STATUS));
    }

    /**
     * The leader, as far as the node that is asked knows; empty if it knows of none.
     *
     * @throws UnavailableException if no node answered within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply does not have the expected form.
     */
    public Optional<Leader> leader() {
        return Replies.leader(calls().any(Requests.LEADER));
    }

    /**
     * The cluster's members, as a node sees them.
     *
     * @throws UnavailableException if no node answered within the timeout, or the client is closed.
     * @throws ServerErrorException if the node's reply does not have the expected form.
     */
    public List<Member> members() {
        return Replies.members(calls().any(Requests.MEMBERS));
    }

    /**
     * Hands the leadership to another member, and returns when that member leads.
     *
     * @param memberId 1 to 65535; the leader's own id does nothing.
     * @throws ServerErrorException if the member can't take over, or there is no such member.
     * @throws UncertainException if no answer came, or the call was interrupted meanwhile: the transfer may or may not
     *     happen.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed.
     */
    public void transfer(int memberId) {
        Replies.checked(calls().leader(Requests.of("TRANSFER", Integer.toString(memberId)), false));
    }

    /**
     * Drops the oldest entries: those below an index. To repeat the call does no harm.
     *
     * @param index 1 or more; at most one above the last committed entry, which drops them all.
     * @return index from which on there are entries, which is higher if more was trimmed before.
     * @throws ServerErrorException if the leader refuses, for example because not all members can trim yet.
     * @throws UncertainException if no answer came, or the call was interrupted meanwhile: the entries may or may not be
     *     dropped.
     * @throws UnavailableException if no leader was found within the timeout, or the client is closed.
     */
    public long trim(long index) {
        return Replies.number(calls().leader(Requests.of("TRIM", Long.toString(index)), false));
    }

    /** Sends any command, its words as UTF-8: see {@link #command(byte[][])}. */
    public Reply command(String... words) {
        byte[][] arguments = new byte[words.length][];
        for (int i = 0; i < words.length; i++) {
            arguments[i] = words[i].getBytes(StandardCharsets.UTF_8);
        }
        return command(arguments);
    }

    /**
     * Sends any command but APPEND, APPENDIF and TAIL, which have methods of their own, and those that change what a
     * connection does, which are answered with an error here. The command goes to the leader
     * if one is known, else to any node. If a node answers NOTLEADER, the leader is asked; after NOLEADER the command
     * is repeated. It may be sent more than once: if a connection breaks, or if the answer takes longer than a second
     * or so, as for a READ that blocks.
     *
     * @param arguments the command's word, and its arguments.
     * @return the node's reply; an error reply is returned, not thrown.
     * @throws IllegalArgumentException if it is one of those three.
     * @throws AccessException if the nodes don't serve this client at all.
     * @throws UnavailableException if no node answered within the timeout, or the client is closed. Unlike elsewhere, a
     *     node may have carried the command out.
     */
    public Reply command(byte[]... arguments) {
        String word = new String(arguments[0], StandardCharsets.UTF_8).toUpperCase(Locale.ROOT);
        switch (word) {
            case "APPEND", "APPENDIF" -> throw new IllegalArgumentException(word + ": use append or appendIf");
            case "TAIL" -> throw new IllegalArgumentException("TAIL: use tail");
            case "AUTH", "HELLO", "MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH", "SUBSCRIBE", "PSUBSCRIBE" -> {
                return new Reply.Failure(
                        "ERR " + word + " concerns a connection, and this client has several: nothing was sent");
            }
            default -> {
                return calls().any(Requests.of(arguments));
            }
        }
    }

    /**
     * Reads the log from an index on, and goes on as it grows. An index below 1 means from the first entry there is.
     * Returns at once: the tail connects when it is asked for an entry. The client may be closed before the tail.
     */
    public LogTail tail(long from) {
        return new LogTail(finder, callTime.timeoutNs(), from);
    }

    /**
     * Gives every committed entry from an index on to a listener, one after the other. The listener has a thread of its
     * own, a daemon, which does not keep the program alive. The subscription goes on by itself when nodes fail and come
     * back. It ends if the entry that comes next is trimmed. The client may be closed before it.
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
     * Takes no more appends, and waits up to a second for those under way. After that, appends that were not sent end
     * in an {@link UnavailableException}, those in flight in an {@link UncertainException}, and a warning is logged.
     * Other calls that are under way may still take their time, and later ones are refused. Tails go on.
     *
     * <p>May be called from any thread; on the client's own thread it does not wait. A second call does nothing.
     */
    @Override
    public void close() {
        closed = true;
        pipeline.close();
        calls.close();
    }

    private static byte[] checkedPayload(byte[] payload) {
        if (payload.length > MAX_PAYLOAD_BYTES) {
            throw new TooBigException(payload.length + " bytes: no node accepts more than " + MAX_PAYLOAD_BYTES);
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
            throw new IllegalStateException("a blocking call on the client's own thread would delay all appends");
        }
    }

    /** Sets up a client. Used by one thread at a time; may build several clients. */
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
         * Nodes to ask first; {@link QuorumLogClient#DEFAULT_SERVERS} unless set. The client finds the others itself.
         *
         * @param list {@code host:port} separated by commas, IPv6 in brackets; at least one.
         * @throws IllegalArgumentException if the list is wrong; the message names the mistake.
         */
        public Builder servers(String list) {
            servers = ServerAddress.parseList(list);
            return this;
        }

        /**
         * Longest time that a call takes, whatever happens; {@link QuorumLogClient#DEFAULT_TIMEOUT} unless set. The
         * time for which a read is told to wait comes on top.
         *
         * @throws IllegalArgumentException if it is not more than 0.
         */
        public Builder timeout(Duration timeout) {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException("timeout " + timeout + ": must be more than 0");
            }
            this.timeout = timeout;
            timeoutIsOfIdleness = false;
            return this;
        }

        /**
         * Replaces {@link #timeout}. A call ends when nothing has moved between client and nodes for this long, and may
         * take any time while something moves. For programs that must get through over a slow line, such as one that
         * loads a file.
         *
         * @throws IllegalArgumentException if it is not more than 0.
         */
        public Builder idleTimeout(Duration timeout) {
            timeout(timeout);
            timeoutIsOfIdleness = true;
            return this;
        }

        /**
         * Most bytes of appends in flight; 16 MiB unless set. Each append counts 1 KiB more than its bytes, so the
         * default is some 16,000 small ones. The last of them must be answered within the timeout, too. An append that
         * is larger than this goes alone.
         *
         * @throws IllegalArgumentException if it is less than 1.
         */
        public Builder maxInflightBytes(long maxInflightBytes) {
            if (maxInflightBytes < 1) {
                throw new IllegalArgumentException("maxInflightBytes " + maxInflightBytes + ": must be at least 1");
            }
            this.maxInflightBytes = maxInflightBytes;
            return this;
        }

        /**
         * Who the client is, for nodes that have users. The client says so on each connection. A node that refuses it
         * is left out as long as others serve; if none does, calls end in an {@link AccessException}.
         *
         * @throws IllegalArgumentException if the name or the password is null or empty.
         */
        public Builder user(String name, String password) {
            access = access.withUser(name, password);
            return this;
        }

        /**
         * Logs in as the user {@code default}, as Redis clients do that have only a password. If a node refuses the
         * password but serves this client anyway, anonymously or by its certificate, the client continues.
         *
         * @throws IllegalArgumentException if the password is null or empty.
         */
        public Builder password(String password) {
            access = access.withPassword(password);
            return this;
        }

        /**
         * Speaks TLS with nodes whose certificates are signed by one of these, and are for the hosts by which the client
         * calls the nodes. The file is read again when it changes, for connections that begin then.
         *
         * @param file certificates in PEM.
         */
        public Builder tlsCa(Path file) {
            tlsCa = file;
            return this;
        }

        /**
         * Speaks TLS, and is known by a certificate. The files are read again when they change, so that a certificate
         * is renewed without a restart. Without {@link #tlsCa}, the nodes' certificates must be signed by somebody whom
         * Java trusts.
         *
         * @param cert the certificate in PEM, behind it those that lead to its signer.
         * @param key its key in PEM, not encrypted.
         */
        public Builder tlsCertificate(Path cert, Path key) {
            tlsCert = cert;
            tlsKey = key;
            return this;
        }

        /**
         * Speaks TLS with keys and signers of the program's own choice; {@code SSLContext.getDefault()} trusts whom Java
         * trusts. The client still checks that a node's certificate is for its host.
         */
        public Builder tls(SSLContext context) {
            tls = context;
            return this;
        }

        /**
         * Starts a client; it connects when it has something to do.
         *
         * @throws IllegalArgumentException if a file for TLS can't be used; the message names file and reason.
         * @throws UncheckedIOException if the process has no file descriptor left.
         */
        public QuorumLogClient build() {
            return new QuorumLogClient(this, accessWithTls());
        }

        private Access accessWithTls() {
            boolean hasFiles = tlsCa != null || tlsCert != null || tlsKey != null;
            if (tls != null) {
                if (hasFiles) {
                    throw new IllegalArgumentException("tls replaces tlsCa and tlsCertificate: set it or them");
                }
                return access.withTls(tls);
            }
            if (!hasFiles) {
                return access;
            }
            if (tlsCert == null != (tlsKey == null)) {
                throw new IllegalArgumentException("a certificate and its key go together, and one of them is null");
            }
            try {
                return access.withTls(new TlsFiles(tlsCert, tlsKey, tlsCa));
            } catch (IOException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
    }
}

package io.quorumlog.client.internal;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.tls.TlsStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * One connection to one node, used by one thread at a time. Its socket never blocks: each method that waits does so on
 * the connection's own selector and ends at a deadline ({@link System#nanoTime()}). Who has a selector of its own takes
 * the connection over with {@link #moveTo}.
 *
 * <p>A client that is somebody says so in front of its first request, and does not wait for the answer to that.
 *
 * <p>After any exception the connection is of no use but to be closed.
 */
public final class NodeConnection implements AutoCloseable {
    private static final int IN_BYTES = 64 * 1024;

    /** How the errors begin by which a node refuses a client. */
    private static final List<String> REFUSALS =
            List.of("NOAUTH", "WRONGPASS", "NOPERM", "DENIED", "ERR AUTH", "ERR this port speaks TLS only");

    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Is called repeatedly while a request is overdue, and ends the wait by throwing. */
    public interface OverdueCheck {
        void check(NodeConnection connection) throws IOException;
    }

    /** A request is overdue once its node has been silent for this time. */
    public record Watch(long silenceNs, OverdueCheck check) {}

    private final ServerAddress address;
    private final SocketChannel channel;
    private ByteChannel stream; // the same, or TLS on it
    private TlsStream tls; // null: plain
    private long computedNs; // while hands were shaken; the node has not been silent for that time
    private Selector selector;
    private SelectionKey key;
    private final ByteBuffer in = ByteBuffer.allocate(IN_BYTES);
    private final ReplyParser parser = new ReplyParser();
    private int parsed; // of in: what the parser took over
    private byte[] login; // to be sent in front of the first request; null: nothing is
    private final boolean isLoginOptional;
    private boolean isLoginAnswered = true;
    private Reply.Failure loginFailure; // of an optional login; null: there was none
    private long lastHeardNs = System.nanoTime();
    private Map<String, String> status = Map.of();
    private Watch watch; // or null
    private long watchedSinceNs;

    private NodeConnection(
            ServerAddress address, Access.Login login, SocketChannel channel, Selector selector, SelectionKey key) {
        this.address = address;
        this.login = login == null ? null : login.request();
        this.isLoginOptional = login != null && login.isOptional();
        this.channel = channel;
        this.stream = channel;
        this.selector = selector;
        this.key = key;
        in.flip();
    }

    /**
     * Connects. If a name has several addresses, each of them is tried, with an equal share of the time left.
     *
     * @throws IOException if none of them answers by the deadline; its message fits behind the address.
     */
    public static NodeConnection open(ServerAddress address, Access access, long deadlineNs) throws IOException {
        return open(address, access, deadlineNs, null);
    }

    /** Does the same with a {@link #watch} that starts before the connection does. It may be null. */
    public static NodeConnection open(ServerAddress address, Access access, long deadlineNs, Watch watch)
            throws IOException {
        InetAddress[] hosts = NameResolver.resolve(address, deadlineNs);
        IOException trouble = new IOException("no address");
        for (int i = 0; i < hosts.length; i++) {
            long nowNs = System.nanoTime();
            long shareNs = (deadlineNs - nowNs) / (hosts.length - i);
            try {
                return connect(
                        address, access, new InetSocketAddress(hosts[i], address.port()), nowNs + shareNs, watch);
            } catch (InterruptedIOException e) {
                if (!(e instanceof SocketTimeoutException)) {
                    throw e;
                }
                trouble = e;
            } catch (IOException e) {
                trouble = e;
            }
        }
        throw trouble;
    }

    private static NodeConnection connect(
            ServerAddress address, Access access, InetSocketAddress socketAddress, long deadlineNs, Watch watch)
            throws IOException {
        Selector selector = null;
        SocketChannel channel = null;
        try {
            selector = Selector.open();
            channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            channel.connect(socketAddress);
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT);
            NodeConnection connection = new NodeConnection(address, access.login(), channel, selector, key);
            connection.watch(watch);
            while (!channel.finishConnect()) {
                connection.await(SelectionKey.OP_CONNECT, deadlineNs);
            }
            connection.lastHeardNs = System.nanoTime();
            SSLContext context = access.tls();
            if (context != null) {
                connection.beginTls(context, access.verifiesHost(), deadlineNs);
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            closeQuietly(channel);
            closeQuietly(selector);
            throw e;
        }
    }

    private void beginTls(SSLContext context, boolean verifiesHost, long deadlineNs) throws IOException {
        tls = verifiesHost
                ? TlsStream.client(channel, context, address.host(), address.port())
                : TlsStream.clientOfAnyHost(channel, context);
        stream = tls;
        try {
            for (int awaited = shakeHands(); awaited != 0; awaited = shakeHands()) {
                await(awaited, deadlineNs + computedNs);
            }
        } catch (SocketTimeoutException e) {
            throw new SocketTimeoutException("does not answer the TLS handshake");
        } catch (ClosedChannelException e) {
            throw new IOException("closed the connection during the TLS handshake", e);
        } catch (SSLException e) {
            throw TlsTrouble.of(e, address.host());
        }
    }

    /** The first handshake of a process takes some tenths of a second, and more on a busy machine. */
    private int shakeHands() throws IOException {
        long beganNs = System.nanoTime();
        int awaited = tls.handshake();
        computedNs += System.nanoTime() - beganNs;
        return awaited;
    }

    public ServerAddress address() {
        return address;
    }

    /** When the node was last heard of: {@link System#nanoTime()} of its last byte, or of the connection's start. */
    public long lastHeardNs() {
        return lastHeardNs;
    }

    /**
     * Asks the node what it is; {@link #status} has the answer.
     *
     * @throws RefusedException if the node does not serve this client.
     */
    public void greet(long deadlineNs) throws IOException {
        send(Requests.STATUS, deadlineNs + computedNs);
        Reply reply = receive(deadlineNs + computedNs);
        computedNs = 0;
        if (reply instanceof Reply.Failure failure) {
            throw failure.text().startsWith("ERR unknown command")
                    ? new IOException("not a quorumlog node: it does not support STATUS")
                    : trouble(failure);
        }
        if (!(reply instanceof Reply.Bulk text)) {
            throw new IOException("not a quorumlog node: its STATUS reply is not a string");
        }
        status = StatusText.values(text.text());
    }

    /** The keys of STATUS and their values as of {@link #greet}. */
    public Map<String, String> status() {
        return status;
    }

    /** The id of the node's cluster as of {@link #greet}; null or empty if it names none. */
    public String clusterId() {
        return status.get("cluster_id");
    }

    /** Sets when the next request is overdue, and what happens then. */
    public void watch(Watch watch) {
        this.watch = watch;
        watchedSinceNs = System.nanoTime();
    }

    /** Sends all the bytes, or throws. */
    public void send(byte[] frame, long deadlineNs) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(frame);
        if (login != null) {
            bytes = ByteBuffer.wrap(Requests.joined(login, frame));
            login = null;
            isLoginAnswered = false;
        }
        write(bytes);
        while (bytes.hasRemaining() || hasUnwritten()) {
            await(SelectionKey.OP_WRITE, deadlineNs);
            write(bytes);
        }
    }

    /** Waits for the next reply. */
    public Reply receive(long deadlineNs) throws IOException {
        return receive(CallTime.until(deadlineNs), Deadlines.NEVER_NS);
    }

    /** The next reply; waits for each of its bytes no longer than {@code silenceNs}, and not beyond the call's time. */
    public Reply receive(CallTime time, long silenceNs) throws IOException {
        long heardNs = System.nanoTime();
        Reply reply = nextReply();
        while (reply == null) {
            if (read()) {
                heardNs = lastHeardNs;
                time.onMoved(heardNs);
            } else {
                awaitInput(Deadlines.earlier(heardNs + silenceNs, time.endNs()));
            }
            reply = nextReply();
        }
        return reply;
    }

    /** The next reply, which may be as large as the heap allows. A read of a consumer group can return 1,000 messages of any size. */
    public Reply receiveLarge(CallTime time) throws IOException {
        parser.allowLargeReplies(true);
        try {
            return receive(time, Deadlines.NEVER_NS);
        } catch (ReplyParser.TooLargeException | OutOfMemoryError e) {
            parser.discard();
            throw new IOException("the reply is too large for the heap");
        } finally {
            parser.allowLargeReplies(false);
        }
    }

    /** Elements of the reply that has come in part: {@link ReplyParser#takeElements}. */
    public List<Reply> takeElements() {
        return parser.takeElements();
    }

    /** Waits until bytes can be read. */
    public void awaitInput(long deadlineNs) throws IOException {
        await(SelectionKey.OP_READ, deadlineNs);
    }

    /** Writes what the socket takes; never waits. With TLS, the last bytes may still be here: {@link #hasUnwritten}. */
    public int write(ByteBuffer bytes) throws IOException {
        return stream.write(bytes);
    }

    /** Whether bytes that {@link #write} took wait for the socket. Another write, even of nothing, hands them on. */
    public boolean hasUnwritten() {
        return tls != null && tls.hasUnwritten();
    }

    /**
     * Reads what is there; never waits. To be called when {@link #nextReply} has nothing more.
     *
     * @return whether anything came.
     */
    public boolean read() throws IOException {
        in.clear();
        parsed = 0;
        int count = readStream();
        in.flip();
        if (count < 0) {
            throw new EOFException(
                    parser.isInsideReply() ? "connection closed in the middle of a reply" : "connection closed");
        }
        if (count == 0) {
            return false;
        }
        lastHeardNs = System.nanoTime();
        return true;
    }

    private int readStream() throws IOException {
        if (hasUnwritten()) {
            tls.flush(); // TLS may have to answer before it reads on.
        }
        try {
            return stream.read(in);
        } catch (SSLException e) {
            throw TlsTrouble.of(e, address.host()); // A node refuses a client's certificate behind the handshake.
        }
    }

    /**
     * The next whole reply among what was read, or null.
     *
     * @throws RefusedException if the node does not take the client for whom it says to be.
     */
    public Reply nextReply() throws IOException {
        Reply reply = parse();
        if (reply != null && !isLoginAnswered) {
            isLoginAnswered = true;
            checkLogin(reply);
            reply = parse();
        }
        if (loginFailure != null
                && reply instanceof Reply.Failure failure
                && failure.text().startsWith("NOAUTH")) {
            throw trouble(loginFailure);
        }
        return reply;
    }

    private void checkLogin(Reply reply) throws IOException {
        if (reply instanceof Reply.Failure failure) {
            if (!isLoginOptional || !failure.text().startsWith("WRONGPASS")) {
                throw trouble(failure);
            }
            loginFailure = failure;
        }
    }

    /** Only a refusal ends the attempts. Any other error may pass, or come from a server that is no node. */
    private static IOException trouble(Reply.Failure reply) {
        String message = "replied " + reply.text();
        return REFUSALS.stream().anyMatch(reply.text()::startsWith)
                ? new RefusedException(message)
                : new IOException(message);
    }

    private Reply parse() throws IOException {
        try {
            boolean whole = parser.parse(in.array(), parsed, in.limit());
            parsed += parser.consumed();
            return whole ? parser.reply() : null;
        } catch (ReplyParser.MalformedException e) {
            throw new IOException("not a quorumlog node: " + e.getMessage(), e);
        }
    }

    /** Whether the connection can be used for another request: nothing came unasked, not even the end. */
    public boolean isQuiet() {
        try {
            return parsed == in.limit() && !parser.isInsideReply() && !read();
        } catch (IOException e) {
            return false;
        }
    }

    /** Moves the connection from its own selector to another, whose thread uses it from now on. */
    public void moveTo(Selector other, Object attachment) throws IOException {
        selector.close();
        selector = null;
        key = channel.register(other, SelectionKey.OP_READ, attachment);
    }

    /** Gives the socket away, which does not block, and with it {@link #tls}. The connection is of no more use. */
    public SocketChannel release() throws IOException {
        selector.close();
        selector = null;
        return channel;
    }

    /** TLS on the socket; null: there is none. */
    public TlsStream tls() {
        return tls;
    }

    /** Sets whether the selector tells when the socket takes more bytes. It always tells when bytes have come. */
    public void awaitWritable(boolean wanted) {
        int ops = wanted ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
        if (key.interestOps() != ops) {
            key.interestOps(ops);
        }
    }

    @Override
    public void close() {
        closeQuietly(channel);
        closeQuietly(selector);
    }

    private void await(int operation, long deadlineNs) throws IOException {
        if (key.interestOps() != operation) {
            key.interestOps(operation);
        }
        long leftNs = deadlineNs - System.nanoTime();
        if (leftNs <= 0) {
            throw new SocketTimeoutException(
                    operation == SelectionKey.OP_CONNECT ? "can't be reached" : "does not answer");
        }
        if (watch != null) {
            long silentSinceNs = Deadlines.later(watchedSinceNs, lastHeardNs) + computedNs;
            long untilOverdueNs = silentSinceNs + watch.silenceNs() - System.nanoTime();
            if (untilOverdueNs <= 0) {
                watch.check().check(this);
            }
            leftNs = Math.min(leftNs, Math.max(untilOverdueNs, CHECK_INTERVAL_NS));
        }
        selector.select(TimeUnit.NANOSECONDS.toMillis(leftNs) + 1);
        selector.selectedKeys().clear();
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
    }

    private static void closeQuietly(AutoCloseable closeable) {
        if (closeable != null) {
            try {
                closeable.close();
            } catch (Exception e) {
                // it is being given up: nothing depends on it any more
            }
        }
    }
}

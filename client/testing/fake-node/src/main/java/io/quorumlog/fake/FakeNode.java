package io.quorumlog.fake;

import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RequestParser;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ServerSocketFactory;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node that does what a test tells it: it keeps a log in memory and answers as a leader or a follower would, unless
 * the test's script takes a request over. A string holds bytes, one in each character.
 */
public final class FakeNode implements AutoCloseable {
    /** Answers requests in the node's place. Returns false to leave a request to the node. */
    public interface Script {
        boolean onRequest(List<String> words, Session session) throws IOException, InterruptedException;
    }

    private final ServerSocket server;
    private final Thread acceptor;
    private final List<Session> sessions = new CopyOnWriteArrayList<>();
    private final List<String> received = Collections.synchronizedList(new ArrayList<>());
    private final List<String> log;
    private final AtomicLong first; // index of the log's first entry that is not trimmed
    private final FakeWriters writers;
    private final AtomicInteger registrations = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Script script = (words, session) -> false;
    private volatile String leaderAddress = "";
    private volatile String clusterId = ""; // empty: it names none, like a node without data
    private volatile List<String> members = List.of();
    private volatile List<String> statusLines = List.of();
    private volatile int id = 1;
    private volatile boolean silent;
    private volatile int mostEntries = Integer.MAX_VALUE;
    private volatile String login =
            ""; // name and password that it demands, parted by a blank; empty: it serves everybody

    public FakeNode() {
        this(ServerSocketFactory.getDefault());
    }

    /** A node on a socket of this factory's, such as one that speaks TLS. */
    public FakeNode(ServerSocketFactory sockets) {
        this(sockets, new ArrayList<>(), new AtomicLong(1), new FakeWriters());
    }

    private FakeNode(ServerSocketFactory sockets, List<String> log, AtomicLong first, FakeWriters writers) {
        this.writers = writers;
        this.log = log;
        this.first = first;
        try {
            // A closed node must refuse connections, so it uses a port that no parallel test can be given.
            server = sockets.createServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        leads();
        acceptor = daemon(this::acceptAll);
    }

    /** Another node with the same log. */
    public FakeNode peer() {
        return new FakeNode(ServerSocketFactory.getDefault(), log, first, writers);
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    public FakeNode leads() {
        leaderAddress = address();
        return this;
    }

    public FakeNode follows(FakeNode leader) {
        leaderAddress = leader.address();
        return this;
    }

    public FakeNode knowsNoLeader() {
        leaderAddress = "";
        return this;
    }

    /** Forgets all writers, at its peers as well. */
    public void expireWriters() {
        synchronized (log) {
            writers.clear();
        }
    }

    /** How many WRITER requests it has received. */
    public int registrations() {
        return registrations.get();
    }

    /** Names its cluster from now on. */
    public FakeNode ofCluster(String id) {
        clusterId = id;
        return this;
    }

    /** Names another id than 1 from now on. */
    public FakeNode withId(int id) {
        this.id = id;
        return this;
    }

    /** Names the members' addresses for clients from now on. */
    public FakeNode withMembers(String... addresses) {
        members = List.of(addresses);
        return this;
    }

    /** Ends STATUS with these lines from now on. For a client they override earlier lines with the same key. */
    public FakeNode withStatus(String... lines) {
        statusLines = List.of(lines);
        return this;
    }

    /** This node's line in the members of STATUS, with further fields such as {@code ,role=learner}. */
    public String memberLine(String fields) {
        return "member_" + id + ":peer=127.0.0.1:" + id + ",client=" + address() + ",connected=yes" + fields;
    }

    /** From now on, a READ returns no more than so many entries, whatever it asks for. */
    public FakeNode atMost(int entries) {
        mostEntries = entries;
        return this;
    }

    /** From now on it serves only connections that log in with this name and password. */
    public FakeNode serveOnly(String user, String password) {
        login = user + " " + password;
        return this;
    }

    /** Entries below this index are trimmed from now on, at its peers as well. They stay in {@link #log}. */
    public FakeNode trim(long index) {
        first.accumulateAndGet(index, Math::max);
        return this;
    }

    public FakeNode script(Script script) {
        this.script = script;
        return this;
    }

    /** From now on, the node accepts connections but answers nothing. */
    public void fallSilent() {
        silent = true;
    }

    public void speakAgain() {
        silent = false;
    }

    /** Every request so far, its words joined by blanks, except for STATUS and WRITER, with which links begin. */
    public List<String> received() {
        // A copy, because requests can arrive while a test iterates over it.
        return List.copyOf(received);
    }

    public void clearReceived() {
        received.clear();
    }

    public List<String> log() {
        return log;
    }

    public int connections() {
        return connections.get();
    }

    /** Connections that neither side has closed. */
    public int openConnections() {
        return sessions.size();
    }

    /** Breaks all connections. */
    public void breakConnections() {
        sessions.forEach(Session::close);
    }

    @Override
    public void close() {
        try {
            server.close();
            // The port still accepts a connection until this thread has returned from its system call.
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        breakConnections();
    }

    private boolean leading() {
        return leaderAddress.equals(address());
    }

    private void acceptAll() {
        try {
            while (true) {
                Session session = new Session(server.accept());
                connections.incrementAndGet();
                sessions.add(session);
                if (server.isClosed()) { // while it was accepted: close() may have missed it
                    session.close();
                }
                daemon(session::serve);
            }
        } catch (IOException e) {
            // closed
        }
    }

    private static Thread daemon(Runnable work) {
        Thread thread = new Thread(work, "fake-node");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** One connection. */
    public final class Session {
        private final Socket socket;
        private boolean closed;
        private boolean hasMore; // what was read goes on behind the request in hand
        private boolean isKnown;
        private List<List<String>> queued; // since MULTI, or null

        private Session(Socket socket) {
            this.socket = socket;
        }

        public void reply(String bytes) throws IOException {
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        }

        public void replySlowly(String bytes) throws IOException, InterruptedException {
            socket.setTcpNoDelay(true);
            for (char c : bytes.toCharArray()) {
                reply(String.valueOf(c));
                Thread.sleep(1);
            }
        }

        /** Waits until more bytes have come behind the current request. */
        public void awaitMore() throws IOException, InterruptedException {
            while (!hasMore && socket.getInputStream().available() == 0) {
                Thread.sleep(1);
            }
        }

        public void close() {
            closed = true;
            try {
                socket.close();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        /** Ends the connection with RST. */
        public void reset() throws IOException {
            socket.setSoLinger(true, 0);
            close();
        }

        private void serve() {
            RequestParser parser = new RequestParser(1 << 20);
            byte[] bytes = new byte[2 << 20];
            UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            int start = 0;
            int end = 0;
            try (socket) {
                InputStream in = socket.getInputStream();
                while (!closed) {
                    if (parser.parse(buffer, start, end) == RequestParser.Result.REQUEST) {
                        hasMore = start + parser.consumed() < end;
                        answer(words(parser.request()));
                        start += parser.consumed();
                        continue;
                    }
                    start += parser.consumed();
                    if (parser.consumed() == 0) {
                        System.arraycopy(bytes, start, bytes, 0, end - start);
                        end -= start;
                        start = 0;
                        int count = in.read(bytes, end, bytes.length - end);
                        if (count < 0) {
                            return;
                        }
                        end += count;
                    }
                }
            } catch (IOException | InterruptedException e) {
                // the connection is gone, or was broken by the test
            } finally {
                sessions.remove(this);
            }
        }

        private List<String> words(Request request) {
            List<String> words = new ArrayList<>();
            for (int i = 0; i < request.argumentCount(); i++) {
                words.add(new String(request.argumentBytes(i), StandardCharsets.ISO_8859_1));
            }
            return words;
        }

        private void answer(List<String> words) throws IOException, InterruptedException {
            if (words.get(0).equals("WRITER")) {
                registrations.incrementAndGet();
            } else if (!words.get(0).equalsIgnoreCase("STATUS")) {
                received.add(String.join(" ", words));
            }
            while (silent && !closed) {
                Thread.sleep(5);
            }
            if (!login.isEmpty() && (words.get(0).equals("AUTH") || !isKnown)) {
                reply(logIn(words));
            } else if (!script.onRequest(words, this)) {
                reply(defaultReply(words));
            }
        }

        private String logIn(List<String> words) {
            if (!words.get(0).equals("AUTH")) {
                return "-NOAUTH Authentication required.\r\n";
            }
            isKnown = login.equals(String.join(" ", words.subList(1, words.size())));
            return isKnown ? "+OK\r\n" : "-WRONGPASS invalid username-password pair or user is disabled.\r\n";
        }

        /** Runs a request as the node would, and returns the reply without sending it. */
        public String defaultReply(List<String> words) throws InterruptedException {
            if (queued != null || words.get(0).equals("MULTI")) {
                return inBatch(words);
            }
            if (FakeWriters.COMMANDS.contains(words.get(0))) {
                return asWriter(words);
            }
            return switch (words.get(0).toUpperCase(Locale.ROOT)) {
                case "PING" -> words.size() == 1 ? "+PONG\r\n" : bulk(words.get(1));
                case "AUTH" -> "+OK\r\n";
                case "ECHO" -> bulk(words.get(1));
                case "STATUS" -> bulk(status());
                case "LEADER" -> leaderAddress.isEmpty() ? "*-1\r\n" : "*2\r\n:2\r\n" + bulk(leaderAddress);
                case "MEMBERS" -> "*1\r\n*4\r\n:2\r\n" + bulk("127.0.0.1:5501") + bulk(address()) + bulk("leader");
                case "READ" -> entries(words);
                case "LEVEL" -> words.size() == 1 ? "*2\r\n:12\r\n:13\r\n" : leading() ? asLeader(words) : notLeader();
                case "APPEND", "APPENDIF", "LAST", "TRANSFER", "TRIM" -> leading() ? asLeader(words) : notLeader();
                default -> "-ERR unknown command '" + words.get(0) + "'\r\n";
            };
        }

        private String asWriter(List<String> words) {
            if (!leading()) {
                return notLeader();
            }
            synchronized (log) {
                return writers.run(words, this::asLeader);
            }
        }

        private String inBatch(List<String> words) {
            if (queued == null) {
                queued = new ArrayList<>();
                return "+OK\r\n";
            }
            if (!words.get(0).equals("EXEC")) {
                queued.add(words);
                return "+QUEUED\r\n";
            }
            List<List<String>> batch = queued;
            queued = null;
            if (!leading()) {
                return notLeader();
            }
            StringBuilder replies = new StringBuilder("*" + batch.size() + "\r\n");
            synchronized (log) {
                for (List<String> append : batch) {
                    String reply = append.get(0).endsWith("ONCE") ? asWriter(append) : asLeader(append);
                    if (reply.startsWith("-")) {
                        return reply; // Only the first append of a client's batch can fail.
                    }
                    replies.append(reply);
                }
            }
            return replies.toString();
        }

        private String status() {
            StringBuilder status = new StringBuilder("# Node\r\nnode_id:" + id + "\r\n");
            if (!clusterId.isEmpty()) {
                status.append("cluster_id:").append(clusterId).append("\r\n");
            }
            status.append("role:").append(leading() ? "leader" : "follower").append("\r\n");
            status.append("leader_address:").append(leaderAddress).append("\r\n");
            if (first.get() > 1) {
                status.append("first_index:").append(first.get()).append("\r\n");
                status.append("first_plain_index:").append(first.get()).append("\r\n");
            }
            for (String key : List.of("last_index", "durable_index", "commit_index", "last_client_index")) {
                status.append(key).append(':').append(log.size()).append("\r\n");
            }
            for (int i = 0; i < members.size(); i++) {
                status.append(
                        "member_" + (i + 1) + ":peer=127.0.0.1:1,client=" + members.get(i) + ",connected=yes\r\n");
            }
            statusLines.forEach(line -> status.append(line).append("\r\n"));
            return status.toString();
        }

        private String notLeader() {
            return leaderAddress.isEmpty() ? "-NOLEADER none is known\r\n" : "-NOTLEADER 2 " + leaderAddress + "\r\n";
        }

        private String asLeader(List<String> words) {
            synchronized (log) {
                switch (words.get(0)) {
                    case "APPEND" -> log.add(words.get(1));
                    case "APPENDIF" -> {
                        if (Long.parseLong(words.get(1)) != log.size()) {
                            return "-CONFLICT last is " + log.size() + "\r\n";
                        }
                        log.add(words.get(2));
                    }
                    case "TRANSFER" -> {
                        return "+OK\r\n";
                    }
                    case "TRIM" -> {
                        trim(Long.parseLong(words.get(1)));
                        return ":" + first + "\r\n";
                    }
                    default -> {}
                }
                return ":" + log.size() + "\r\n";
            }
        }

        private String entries(List<String> words) throws InterruptedException {
            String start = words.get(1);
            // Every entry has the timestamp 1000.
            int from = !start.startsWith("@")
                    ? Integer.parseInt(start)
                    : Long.parseLong(start.substring(1)) <= 1000 ? 0 : Integer.MAX_VALUE;
            int count = Math.min(mostEntries, (int) option(words, "COUNT", 100));
            boolean reachesEnd = log.size() - Math.max(first.get(), from) + 1 < count;
            if (leaderAddress.isEmpty() && (words.contains("FRESH") || reachesEnd && !words.contains("STALE"))) {
                return notLeader();
            }
            long blockMs = option(words, "BLOCK", 0);
            long end = System.nanoTime() + blockMs * 1_000_000;
            while (log.size() < Math.max(first.get(), from) && System.nanoTime() < end && !closed) {
                Thread.sleep(2);
            }
            synchronized (log) {
                long begin = first.get();
                if (words.contains("ALL") ? Math.max(1, from) < begin : from > 0 && from < begin) {
                    return "-TRIMMED " + begin + " entries below " + begin + " are trimmed\r\n";
                }
                StringBuilder reply = new StringBuilder();
                int found = 0;
                for (int i = (int) Math.max(begin, from); i <= log.size() && found < count; i++) {
                    reply.append("*4\r\n:")
                            .append(i)
                            .append("\r\n:1\r\n:1000\r\n")
                            .append(bulk(log.get(i - 1)));
                    found++;
                }
                return "*" + found + "\r\n" + reply;
            }
        }
    }

    private static long option(List<String> words, String name, long otherwise) {
        return words.contains(name) ? Long.parseLong(words.get(words.indexOf(name) + 1)) : otherwise;
    }

    public static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** An address at which connection attempts hang: something listens, but its queue is full. */
    public static final class BlackHole implements AutoCloseable {
        private final ServerSocket server;
        private final Socket[] fillers = new Socket[4];

        public BlackHole() throws IOException {
            server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            for (int i = 0; i < fillers.length; i++) {
                fillers[i] = new Socket();
                try {
                    fillers[i].connect(server.getLocalSocketAddress(), 50);
                } catch (IOException e) {
                    return; // full
                }
            }
        }

        public String address() {
            return "127.0.0.1:" + server.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            server.close();
            for (Socket filler : Arrays.asList(fillers)) {
                if (filler != null) {
                    filler.close();
                }
            }
        }
    }
}

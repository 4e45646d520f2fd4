package io.quorumlog.client.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One side of a copy. An {@link IOException} may pass if the step is repeated; a {@link StreamException} will not. */
public final class Server implements AutoCloseable {
    private static final int WINDOW = 4096;
    private static final String UNKNOWN_RUN = UUID.randomUUID().toString();
    private static final int SEND_BYTES = 64 * 1024;
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final String PASSWORD_VARIABLE = "QUORUMLOG_REDIS_PASSWORD";
    private static final Pattern PASSWORD = Pattern.compile("(?is):.*@|(pass|pwd|auth|secret)\\w*\\s*=");

    /** Failovers, and streams that have changed under a step. */
    private static final Pattern PASSING =
            Pattern.compile("NOLEADER|NOTLEADER|UNCERTAIN|LOADING|CONFLICT|NOGROUP|ERR no such key");

    /** Makes a new connection. */
    public interface Connector {
        NodeConnection open() throws IOException;
    }

    /** What to do with the reply to a pipelined command. It must not use this server. */
    interface ReplyAction {
        void accept(Reply reply) throws IOException;
    }

    final String name;

    private final Connector connector;
    private final int database;
    private final long timeoutNs;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final ArrayDeque<ReplyAction> awaited = new ArrayDeque<>();
    private @Nullable NodeConnection connection;

    /** Null unless it is a quorumlog cluster. */
    @Nullable
    String clusterId;

    List<String> otherDatabases = List.of();
    private Map<String, String> info = Map.of();

    /** The strings of HELLO's reply, which every user may have; empty unless it denies INFO. */
    private List<String> hello = List.of();

    public Server(String name, Connector connector, int database, Duration timeout) {
        this.name = name;
        this.connector = connector;
        this.database = database;
        timeoutNs = timeout.toNanos();
    }

    /** Parses {@code redis[s]://[user@]host[:port][/database]}. */
    public static Server ofUrl(String url, Map<String, String> environment, Duration timeout) throws IOException {
        refusePassword(url);
        Matcher parts = Pattern.compile(
                        "(?:redis|valkey)(s?)://(?:([^:]*)@)?([^:/@\\[]+|\\[.+])(?::([0-9]{1,5}))?(?:/([0-9]{1,5})?)?")
                .matcher(url);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "the URL must look like redis://host:6379/0 or, for TLS, rediss://host; user@ may precede the host"
                            + ", and a password belongs in " + PASSWORD_VARIABLE);
        }
        String user = decoded(parts.group(2), "default");
        String password = environment.getOrDefault(PASSWORD_VARIABLE, "");
        if (password.isEmpty() && !user.equals("default")) {
            throw new IllegalArgumentException("the URL's user needs a password: set " + PASSWORD_VARIABLE);
        }
        Access access = password.isEmpty() ? Access.ANONYMOUS : Access.ANONYMOUS.withUser(user, password);
        if (!parts.group(1).isEmpty()) {
            Function<String, @Nullable Path> file =
                    kind -> Optional.ofNullable(environment.get("QUORUMLOG_REDIS_TLS_" + kind))
                            .map(Path::of)
                            .orElse(null);
            access = access.withTls(new TlsFiles(file.apply("CERT"), file.apply("KEY"), file.apply("CA")));
        }
        ServerAddress address = ServerAddress.parseList(parts.group(3) + ":" + decoded(parts.group(4), "6379"))
                .get(0);
        int database = Integer.parseInt(decoded(parts.group(5), "0"));
        Access login = access;
        return new Server(
                address + "/" + database,
                () -> NodeConnection.open(address, login, System.nanoTime() + CONNECT_NS),
                database,
                timeout);
    }

    /** Fails if a URL contains a password, because every user of a machine can see arguments. The message repeats none of the URL. */
    public static void refusePassword(String url) {
        if (PASSWORD.matcher(url.replaceFirst("^\\w+://", "")).find()) {
            throw new IllegalArgumentException(
                    "the URL (not shown) contains a password, which other users can read in the"
                            + " process list; remove it, and set " + PASSWORD_VARIABLE);
        }
    }

    private static String decoded(@Nullable String part, String otherwise) {
        // The decoder's own message would quote the text, which may be a misplaced password.
        if (part != null && part.replaceAll("%\\p{XDigit}{2}", "").contains("%")) {
            throw new IllegalArgumentException("a % in the URL's user must be written as %25");
        }
        return part == null || part.isEmpty() ? otherwise : URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
    }

    /** Finds out what it is. */
    void identify() throws IOException {
        if (attempt("PING") instanceof Reply.Failure failure && !failure.code().equals("NOPERM")) {
            checked(failure, "PING");
        }
        info = attempt("INFO") instanceof Reply.Bulk text ? StatusText.values(text.text()) : Map.of();
        hello = info.isEmpty() && attempt("HELLO") instanceof Reply.Array values
                ? values.values().stream()
                        .filter(Reply.Bulk.class::isInstance)
                        .map(Server::text)
                        .toList()
                : List.of();
        String id = info.containsKey("commit_index") ? info.get("cluster_id") : null;
        if (clusterId != null && !clusterId.equals(id)) {
            throw new StreamException(name + " now belongs to another cluster");
        }
        clusterId = id;
        otherDatabases = info.keySet().stream()
                .filter(key -> key.matches("db[0-9]+") && !key.equals("db" + database))
                .sorted()
                .toList();
    }

    boolean deniesInfo() {
        return info.isEmpty();
    }

    boolean hidesRole() {
        return info.isEmpty() && !hello.contains("role");
    }

    boolean isReplica() {
        return isRedisWith("role", "slave") || hello.contains("replica");
    }

    /** Whether it is a node that makes no changes of its own. */
    boolean isReadOnly() {
        return clusterId != null && "yes".equals(info.get("read_only"));
    }

    boolean isShard() {
        return isRedisWith("cluster_enabled", "1") || hello.contains("cluster");
    }

    /** A figure of INFO; 0 if it has none. */
    long figure(String key) {
        return Math.max(0, StatusText.number(info, key));
    }

    /** The replication IDs, which a Redis shares with its replicas and with the one that succeeds it. */
    List<String> replicationIds() {
        return Stream.of("master_replid", "master_replid2")
                .map(key -> clusterId == null ? info.getOrDefault(key, "") : "")
                .filter(id -> !id.matches("0*"))
                .toList();
    }

    private boolean isRedisWith(String key, String value) {
        return clusterId == null && value.equals(info.get(key));
    }

    /** Makes Redis write its data to disk. Returns false if it does not allow that, as hosted ones do. */
    boolean save() throws IOException {
        awaitSave();
        boolean hasLog = isRedisWith("aof_enabled", "1");
        if (info.isEmpty() || attempt(hasLog ? "BGREWRITEAOF" : "BGSAVE") instanceof Reply.Failure) {
            return false;
        }
        awaitSave();
        if (isRedisWith(hasLog ? "aof_last_bgrewrite_status" : "rdb_last_bgsave_status", "err")) {
            throw new StreamException(name + " could not write its data to disk; see its log");
        }
        return true;
    }

    private void awaitSave() throws IOException {
        for (identify();
                Stream.of("rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled")
                        .anyMatch(key -> isRedisWith(key, "1"));
                identify()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    /** Changes when a Redis restarts, fails over or evicts a key. If it hides that, every run of the copy has another one. */
    String runId() {
        long evicted = figure("evicted_keys");
        return clusterId == null ? info.getOrDefault("run_id", UNKNOWN_RUN) + (evicted == 0 ? "" : "+" + evicted) : "";
    }

    /** The count of evicted keys does not prove that there were none, because CONFIG RESETSTAT clears it. */
    boolean mayEvict() {
        return clusterId == null && figure("maxmemory") > 0 && !isRedisWith("maxmemory_policy", "noeviction");
    }

    Set<String> streams(final String pattern) throws IOException {
        final Set<String> names = new HashSet<>();
        String cursor = "0";
        do {
            final List<Reply> page = list("SCAN", cursor, "MATCH", pattern, "COUNT", 1000, "TYPE", "stream");
            cursor = text(page.get(0));
            StreamReplies.array(page.get(1), 0).forEach(key -> names.add(text(key)));
        } while (!cursor.equals("0"));
        return names;
    }

    String identity() {
        return clusterId != null ? clusterId : name;
    }

    /** Pipelines a command that must succeed. */
    void send(ReplyAction action, Object... words) throws IOException {
        Object command = words[0];
        Object key = words[Math.min(1, words.length - 1)];
        sendUnchecked(reply -> action.accept(checked(reply, command, key)), words);
    }

    void sendUnchecked(ReplyAction action, Object... words) throws IOException {
        encode(words);
        awaited.add(action);
        if (awaited.size() >= WINDOW) {
            drainTo(WINDOW / 2);
        }
    }

    void write(Object... words) throws IOException {
        send(reply -> {}, words);
    }

    void drain() throws IOException {
        drainTo(0);
    }

    private void drainTo(int left) throws IOException {
        while (awaited.size() > left) {
            awaited.remove().accept(receive());
        }
    }

    Reply call(Object... words) throws IOException {
        return checked(attempt(words), words);
    }

    List<Reply> list(Object... words) throws IOException {
        return StreamReplies.array(call(words), 0);
    }

    /** Returns an error like any other reply. */
    Reply attempt(Object... words) throws IOException {
        encode(words);
        drain();
        return receive();
    }

    Reply checked(Reply reply, Object... words) throws IOException {
        if (reply instanceof Reply.Failure failure) {
            String text = name + " answered " + words[0]
                    + (words.length > 1 && words[1] instanceof String key && !key.equals(words[0])
                            ? " " + shown(key)
                            : "")
                    + " with " + failure.text();
            if (PASSING.matcher(failure.text()).lookingAt()) {
                throw new IOException(text);
            }
            throw new StreamException(
                    text + (failure.code().equals("NOAUTH") ? " Set " + PASSWORD_VARIABLE + "." : ""));
        }
        if (words[0].equals("EXEC")) {
            for (Reply each : StreamReplies.array(reply, 0)) {
                checked(each, "XADD");
            }
        }
        return reply;
    }

    private void encode(Object... words) throws IOException {
        byte[][] bytes = new byte[words.length][];
        Arrays.setAll(
                bytes,
                i -> words[i] instanceof Reply.Bulk bulk
                        ? bulk.bytes()
                        : words[i].toString().getBytes(ISO_8859_1));
        unsent.writeBytes(Requests.of(bytes));
        if (unsent.size() >= SEND_BYTES) {
            try {
                flush();
            } catch (IOException e) {
                throw failed(e);
            }
        }
    }

    private NodeConnection flush() throws IOException {
        if (connection == null) {
            connection = connector.open();
            if (database != 0) {
                connection.send(Requests.of("SELECT", Integer.toString(database)), System.nanoTime() + timeoutNs);
                checked(connection.receive(System.nanoTime() + timeoutNs), "SELECT");
            }
        }
        if (unsent.size() > 0) {
            connection.send(unsent.toByteArray(), System.nanoTime() + timeoutNs);
            unsent.reset();
        }
        return connection;
    }

    private Reply receive() throws IOException {
        try {
            return flush().receive(System.nanoTime() + timeoutNs);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private IOException failed(IOException e) {
        return new IOException(
                name + ": " + (e.getCause() instanceof ReplyParser.MalformedException cause ? cause : e).getMessage(),
                e.getCause());
    }

    static String text(Reply reply) {
        return new String(StreamReplies.bytes(reply), ISO_8859_1);
    }

    /** A name for a message. */
    static String shown(String name) {
        return StreamNames.quoted(name.getBytes(ISO_8859_1));
    }

    /** The next command connects again. */
    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
        connection = null;
        unsent.reset();
        awaited.clear();
    }
}

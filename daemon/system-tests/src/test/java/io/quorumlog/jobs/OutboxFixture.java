package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.postgresql.ds.PGSimpleDataSource;

/** A real database and a real node. The test runs each round of a relay itself, with only the rights that the manual lists. */
abstract class OutboxFixture {
    static final String PASSWORD = "a-long-password";

    static PostgresServer postgres;
    private static ProcessCluster cluster;

    Jobs jobs;
    Jobs relayJobs;
    JobQueue mail;
    OutboxAdmin admin;
    OutboxRelay relay;
    OneConnectionPool pool;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private Connection owner;
    private long nowNs;

    @BeforeAll
    static void startServers() throws IOException {
        cluster = new ProcessCluster(1) {
            @Override
            public RespClient client(final int id) {
                final RespClient client = super.client(id);
                client.call("AUTH", "admin", PASSWORD);
                return client;
            }
        };
        cluster.open();
        final String users = """
                admin admin HASH
                relay streams HASH add=mail* add=sms* add=outbox:* read=outbox:* trim=outbox:*
                """.replace("HASH", Users.hash(PASSWORD.getBytes(UTF_8)));
        cluster.setting("users", Files.writeString(cluster.directory().resolve("users"), users));
        cluster.setting("table-bytes", 1 << 20)
                .setting("max-entry-bytes", 1 << 19)
                .startAll();
        postgres = new PostgresServer();
        postgres.sql("CREATE USER relay; CREATE USER app");
    }

    @AfterAll
    static void stopServers() throws IOException {
        cluster.close();
        postgres.close();
    }

    @BeforeEach
    void createOutbox() throws SQLException {
        owner = closeLater(source("postgres").getConnection());
        createTables();
        jobs = closeLater(Jobs.connect(connection("admin"), ProcessCluster.PATIENCE));
        relayJobs = closeLater(Jobs.connect(connection("relay"), ProcessCluster.PATIENCE));
        jobs.link.retry(() -> jobs.link.call("FLUSHALL"));
        mail = jobs.declare("mail");
        admin = new OutboxAdmin(source("relay"));
        pool = closeLater(new OneConnectionPool(source("relay")));
        relay = relay(OutboxRelay.builder(relayJobs, pool));
    }

    @AfterEach
    void closeResources() throws Exception {
        for (final AutoCloseable resource : resources) {
            resource.close();
        }
    }

    <T extends AutoCloseable> T closeLater(final T resource) {
        resources.add(0, resource);
        return resource;
    }

    String schema() {
        return OutboxAdmin.schema();
    }

    void createTables() {
        sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC");
        sql(schema());
        final Path manual = Version.ROOT.resolve("docs/operate/relay.md");
        assertDoesNotThrow(() -> Files.readAllLines(manual)).stream()
                .filter(line -> line.startsWith("GRANT "))
                .forEach(this::sql);
    }

    static QuorumLogClient.Builder connection(final String user) {
        return QuorumLogClient.builder().servers(cluster.servers()).user(user, PASSWORD);
    }

    static DataSource source(final String user) {
        final PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(postgres.jdbcUrl("postgres", user));
        return source;
    }

    Connection transaction() throws SQLException {
        final Connection connection = closeLater(source("app").getConnection());
        connection.setAutoCommit(false);
        return connection;
    }

    OutboxRelay relay(final OutboxRelay.Builder builder) {
        return new OutboxRelay(builder, () -> nowNs);
    }

    OutboxRelay otherRelay() throws SQLException {
        return relay(OutboxRelay.builder(relayJobs, closeLater(new OneConnectionPool(source("relay")))));
    }

    void advanceSeconds(final int seconds) {
        nowNs += TimeUnit.SECONDS.toNanos(seconds);
    }

    void drain() {
        drain(relay);
    }

    /** Runs the relay until it pauses. A round that a stall of the machine has failed is repeated. */
    static void drain(final OutboxRelay relay) {
        int rounds = 0;
        while (relay.poll().isZero() || relay.problem().orElse("").matches("(UNCERTAIN|NOLEADER).*")) {
            rounds++;
            assertTrue(rounds < 1000, "the relay does not come to rest");
        }
    }

    /** Returns the first value of a query, which is empty if there is none. */
    String sql(final String statements) {
        return assertDoesNotThrow(() -> sql(owner, statements));
    }

    static String sql(final Connection connection, final String statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            final boolean hasRow =
                    statement.execute(statements) && statement.getResultSet().next();
            return hasRow ? Objects.toString(statement.getResultSet().getString(1), "") : "";
        }
    }

    static String insertion(final String queue, final String name) {
        return "INSERT INTO quorumlog_outbox (queue, fields) VALUES ('%s', '{\"to\": \"%s\"}')".formatted(queue, name);
    }

    void insert(final String queue, final String... names) {
        for (final String name : names) {
            sql(insertion(queue, name));
        }
    }

    /** Each job gets a receipt of its own. */
    void relayOneByOne(final String... names) {
        for (final String name : names) {
            insert("mail", name);
            drain();
        }
    }

    void schedule(final String key, final String name) {
        sql("""
                INSERT INTO quorumlog_outbox (queue, job_key, fields, run_at)
                VALUES ('mail', '%s', '{"to": "%s"}', now() + interval '1 day')
                """.formatted(key, name));
    }

    void cancel(final String key) {
        sql("INSERT INTO quorumlog_outbox (queue, job_key, cancel) VALUES ('mail', '" + key + "', true)");
    }

    String receipts() {
        return sql("SELECT receipts FROM quorumlog_outbox_position");
    }

    long length(final String stream) {
        return Replies.number(jobs.link.call("XLEN", stream));
    }

    List<Map<String, String>> messages(final String stream) {
        final List<Map<String, String>> messages = new ArrayList<>();
        for (final Reply message : Replies.list(jobs.link.call("XRANGE", stream, "-", "+"))) {
            final Map<String, String> fields = new HashMap<>();
            Replies.map(Replies.list(message).get(1)).forEach((name, value) -> fields.put(name, Replies.text(value)));
            messages.add(fields);
        }
        return messages;
    }

    List<String> names(final String stream) {
        return messages(stream).stream().map(fields -> fields.get("to")).toList();
    }

    void assertJobs(final String stream, final String... expected) {
        assertEquals(List.of(expected), names(stream), () -> relay.problem().toString());
    }

    List<String> problems() {
        return admin.status().problems(Duration.ofHours(1));
    }

    static void assertContains(final String expected, final @Nullable Object actual) {
        assertTrue(String.valueOf(actual).contains(expected), () -> "'" + expected + "' is not in: " + actual);
    }
}

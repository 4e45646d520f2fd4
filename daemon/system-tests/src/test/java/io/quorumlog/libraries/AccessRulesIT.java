package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.auth.Users;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Users, TLS and a full table, on a node that accepts only TLS. */
@Tag("slow")
@ParameterizedClass
@MethodSource("io.quorumlog.libraries.Language#selected")
final class AccessRulesIT extends Scenarios {
    private static final String PASSWORD = "a-long/p@ssword+";
    private static TestCertificates certificates;
    private static SSLContext context;

    private static final ProcessCluster CLUSTER = new ProcessCluster(1) {
        @Override
        public RespClient client(final int id) {
            final RespClient client = new RespClient("127.0.0.1", clientPort(id), context);
            assertEquals("OK", client.call("AUTH", "admin", PASSWORD));
            return client;
        }
    };

    @Parameter
    Language language;

    @BeforeAll
    static void startNode() throws IOException {
        CLUSTER.open();
        certificates = TestCertificates.in(CLUSTER.directory().resolve("certificates"));
        context = new TlsFiles(null, null, certificates.ca()).context();
        final TestCertificates.Pair node = certificates.local("node");
        final Path users = Files.writeString(
                CLUSTER.directory().resolve("users"), """
                admin admin HASH
                viewer read HASH
                sender streams HASH add=q*
                reader streams HASH read=q*
                chainer streams HASH consume=q*[0-9] add=q*-other add=q*-other:scheduled
                producer streams HASH add=q*[0-9]
                observer streams HASH read=q*[0-9]
                operator streams HASH manage=q*[0-9]
                scheduler streams HASH add=q*:scheduled
                consumer streams HASH consume=q*
                watcher streams HASH consume=q*[0-9] read=q*
                worker streams certificate consume=q*
                """.replace("HASH", Users.hash(PASSWORD.getBytes(UTF_8))));
        CLUSTER.setting("tls-cert", node.cert())
                .setting("tls-key", node.key())
                .setting("tls-ca", certificates.ca())
                .setting("tls-clients", "only")
                .setting("users", users)
                .setting("table-bytes", 1 << 20)
                .startAll();
        CLUSTER.awaitLevel(Level.NEWEST);
    }

    @AfterAll
    static void endNode() throws IOException {
        CLUSTER.close();
    }

    @Override
    ProcessCluster cluster() {
        return CLUSTER;
    }

    private Driver with(final Map<String, Object> variables) {
        final Map<String, String> all = new HashMap<>(Map.of(
                "QUORUMLOG_SERVERS",
                CLUSTER.servers(),
                "QUORUMLOG_TLS_CA",
                certificates.ca().toString()));
        variables.forEach((name, value) -> all.put("QUORUMLOG_" + name, value.toString()));
        return launch(language, all);
    }

    private Driver as(final String user) {
        return with(Map.of("USER", user, "PASSWORD", PASSWORD));
    }

    @Test
    void eachRightIsEnoughForItsPart() {
        with(Map.of("SERVERS", "rediss://" + CLUSTER.servers(), "USER", "admin", "PASSWORD", PASSWORD))
                .call("declare", queue, "attempts=1");
        final Driver sender = as("sender");
        sender.call("declare", queue);
        sender.call("sendAll", queue, 2, 0);
        sender.call("send", queue, "n=forbidden do=follow:" + queue);
        sender.call("yearly", queue, "k UTC");
        final Driver reader = as("reader");
        assertFinds("^k@", reader.call("scheduled", queue));
        reader.fails("uncertain=0 kind=FORBIDDEN.*NOPERM", "send", queue, "n=a");
        reader.fails("kind=FORBIDDEN.*NOPERM", "run", queue);

        final TestCertificates.Pair pair = certificates.user("worker");
        final Driver worker = with(Map.of("TLS_CERT", pair.cert(), "TLS_KEY", pair.key()));
        worker.call("declare", queue);
        worker.call("start", queue);
        assertFinds("0 DONE.*1 DONE.*forbidden FAILED", worker.await("result", 3));
        assertEquals(0, worker.exit());
        assertFinds("NOPERM", values(dead, "dead-letter-reason"));
        assertEquals(0, consumers());
    }

    @Test
    void onDeadNeedsManageOnlyToCreateItsGroup() {
        final Driver admin = as("admin");
        admin.call("declare", queue);
        final Driver consumer = as("consumer");
        consumer.fails("kind=FORBIDDEN.*--on-dead", "start", queue, "onDead=return");
        assertEquals(0L, redis("EXISTS", dead));
        admin.call("start", queue, "onDead=return");
        admin.call("close");
        as("watcher").fails("kind=FORBIDDEN.*needs consume", "start", queue, "onDead=return");
        consumer.call("start", queue, "onDead=return");
        add("a", "reject");
        consumer.await("dead a");

        redis("DEL", dead);
        awaitEquals(
                true,
                () -> consumer.call("state").equals("WAITING")
                        && consumer.call("problem").contains("--on-dead"));
        add("b", "return");
        consumer.await("result b DONE");
        assertEquals(0, consumer.exit());
    }

    @Test
    void aGuaranteeOrAPolicyThatTheUserMayNotAddIsRefused() {
        final Driver admin = as("admin");
        admin.call("declare", queue);
        final Driver producer = as("producer");
        producer.fails("kind=FORBIDDEN.*manage", "declare", queue, "orderBy=user");
        final Driver consumer = as("consumer");
        consumer.fails("kind=FORBIDDEN.*manage", "start", queue, "retry=10:1");

        admin.call("declare", queue, "orderBy=user attempts=10 update=yes");
        producer.call("declare", queue, "orderBy=user");
        as("viewer").call("declare", queue, "orderBy=user");
        consumer.call("start", queue, "retry=10:1");
        add("a", "return");
        consumer.await("result a DONE");
    }

    @Test
    void followUpsNeedOnlyAddAndCountsOnlyRead() {
        final Driver admin = as("admin");
        admin.call("declare", queue);
        admin.call("declare", other);
        add("a", "follow:" + other + ",followLater:" + other);
        final Driver chainer = as("chainer");
        chainer.call("declare", other, "lazy=yes");
        chainer.call("start", queue);
        chainer.await("result a DONE");
        assertFinds("scheduled=1 ready=1", as("reader").call("counts", other));
    }

    @Test
    void trackedJobsNeedRightsOnlyOnTheirQueueAndAMissingOneIsNamed() {
        final Driver admin = as("admin");
        final Driver sender = as("sender");
        admin.call("declare", queue);
        sender.fails("kind=FORBIDDEN.*manage", "declare", queue, "tracked=yes");
        admin.call("declare", queue, "tracked=yes");
        sender.call("declare", queue, "tracked=yes");
        sender.call("submitLater", queue, "k");
        assertEquals("CANCELED", sender.call("cancel", queue, "k"));
        assertEquals("canceled", state("k"));

        assertAddSubmitsAndCancels(as("producer"));
        final Driver observer = as("observer");
        assertReadOnlyLooks(observer);
        as("viewer").fails("kind=FORBIDDEN.*role append", "pause", queue);
        assertManageRetriesAndPauses(as("operator"));

        final Driver worker = as("chainer");
        worker.call("start", queue);
        awaitEquals("half", () -> observer.call("progress", queue, "a"));
        worker.tell("a", "result:whole");
        assertEquals("whole", observer.call("wait", queue, "a", HOUR));

        admin.call("yearly", queue, "plain UTC");
        final Driver scheduler = as("scheduler");
        scheduler.fails("kind=FORBIDDEN.*\\badd\\b", "submit", queue, "c");
        assertEquals("CANCELED", scheduler.call("cancel", queue, "plain"));
    }

    /** Leaves the scheduled job "a". */
    private void assertAddSubmitsAndCancels(final Driver producer) {
        producer.call("submitLater", queue, "a n=a do=progress:half,wait");
        final String id = producer.call("submit", queue, "b").replace("added ", "");
        assertEquals("CANCELED", producer.call("cancelById", queue, id));
        assertNeeds("read", producer, "status", queue, "a");
        assertNeeds("read", producer, "wait", queue, "a", HOUR);
        assertNeeds("read", producer, "list", queue, "scheduled");
        assertNeeds("read", producer, "cancelJob", queue, "a");
        assertNeeds("read", producer, "paused", queue);
        producer.fails("kind=FORBIDDEN.*right manage", "pause", queue);
    }

    private void assertReadOnlyLooks(final Driver observer) {
        assertNeeds("add", observer, "submit", queue, "c");
        assertNeeds("add", observer, "cancelJob", queue, "a");
        assertNeeds("manage", observer, "cancelJob", queue, "a running");
        assertNeeds("manage", observer, "retryJob", queue, "a");
        assertNeeds("manage", observer, "retryAll", queue, "scheduled");
        assertNeeds("manage", observer, "pause", queue);
        assertEquals("a", observer.call("list", queue, "scheduled"));
        assertEquals("no", observer.call("paused", queue));
    }

    private void assertManageRetriesAndPauses(final Driver operator) {
        operator.call("pause", queue);
        assertEquals("yes", operator.call("paused", queue));
        assertEquals("changed=1", operator.call("retryAll", queue, "scheduled"));
        assertEquals("changed=2", operator.call("cancelAll", queue, "canceled"));
        operator.call("resume", queue);
    }

    private void assertNeeds(final String right, final Driver app, final Object... words) {
        app.fails("kind=FORBIDDEN.*right " + right + "=" + queue, words);
    }

    @Test
    void aWrongPasswordOrAnUntrustedNodeIsNoOutage() {
        with(Map.of("USER", "sender", "PASSWORD", "wrong")).fails("(?i)kind=UNAUTHENTICATED.*password", "run", queue);
        launch(language, "rediss://" + CLUSTER.servers()).fails("(?i)kind=UNAUTHENTICATED.*certificate", "run", queue);
    }

    @Test
    void aWrongTlsFileFailsAtOnceAndIsNamed(@TempDir final Path directory) throws IOException {
        final TestCertificates.Pair pair = certificates.user("worker");
        final TestCertificates strangers = TestCertificates.in(directory.resolve("strangers"));
        final TestCertificates.Pair stranger = strangers.user("worker");
        final Path ca = Files.createDirectory(directory.resolve("my-ca"));
        final Path cert = Files.copy(pair.cert(), directory.resolve("my-cert"));
        final Path key = Files.copy(stranger.key(), directory.resolve("my-key"));
        final Map<String, String> variables = Map.of(
                "QUORUMLOG_SERVERS", CLUSTER.servers(),
                "QUORUMLOG_TLS_CA", ca.toString(),
                "QUORUMLOG_TLS_CERT", cert.toString(),
                "QUORUMLOG_TLS_KEY", key.toString());
        final Driver app = launch(language.name(), language.driver(), variables);

        app.fails("my-ca", "connect", HOUR);
        Files.copy(certificates.ca(), ca, REPLACE_EXISTING);
        app.fails("my-key", "connect", HOUR);
        Files.copy(pair.key(), key, REPLACE_EXISTING);
        Files.writeString(ca, Files.readString(ca).substring(0, 200));
        app.fails("my-ca", "connect", HOUR);

        Files.copy(strangers.ca(), ca, REPLACE_EXISTING);
        app.call("connect", HOUR);
        app.fails("kind=UNAUTHENTICATED.*my-ca", "run", queue);
        Files.copy(certificates.ca(), ca, REPLACE_EXISTING);
        Files.copy(stranger.cert(), cert, REPLACE_EXISTING);
        Files.copy(stranger.key(), key, REPLACE_EXISTING);
        app.call("connect", HOUR);
        app.fails("kind=UNAUTHENTICATED.*my-cert", "run", queue);
    }

    @Test
    void aHalfWrittenRenewalEndsNoWorker(@TempDir final Path directory) throws IOException {
        final String trusted = Files.readString(certificates.ca());
        final String next = Files.readString(TestCertificates.in(directory).ca());
        final Path ca = Files.writeString(directory.resolve("bundle"), trusted);
        final Driver app = with(Map.of("TLS_CA", ca, "USER", "admin", "PASSWORD", PASSWORD));

        Files.writeString(ca, next.substring(0, 200));
        app.call("declare", queue);
        assertEquals(1, app.logged("keeping the previous certificates"));

        Files.writeString(ca, trusted);
        app.call("connect", 500);
        Files.writeString(ca, next);
        app.call("start", queue);
        app.awaitState("WAITING");
        Files.writeString(ca, next + trusted);
        add("a", "return");
        // The reply to the report can miss the short timeout.
        app.awaitDoneOrUnknown("a", 1);
        awaitPending();
    }

    @Test
    void aFullTableLeavesNoJobAcknowledgedWithoutItsFollowUps() {
        final Driver app = as("admin");
        app.call("declare", queue);

        app.call("start", queue);
        add("a", ("followLater:" + queue + ",").repeat(50) + "wait");
        app.await("start a");

        try (RespClient client = CLUSTER.client(1)) {
            for (boolean isFull = false; !isFull; ) {
                numbers(500).forEach(n -> client.send("XADD", scheduled, "NOKEY", "*", "job-at", "+1h"));
                for (int i = 0; i < 500; i++) {
                    if (client.receive() instanceof RespClient.Failure failure) {
                        assertFinds("^OOM", failure.message());
                        isFull = true;
                    }
                }
            }
            app.tell("a", "return");
            ProcessCluster.untilTrue(
                    "a refusal", () -> app.logged("OOM") > 0 || pending().isEmpty());

            assertEquals(1, pending().size());
            add("b", "return");
            app.await("result b DONE");
        } finally {
            redis("XTRIM", scheduled, "MAXLEN 0");
        }
        app.await("result a DONE");
        assertEquals(50L, redis("XLEN", scheduled));
    }
}

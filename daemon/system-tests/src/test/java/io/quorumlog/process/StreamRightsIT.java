package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.ScheduledJobs;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The CLI and the audit log, with a user that has rights on one stream. */
@Tag("slow")
final class StreamRightsIT {
    private static final int REFUSALS = 150;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    private String password = "";

    private ToolRun client(final String input, final String... words) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("--servers", cluster.servers(), "--user", "billing"));
        arguments.addAll(List.of(words));
        final ProcessBuilder builder = Version.TODAY.script("client", arguments);
        builder.environment().put("QUORUMLOG_PASSWORD", password);
        return ToolRun.run(cluster, builder, input);
    }

    /** The console's route for scheduled messages does this. */
    private void cancelWithoutTheRightRead(final RespClient admin) throws IOException {
        admin.call("XCFGSET", "later", "SCHEDULE", "at", "secret", "REPLACEBY", "key");
        final MessageId id = new MessageId(1, 0);
        admin.call("XADD", "later", id.toString(), "at", "+1h", "key", "k");
        try (QuorumLogClient client = QuorumLogClient.builder()
                .servers(cluster.servers())
                .timeout(ProcessCluster.PATIENCE)
                .user("billing", password)
                .build()) {
            assertTrue(new ScheduledJobs(client, "later".getBytes(UTF_8)).cancel(id));
        }
    }

    @Test
    @Tag("core")
    void userSeesOnlyItsStreamsAndItsDeedsAreLogged() throws IOException {
        final List<String> made = ToolRun.client(
                        cluster,
                        "",
                        "user",
                        "billing",
                        "streams",
                        "manage=orders*",
                        "add=secret",
                        "read=dead",
                        "add=later",
                        "trim=later")
                .output()
                .lines()
                .toList();
        password = made.get(0).substring("Password: ".length());
        cluster.setting("users", Files.write(cluster.directory().resolve("users"), made.subList(2, 3)))
                .setting("anonymous", "any")
                .startAll();
        cluster.awaitLevel(Level.NEWEST);

        client("xadd orders 1 a b\nxadd secret 1 a b\nxgroup create orders g 0\n")
                .expect(0, "OK");
        assertEquals(new ToolRun(0, "orders\t1\t1-0\n"), client("", "streams"));
        assertEquals(new ToolRun(0, "1\n0\n"), client("xinfo lag orders 0\nxinfo lag orders 1\n"));
        client("groups\nwaiting\nmembers\nstatus\n").expect(0, "orders\tg\t");
        client("", "xrange", "secret").expect(1, "read=secret");
        try (RespClient admin = cluster.client(1)) {
            admin.call("XGROUP", "POLICY", "orders", "g", "MAXDELIVER", 1, "DEADLETTER", "dead");
            admin.call(
                    "XADD",
                    "dead",
                    "*",
                    "a",
                    "b",
                    "dead-letter-stream",
                    "orders",
                    "dead-letter-id",
                    "1798000000000-0",
                    "dead-letter-group",
                    "g",
                    "dead-letter-deliveries",
                    1);
            client("", "requeue", "dead").expect(1, "trim=dead");
            cancelWithoutTheRightRead(admin);
        }
        client("", "metrics").expect(1, "NOPERM");
        client("xlen secret\n".repeat(REFUSALS) + "del orders\n").expect(1, "\n1\n");

        ProcessCluster.untilTrue(
                "the count of the refusals that were left out",
                () -> cluster.node(1).output().contains("similar messages suppressed"));
        final String log = cluster.node(1).output();
        assertTrue(log.matches("(?s).*command=\"DEL orders\" from=127.0.0.1:[0-9]+ user=\"billing\".*"), log);
        assertTrue(log.lines().filter(line -> line.contains("refused=")).count() < REFUSALS, log);
    }
}

package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static io.quorumlog.process.SumReplica.NAME;
import static io.quorumlog.process.SumReplica.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.MachineAdmin;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operator's steps for a state machine: its protection, a missing refusal, a deletion, and the way back from a backup. */
@Tag("slow")
@NullMarked
final class MachineCliIT {
    private static final String LOG = "machine:" + NAME + ":log";
    private static final String REMEDY = "'machine delete " + NAME + "'";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @RegisterExtension
    final ProcessCluster spare = new ProcessCluster(1).setting("join", true).setting("read-only", true);

    @BeforeEach
    void start() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    private QuorumLogClient connect() {
        return QuorumLogClient.builder()
                .servers(cluster.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
    }

    private ToolRun cli(final String... words) throws IOException {
        return ToolRun.client(cluster, "", words);
    }

    private static int snapshots(final QuorumLogClient client) {
        return MachineAdmin.describe(client, NAME).snapshots().size();
    }

    private static List<String> streams(final QuorumLogClient client) {
        final Reply.Array names = (Reply.Array) client.command("KEYS", "*");
        return names.values().stream().map(name -> ((Reply.Bulk) name).text()).toList();
    }

    private static boolean isProtected(final QuorumLogClient client, final String stream) {
        return client.command("PERSIST", stream) instanceof Reply.Failure;
    }

    @Test
    void unprotectedMachineIsListedAndProtected() throws IOException {
        try (QuorumLogClient client = connect();
                Replica<SumReplica> replica = Replica.open(client, NAME, SumReplica::new)) {
            replica.propose(command("10"));
            untilTrue("the first snapshot", () -> snapshots(client) == 1);
            streams(client).forEach(stream -> client.command("XPROTECT", stream, "OFF"));
            cli("machine", "list").expect(0, "\tunprotected\n");

            cli("machine", "protect", NAME).expect(0, "protected the machine 'sum'");

            assertTrue(streams(client).stream().allMatch(stream -> isProtected(client, stream)));
            replica.propose(command("1"));
            assertEquals(11L, replica.read(SumReplica::sum));
        }
    }

    /** An Error stops its replica, which then writes no refusal. */
    private static final class Dying extends SumReplica {
        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            throw new AssertionError("the proposer dies");
        }
    }

    @Test
    void refusalLetsAWaitingReplicaContinue() throws IOException {
        try (QuorumLogClient client = connect();
                Replica<SumReplica> waiting = Replica.open(client, NAME, SumReplica::new);
                Replica<Dying> proposer = Replica.open(client, NAME, Dying::new)) {
            final var _ = proposer.proposeAsync(command("no number"));
            untilTrue(
                    "a missing verdict", () -> waiting.health().failedCommand().isPresent());
            final String failed = waiting.health().failedCommand().orElseThrow();

            cli("machine", "refuse", NAME, "5").expect(1, "'5'");
            cli("machine", "refuse", NAME, failed).expect(0, "refused the command " + failed);

            waiting.propose(command("3"));
            assertEquals(3L, waiting.read(SumReplica::sum));
        }
    }

    @Test
    void deletedMachineComesBackFromABackupWithItsProtection() throws IOException {
        final String backup = cluster.directory().resolve("backup").toString();
        final String state = cluster.directory().resolve("state").toString();
        try (QuorumLogClient client = connect()) {
            try (Replica<SumReplica> replica = Replica.open(client, NAME, SumReplica::new)) {
                replica.propose(command("7"));
                untilTrue("the first snapshot", () -> snapshots(client) == 1);
            }
            final List<String> streams = streams(client);
            cli("flushall").expect(1, REMEDY);
            cli("machine", "list", "--json").expect(0, "}],\"protected\":true}");
            cli("backup", backup).expect(0, "000001-");

            cli("machine", "delete", NAME).expect(1, "and 1 snapshots, add --yes");
            cli("machine", "delete", NAME, "--yes").expect(0, "deleted the machine 'sum'");
            assertEquals(List.of(), streams(client));

            final List<String> restore = new ArrayList<>(spare.arguments(1));
            restore.addAll(List.of("--restore", backup));
            ToolRun.run(spare, Version.TODAY.script("node", restore), "").expect(0, "streams");
            spare.startAll();
            final String url = "redis://" + spare.clientAddress(1);
            // A run that is interrupted near its end leaves protected copies, and a state that is not finished.
            cli("import", url, "--state", state).expect(0, "copied");
            client.command("XPROTECT", LOG, "ON");
            cli("import", url, "--state", state, "--finish").expect(0, "both sides have the same 3 streams");

            assertTrue(streams.stream().allMatch(stream -> isProtected(client, stream)));
            try (Replica<SumReplica> replica = Replica.open(client, NAME, SumReplica::new)) {
                assertEquals(7L, replica.read(SumReplica::sum));
            }
        }
    }
}

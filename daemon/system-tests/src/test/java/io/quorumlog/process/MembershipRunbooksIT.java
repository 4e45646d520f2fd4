package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The runbooks of {@code docs/operate/membership.md}, with their own settings and commands, under exactly-once load. */
@Tag("slow")
final class MembershipRunbooksIT {
    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(6);

    private Runbook runbook(final String heading) throws IOException {
        return new Runbook(cluster, "membership.md", heading);
    }

    @Test
    void trimmedLogGrowsToThreeMembersAndShrinksAgain() throws IOException {
        cluster.bootstrap(1);
        cluster.awaitLevel(Level.NEWEST);
        final long first = cluster.append("trimmed") + 1;
        cluster.change("TRIM", first);
        final long term = cluster.term();

        try (ExactlyOnceLoad load = new ExactlyOnceLoad(cluster.servers(1))) {
            load.awaitMore();
            addWrongAddressAndUndo(load);
            grow();
            assertEquals(
                    List.of(first, first), List.of(cluster.figure(2, "first_index"), cluster.figure(3, "first_index")));
            load.awaitMore();
            cluster.awaitEqualLogs();
            shrinkWhileMemberThreeIsDown();
            load.finish(cluster);
        }
        assertEquals(term, cluster.term());
    }

    /** If the learner counted, the single voter could commit nothing. */
    private void addWrongAddressAndUndo(final ExactlyOnceLoad load) throws IOException {
        final Runbook undo = runbook("Undo a mistake");
        cluster.change("ADD", 4, cluster.peerAddress(4), cluster.clientAddress(4));
        load.awaitMore();
        assertTrue(cluster.status(1).get("member_4").endsWith(",role=learner"));
        undo.runClient();
        undo.assertFinished();
        cluster.awaitVoters(1);
    }

    private void grow() throws IOException {
        final Runbook grow = runbook("Grow from one member to three").start(2, 3);
        cluster.awaitOutput(2, "is not a member of the cluster yet");
        final String output = grow.runClient();
        assertEquals(3, cluster.figure(1, "voters"));
        assertTrue(output.contains("two voters tolerates no failure"), output);
        grow.configure(1).assertFinished();
        cluster.awaitVoters(1, 2, 3);
    }

    private void shrinkWhileMemberThreeIsDown() throws IOException {
        cluster.kill(3);
        final Runbook shrink = runbook("Shrink a cluster");
        shrink.runClient();
        shrink.configure(1).assertFinished();
        cluster.awaitVoters(1);
        cluster.awaitRemoved(2);

        cluster.start(3);
        cluster.awaitRemoved(3);
        final NodeProcess again = cluster.start(3);
        assertEquals(1, again.awaitExit(), again::output);
        assertTrue(again.outputTail(1).contains("removed"), again::output);
    }

    @Test
    void deadMachineIsReplacedWithTlsBetweenMembers() throws IOException {
        // While a member is down, the new one stays blank until any campaign must have timed out.
        cluster.setting("election-timeout-ms", 1_000);
        cluster.setting("tls-peers", "only").setting("tls-clients", "off").setting("anonymous", "any");
        issueCertificates(1, 2, 3);
        cluster.bootstrap(1, 2, 3);
        cluster.awaitLevel(Level.NEWEST);

        try (ExactlyOnceLoad load = new ExactlyOnceLoad(cluster.servers(1, 2, 3))) {
            load.awaitMore();
            cluster.kill(3);
            issueCertificates(4);
            final Runbook replace = runbook("Replace a dead machine").start(4);
            replace.runClient();
            replace.configure(1, 2).assertFinished();
            cluster.awaitVoters(1, 2, 4);

            cluster.start(3);
            cluster.awaitRemoved(3);
            // The majority now depends on the new member.
            cluster.kill(1);
            load.finish(cluster);
        }
    }

    private void issueCertificates(final int... ids) {
        final Path directory = cluster.directory().resolve("certificates");
        for (final int id : ids) {
            final String host = cluster.host(id);
            Commands.check(
                    Version.ROOT.resolve("scripts/certificates").toString(), "--dir", directory.toString(), host);
            cluster.setting(id, "tls-ca", directory.resolve("ca.crt"))
                    .setting(id, "tls-cert", directory.resolve(host + ".crt"))
                    .setting(id, "tls-key", directory.resolve(host + ".key"));
        }
    }

    @Test
    void clientsOutliveTheMoveOfAllMembers() throws IOException {
        cluster.bootstrap(1, 2, 3);
        cluster.awaitLevel(Level.NEWEST);

        try (ExactlyOnceLoad load = new ExactlyOnceLoad(cluster.servers(1, 2, 3))) {
            final Runbook move = runbook("Move a whole cluster").start(4, 5, 6);
            load.awaitMore();
            load.takeLongestPauseMs();
            move.runClient();
            move.configure(4, 5, 6).assertFinished();
            List.of(1, 2, 3).forEach(cluster::awaitRemoved);
            load.awaitMore();
            System.out.println("move of all members: longest pause " + load.takeLongestPauseMs() + " ms");

            // The new settings are for a member that loses its disk.
            cluster.awaitVoters(4, 5, 6);
            cluster.kill(4);
            cluster.wipe(4);
            cluster.start(4);
            load.finish(cluster);
        }
    }
}

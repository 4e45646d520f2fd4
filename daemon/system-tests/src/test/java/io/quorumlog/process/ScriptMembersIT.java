package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code scripts/cluster add} and {@code remove}. */
@Tag("slow")
final class ScriptMembersIT extends ScriptFixture {
    @Test
    void aClusterOfOneGrowsLosesItsFirstNodeAndStartsAgain() throws IOException {
        final int firstPort = Integer.parseInt(environment.get("CLIENT_PORT"));
        final int firstPeerPort = Integer.parseInt(environment.get("PEER_PORT"));
        environment.put("QUORUMLOG_SERVERS", "127.0.0.1:" + firstPort);
        succeed("cluster start 1");
        succeed("client --timeout 60 append first");

        final String second = succeed("cluster add");
        assertTrue(second.contains("member 2 votes\n") && second.contains("tolerates no failure"), second);
        final String third = succeed("cluster add");
        assertTrue(third.endsWith(":" + (firstPort + 2) + ". The members are 1, 2, 3.\n"), third);
        succeed("client --timeout 60 append second");

        final String removed = succeed("cluster remove 1");
        assertTrue(removed.contains("Node 1 was removed. The members are 2, 3.\n"), removed);
        assertTrue(Files.exists(clone.resolve("data/node-1/REMOVED")), "the node stops by itself");

        succeed("cluster stop");
        final String started = succeed("cluster start");
        assertTrue(started.startsWith("2 node(s) run"), started);
        final String pid = Files.readString(clone.resolve("data/node-2/pid")).strip();
        final String flags = Files.readString(Path.of("/proc", pid, "cmdline")).replace('\0', ' ');
        final String members = "2=127.0.0.1:%d:%d,3=127.0.0.1:%d:%d"
                .formatted(firstPeerPort + 1, firstPort + 1, firstPeerPort + 2, firstPort + 2);
        assertTrue(flags.contains(" --cluster " + members + " --join true "), flags);

        environment.put("QUORUMLOG_SERVERS", null); // The script finds the current members.
        assertEquals(
                "first\nsecond\n", succeed("client --timeout 60 read 0 fresh").replaceAll("(?m)^\\d+\t", ""));
    }

    private String succeed(final String command) {
        final Outcome outcome = run(List.of(command.split(" ")));
        assertEquals(0, outcome.status(), command + ": " + outcome.output());
        return outcome.output();
    }
}

package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Failure records with real processes and files. */
@Tag("slow")
class FailureRecordsIT {
    private static final String REASON = "card-4111111111111111-declined";
    private static final String STACK = "CardError-at-charge-4111111111111111";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void recordsSurviveAFailoverAndARestartButNoErasure() throws IOException {
        final int leader = cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        final int other = cluster.follower(leader);
        call(other, "XGROUP CREATE q g 0 MKSTREAM");
        call(other, "XGROUP POLICY q g REDELIVER 600000 MAXDELIVER 2 DEADLETTER dead");
        call(other, "XADD q 1 f v");
        call(other, "XREADGROUP GROUP g alice STREAMS q >");
        assertEquals(1L, call(other, "XNACK q g FAIL IDS 1 1 REASON " + REASON + " STACK " + STACK));

        cluster.kill(leader);
        cluster.awaitLeader();
        call(other, "XREADGROUP GROUP g bob STREAMS q >");
        assertEquals(1L, call(other, "XNACK q g FAIL IDS 1 1 REASON final STACK " + STACK));
        final String history = call(other, "XINFO FAILURES q g 1").toString();
        assertTrue(history.matches(".*alice.*" + REASON + ".*" + STACK + ".*bob.*final.*" + STACK + ".*"), history);

        cluster.killAll();
        cluster.startAll();
        cluster.awaitAllFollow();
        ToolRun.client(cluster, "", "erase").expect(1, "nothing was erased");
        for (int member = 1; member <= 3; member++) {
            assertEquals(history, call(member, "XINFO FAILURES q g 1").toString());
            assertTrue(holds(member, REASON) && holds(member, STACK));
        }

        ToolRun.client(cluster, "", "erase", "--yes").expect(0, "erased");
        for (int member = 1; member <= 3; member++) {
            assertEquals(List.of(false, false), List.of(holds(member, REASON), holds(member, STACK)));
            assertEquals(List.of(), call(member, "XINFO FAILURES q g 1"));
        }
        assertTrue(call(other, "XRANGE dead - +").toString().contains("dead-letter-reason, final"));
    }

    private Object call(final int member, final String request) {
        return Requests.call(cluster, member, request);
    }

    private boolean holds(final int member, final String text) throws IOException {
        try (Stream<Path> files = Files.list(cluster.dataDir(member))) {
            for (final Path file :
                    files.filter(path -> !Files.isDirectory(path)).toList()) {
                if (content(file).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The node may delete a file at any time. */
    private static String content(final Path file) throws IOException {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (NoSuchFileException e) {
            return "";
        }
    }
}

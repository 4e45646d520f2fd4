package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How much a trim by size deletes, and when it waits. A file takes 1/32 of its member's disk, so 32 KiB on the smallest. */
final class SizeRetentionTest {
    private static final String APPEND = "APPEND " + "v".repeat(2000);
    private static final TableLimits LIMITS =
            TableLimits.DEFAULT.withStreams(1 << 20, 3, 128).withCarrying(4096, 600_000);

    private final ScriptedCluster cluster = new ScriptedCluster(3, 256 << 10, _ -> LIMITS);
    private final Member leader = cluster.members.get(0);
    private final Member second = cluster.members.get(1);

    /** Returns the first error, or an empty text if all entries were appended. */
    private String append(final int count) {
        for (int i = 0; i < count; i++) {
            final String reply = leader.ask(APPEND);
            if (reply.startsWith("-")) {
                return reply;
            }
        }
        return "";
    }

    /** Fills the disks several times, and checks the smallest size of the log after its first trim. */
    private void assertKeptUnderLoad(final int leastKib) {
        long leastKept = Long.MAX_VALUE;
        for (int i = 0; i < 200; i++) {
            leader.ask(Collections.nCopies(10, APPEND).toArray(String[]::new));
            cluster.run(10);
            leastKept = leader.log.firstIndex() > 1 ? Math.min(leastKept, leader.log.bytes()) : leastKept;
        }
        assertTrue(leader.log.firstIndex() > 1000, "the first index is " + leader.log.firstIndex());
        assertTrue(leastKept > 1024L * leastKib, "only " + (leastKept >> 10) + " KiB were left");
    }

    /** The smallest disk has room for 512 KiB of the log. A trim may fall short of that by two of the leader's files. */
    @ParameterizedTest
    @CsvSource({"1024,1024,1024", "1024,2048,2048", "2048,2048,1024", "4096,1024,4096"})
    void retainFreeBytesDeletesOnlyWhatIsMissing(final int leaderKib, final int secondKib, final int thirdKib) {
        cluster.restartWithDisks(new Retained(0, 0, 512 << 10), leaderKib, secondKib, thirdKib);

        assertKeptUnderLoad(512 - 2 * leaderKib / 32);
    }

    /** Other programs leave 624 KiB, and appends need 128 KiB of them to stay free. */
    @Test
    void retainFreeBytesThatCannotBeMetKeepsWhatTheDiskHolds() {
        cluster.restartWithDisks(new Retained(0, 0, 800 << 10), 1024, 1024, 1024);
        cluster.members.forEach(each -> each.disk.otherBytes = 400 << 10);

        assertKeptUnderLoad(624 - 128 - 2 * 32);
    }

    /** The follower lacks 100 KiB, which is four of its own files, but less than one of the leader's. */
    @Test
    void trimForASmallerDiskCountsTheLeadersFiles() {
        cluster.restartWithDisks(new Retained(0, 0, 256 << 10), 4096, 1024, 4096);
        // Two files begin after a trim, so that the next one may cover two.
        assertKeptUnderLoad(0);
        second.disk.otherBytes = -(256 << 10);
        assertEquals("", append(128));
        second.disk.otherBytes += second.disk.freeBytes() - (156 << 10);
        final long before = leader.log.bytes();

        cluster.run(5000);

        final long deletedKib = (before - leader.log.bytes()) >> 10;
        assertTrue(deletedKib >= 100 && deletedKib < 200, deletedKib + " KiB were deleted");
    }

    @Test
    void limitThatWaitsForATrimNamesIt() {
        cluster.restartWithDisks(Retained.ALL, 1024, 1024, 1024);
        assertEquals("", append(100));
        leader.ask("TRIM " + leader.log.lastIndex() + " KEEP");
        cluster.run(10_000);
        cluster.restartWithDisks(new Retained(600 << 10, 0, 0), 1024, 1024, 1024);

        final String error = append(1000);

        final String trim = advisedTrim(error);
        assertFalse(error.contains("lower retain-bytes"), error);
        assertEquals(trim, advisedTrim(leader.environment.notices().toString()));
        leader.ask(trim);
        assertEquals("", append(500));
    }

    private static String advisedTrim(final String text) {
        final Matcher advice =
                Pattern.compile("(TRIM \\d+) deletes all carried entries").matcher(text);
        assertTrue(advice.find(), text);
        return advice.group(1);
    }

    @Test
    void noMoreIsCarriedWhileTheSmallestDiskIsAway() {
        cluster.restartWithDisks(new Retained(600 << 10, 0, 0), 8192, 1024, 8192);
        assertEquals("", append(200));
        cluster.cutOff(second);
        leader.environment.disconnected().add(second.id);
        cluster.run(1000);

        leader.ask("TRIM " + leader.log.lastIndex() / 2 + " KEEP");
        cluster.run(10_000);
        leader.environment.disconnected().clear();
        cluster.connect(cluster.members);

        assertEquals("", append(600));
        assertTrue(leader.log.bytes() < 1024 << 10, leader.log.bytes() + " bytes are left");
    }

    @Test
    void learnerWithTooSmallADiskDoesNotStopRetention() {
        cluster.restartWithDisks(new Retained(0, 0, 512 << 10), 4096, 4096, 4096);
        assertEquals("", append(50));
        leader.ask("TRIM " + leader.log.lastIndex() + " KEEP");
        cluster.run(10_000);
        assertEquals("", append(250));
        final Member learner = cluster.newNode();
        learner.retention = leader.retention;
        learner.disk.size = 1024 << 10;
        learner.restart();

        leader.ask("ADD 4 peer:4 client:4");
        cluster.connect(cluster.members);
        cluster.run(5000);

        final String status = leader.ask("STATUS");
        assertTrue(status.contains("promotion_blocked=disk,role=learner"), status);
        assertTrue(status.contains(" kept_for: "), status);
    }
}

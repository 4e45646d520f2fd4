package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.log.Retained;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each command that is advised on a full disk releases the space, and deletes no more than the advice says. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Each test builds its own cluster.
final class ReclaimAdviceTest {
    private static final String MESSAGE = " * f " + "v".repeat(2000);
    private static final String CAPPED = "XADD capped MAXLEN 5" + MESSAGE;
    private static final String BACKLOG = "XADD backlog" + MESSAGE;

    private ScriptedCluster cluster;
    private Member leader;

    private void start(final String mode, final Retained retention) {
        cluster = ScriptedCluster.atLevel(3, Level.NEWEST);
        for (final Member each : cluster.members) {
            cluster.cutOff(each);
            each.disk.size = 512 << 10;
            each.retention = retention;
            each.limits = new TableLimits(4096, 4096, 16, 100, 100)
                    .withTableBytes(each.limits.tableBytes())
                    .withCarrying(4096, 600_000);
            each.restart();
        }
        cluster.connect(cluster.members);
        leader = cluster.awaitAllFollow();
        assertEquals("+OK", leader.ask("COMPACTION " + mode));
    }

    private void write(final int times, final String request) {
        for (int i = 0; i < times; i++) {
            final String reply = leader.ask(request);
            assertFalse(reply.startsWith("-"), reply);
            cluster.run(10);
        }
    }

    private String untilRefused(final IntFunction<String> request) {
        for (int i = 0; i < 1000; i++) {
            final String reply = leader.ask(request.apply(i));
            if (reply.startsWith("-")) {
                return find("^(-OOM.*)", reply);
            }
        }
        throw new AssertionError("never refused");
    }

    private static String find(final String regex, final Object text) {
        final Matcher matcher = Pattern.compile(regex).matcher(text.toString());
        assertTrue(matcher.find(), text::toString);
        return matcher.group(1);
    }

    private void follow(final String error, final String command, final boolean deletesPlain) {
        final String effect = deletesPlain ? "deletes the plain entries" : "keeps all messages and plain entries";
        final String named = find("send (" + command + ") to release the space; that " + effect, error);
        assertEquals(deletesPlain ? "" : named, find(" reclaim_with:([^:]*) \\w+:", leader.ask("STATUS")));
        final String live = leader.ask("READ 0", "XRANGE backlog - +");

        write(1, named);
        cluster.run(10_000);

        assertEquals(!deletesPlain, live.equals(leader.ask("READ 0", "XRANGE backlog - +")));
        write(1, CAPPED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warningAndErrorNameACommandThatReleasesTheGarbage(final boolean hasPlainEntry) {
        final String command = "COMPACTION auto";
        start("off", Retained.ALL);
        write(hasPlainEntry ? 1 : 0, "APPEND plain");
        while (leader.disk.freeBytes() > leader.disk.size / 4) {
            write(1, CAPPED);
        }
        find("WARN the disk of member . is running low.* send (" + command + ") to", leader.environment.notices());

        final String error = untilRefused(i -> CAPPED);

        follow(error, command, false);
        write(100, CAPPED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cleaningOfAMostlyLiveLogIsForced(final boolean hasPlainEntry) {
        start("auto", Retained.ALL);
        write(hasPlainEntry ? 1 : 0, "APPEND plain");

        final String error = untilRefused(i -> i % 7 == 6 ? "XADD capped MAXLEN 1" + MESSAGE : BACKLOG);

        find("(XTRIM and DEL delete messages, including unfinished jobs)", error);
        follow(error, "TRIM \\d+ KEEP", false);
    }

    @Test
    void trimIsAdvisedWithItsLossIfRetentionForbidsCarryingMore() {
        start("auto", new Retained(4 << 20, 0, 0));
        write(30, "APPEND " + "p".repeat(2000));

        follow(untilRefused(i -> CAPPED), "TRIM \\d+", true);
    }

    /** XTRIM asks for the refusal's text after it has selected its stream. */
    @ParameterizedTest
    @CsvSource({"MAXLEN 0, 0", "MINID 99999999999999, 0", "MAXLEN 3, 3"})
    void findingTheAdviceLeavesTheCommandItsStream(final String limit, final int left) {
        start("auto", new Retained(4 << 20, 0, 0));
        write(3, "APPEND carried");
        final long carried = leader.log.lastClientIndex();
        while (leader.log.baseIndex() < carried) {
            write(1, CAPPED);
        }
        write(1, "APPEND later");
        write(10, BACKLOG);
        final String entries = leader.ask("READ 0");
        untilRefused(i -> {
            cluster.members.forEach(each -> each.disk.size -= each.disk.freeBytes() / 8);
            cluster.run(500);
            return "EXPIRE backlog " + (100_000 + i);
        });

        assertEquals(":" + (10 - left), leader.ask("XTRIM backlog " + limit));

        assertEquals(":" + left, leader.ask("XLEN backlog"));
        assertEquals(entries, leader.ask("READ 0"));
    }

    @Test
    void logOfMostlyPlainEntriesGetsTheAdviceForThose() {
        start("auto", Retained.ALL);
        write(1, BACKLOG);

        final String error = untilRefused(i -> "APPEND " + "p".repeat(2000));

        assertFalse(error.contains("XTRIM"), error);
        write(1, find("send (TRIM \\d+) to release the space; that deletes the plain entries", error));
        write(1, "APPEND plain");
    }

    @Test
    void noIndexIsNamedThatDeletesFarMoreCarriedEntriesThanNeeded() {
        start("auto", Retained.ALL);
        write(50, "APPEND " + "p".repeat(2000));
        leader.ask("TRIM " + (leader.log.lastIndex() + 1) + " KEEP");
        cluster.run(10_000);

        final String error = untilRefused(i -> "APPEND " + "p".repeat(2000));

        assertFalse(error.contains("send TRIM"), error);
        find("(delete the oldest plain entries with TRIM)", error);
    }

    @Test
    void carriedEntriesDoNotKeepRetainBytesFromTrimmingAPlainLog() {
        start("auto", new Retained(4 << 20, 0, 0));
        write(6, "APPEND " + "p".repeat(2000));
        write(200, CAPPED);
        write(1, "DEL capped");

        write(1000, "APPEND " + "p".repeat(2000));

        final long keptBytes = 2000L * leader.ask("READ 0 COUNT 1000").split("\\$2000 ", -1).length;
        assertTrue(keptBytes > leader.log.bytes() * 8 / 10, keptBytes + " of " + leader.log.bytes() + " bytes");
    }

    @Test
    void uncommittedEntriesCauseNoAdviceToDeletePlainEntries() {
        start("auto", Retained.ALL);
        write(1, "APPEND plain");
        cluster.delayFrames(30);

        for (int i = 0; i < 300; i++) {
            for (int k = 0; k < 5; k++) {
                leader.client.send(k == 0 ? CAPPED : "XADD capped MAXLEN 5 * f v");
            }
            cluster.run(10);
        }

        for (final Member member : cluster.members) {
            final String notices = member.environment.notices().toString();
            assertFalse(notices.contains("deletes the plain entries"), notices);
        }
    }

    @Test
    void garbageOfDeletedStreamsNeedsNoDeletionOfPlainEntriesAfterARestart() {
        start("off", Retained.ALL);
        write(1, "APPEND plain");
        write(120, BACKLOG);
        write(1, "DEL backlog");
        untilRefused(i -> "APPEND " + "p".repeat(2000));
        for (final Member member : cluster.members) {
            cluster.cutOff(member);
            member.restart();
        }
        cluster.heal();
        leader = cluster.awaitAllFollow();

        follow(untilRefused(i -> "APPEND " + "p".repeat(2000)), "COMPACTION auto", false);
    }
}

package io.quorumlog.stream.cleaner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage in a message that no client reads. */
class BackgroundDamageTest {
    private static final int STREAMS = 20;
    private static final int FILE_BYTES = 16 * 1024;

    private static void fill(final Function<String[], String> ask, final int messages) {
        for (int id = 1; id <= messages; id++) {
            final int number = id;
            final String replies = ask.apply(IntStream.range(0, STREAMS)
                    .mapToObj(stream -> "XADD s" + stream + " " + number + " f value" + stream + "." + number + ".")
                    .toArray(String[]::new));
            assertFalse(replies.startsWith("-") || replies.contains(" -"), replies);
        }
    }

    /** Flips a bit in the first record that has this text. */
    private static void damage(final MemoryRecordStream files, final String text) {
        for (final int file : files.storedFiles().numbers()) {
            final int at = new String(files.bytes(file).byteArray(), ISO_8859_1).indexOf(text);
            if (at >= 0) {
                files.flipBit(file, 8L * at);
                return;
            }
        }
        throw new AssertionError("no file has " + text);
    }

    private static long reports(final List<String> notices) {
        return notices.stream().filter(line -> line.startsWith("DAMAGE")).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 16, 20})
    void gatheringSkipsTheMessageAndReportsIt(final int id) {
        final SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);
        fill(member::ask, 21);
        damage(member.stream, "value5." + id + ".");
        member.idle(40);

        assertEquals(1, reports(member.notices));
        assertEquals(
                STREAMS * 21 - 1,
                member.replica.figures().status().space().gathering().messages());
        assertEquals(
                "idle", member.replica.figures().status().space().gathering().state());
        assertEquals(
                21 - id,
                GroupReplies.ids(member.ask("XRANGE s5 " + (id + 1) + " +")).size());
    }

    @ParameterizedTest
    @CsvSource({"1,COMPACTION on", "9,COMPACTION on", "9,TRIM"})
    void singleNodeKeepsServingAndFreesItsFilesOnceTheMessageIsDeleted(final int id, final String command) {
        final SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withGatherAfterMs(0));
        fill(member::ask, 100);
        IntStream.range(6, STREAMS).forEach(stream -> member.number("DEL s" + stream));
        damage(member.stream, "value5." + id + ".");
        member.ask(command.equals("TRIM") ? "TRIM " + member.log.lastIndex() : command);
        member.idle(20);

        assertEquals(1, reports(member.notices));
        assertTrue(keptFor(member).matches("damage in message \\d+-\\d+ of stream s5"), keptFor(member));
        final long last = member.log.lastIndex();
        member.idle(60);
        assertEquals(last, member.log.lastIndex(), "copies would free nothing");

        final long bytes = member.log.bytes();
        assertEquals(1, member.number("XDEL s5 " + id));
        member.ask("COMPACTION on");
        member.idle(20);
        assertEquals("", keptFor(member));
        assertTrue(member.log.bytes() < bytes / 2, member.log.bytes() + " of " + bytes);
        assertEquals(99, GroupReplies.ids(member.ask("XRANGE s5 - +")).size());
    }

    private static String keptFor(final SingleMember member) {
        return member.replica.figures().status().retained().keptFor();
    }

    @Test
    void leaderOfAClusterStopsSoThatItsNextStartRepairsIt() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> TableLimits.DEFAULT);
        final Member leader = cluster.awaitAllFollow();
        fill(leader::ask, 50);
        damage(leader.stream, "value5.3.");

        assertThrows(DamagedLogException.class, () -> {
            leader.ask("TRIM " + leader.log.lastIndex());
            cluster.run(5000);
        });
    }
}

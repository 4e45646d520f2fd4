package io.quorumlog.stream.cleaner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.command.stream.StreamModel;
import io.quorumlog.command.stream.StreamModel.Step;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.Retained;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.seeds.Seeds;
import io.quorumlog.table.TableLimits;
import io.quorumlog.transaction.StreamTransactionTest;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which messages are gathered into packs, when, and that nothing else can tell. */
class GathererTest {
    private static final int STREAMS = 20;
    private static final int AGE_SECONDS = 30;
    private static final int UNTIL_GATHERED_SECONDS = AGE_SECONDS + 10;
    private static final int MIB = 1 << 20;

    private SingleMember member = new SingleMember(256 * 1024, TableLimits.DEFAULT);

    /** Adds the messages with these IDs to each stream in turn. */
    private void interleave(final int from, final int to, final String value) {
        IntStream.rangeClosed(from, to)
                .forEach(id -> member.ask(IntStream.range(0, STREAMS)
                        .mapToObj(stream -> "XADD s" + stream + " " + id + " f " + value + stream + "." + id)
                        .toArray(String[]::new)));
    }

    private void interleave(final int from, final int to) {
        interleave(from, to, "v");
    }

    private String status(final String field) {
        final Matcher matcher = Pattern.compile("\\b" + field + ":(.*?) \\S+:").matcher(member.ask("STATUS"));
        assertTrue(matcher.find(), field);
        return matcher.group(1);
    }

    private void assertComesToRestWith(final int copies) {
        member.idle(UNTIL_GATHERED_SECONDS);
        assertEquals(copies, member.copies());
        final long last = member.log.lastIndex();
        member.idle(2 * UNTIL_GATHERED_SECONDS);
        assertEquals(last, member.log.lastIndex());
    }

    private List<String> readAll() {
        return Stream.of(
                        "XRANGE %s - +",
                        "XREVRANGE %s + -",
                        "XRANGE %s 7 20",
                        "XREVRANGE %s 40 - COUNT 3",
                        "XINFO STREAM %s FULL COUNT 0",
                        "XREAD COUNT 20 STREAMS %s 15")
                .flatMap(form -> Stream.of("s0", "s7").map(form::formatted))
                .map(member::ask)
                .toList();
    }

    @Test
    void oldScatteredMessagesArePackedOnceAndReadAsBefore() {
        interleave(1, 300);
        member.ask("XTRIM s0 MINID 6", "XDEL s7 2 17 300");
        final List<String> before = readAll();
        final String all = member.ask("READ 1 COUNT 10000 ALL");
        member.idle(AGE_SECONDS - 2);
        assertEquals(0, member.copies());
        assertEquals("waiting", status("gathering"));

        assertComesToRestWith(STREAMS * 300 - 8);

        assertEquals(STREAMS * 19, member.count(RecordKind.PACK));
        assertEquals(before, readAll());
        assertEquals(all, member.ask("READ 1 COUNT 10000 ALL"));
        assertEquals("idle", status("gathering"));
        assertEquals(Integer.toString(member.copies()), status("gathered_messages_total"));
        member.restart();
        assertComesToRestWith(STREAMS * 300 - 8);
        assertEquals(before, readAll());
    }

    @Test
    void messagesAfterAPartialPackGetOneOfTheirOwn() {
        interleave(1, 5);
        assertComesToRestWith(STREAMS * 5);
        interleave(6, 16);
        assertComesToRestWith(STREAMS * 16);
        assertEquals(2 * STREAMS, member.count(RecordKind.PACK));
    }

    @Test
    void contiguousStreamsAndLargeMessagesAreNotCopied() {
        IntStream.range(0, STREAMS).forEach(stream -> member.ask(GroupReplies.adds("burst" + stream, 1, 32)));
        IntStream.range(0, STREAMS).forEach(stream -> member.ask(GroupReplies.adds("burst" + stream, 33, 300)));
        interleave(1, 20, "v".repeat(PackWriter.MAX_FIELDS_BYTES));

        assertComesToRestWith(0);
        assertEquals("idle", status("gathering"));
    }

    @Test
    void queueWhoseMessagesLeaveInTimeIsNotCopied() {
        for (int second = 0; second < 3 * AGE_SECONDS; second++) {
            interleave(2 * second + 1, 2 * second + 2);
            IntStream.range(0, STREAMS).forEach(stream -> member.number("XTRIM s" + stream + " MAXLEN 40"));
            member.idle(1);
        }
        assertEquals(0, member.copies());
    }

    @Test
    void steadyWritesGetFullPacks() {
        for (int id = 1; id <= 100; id++) {
            interleave(id, id);
            member.idle(2);
        }

        assertEquals(STREAMS * 5, member.count(RecordKind.PACK));
        assertEquals(STREAMS * 80, member.copies());
    }

    @Test
    void slicesPauseWhileClientsWrite() {
        interleave(1, 200);
        member.idle(AGE_SECONDS - 1);
        int slices = 0;
        int writes = 0;
        for (long bytes = 0;
                member.replica.figures().status().space().gathering().messages() < STREAMS * 192; ) {
            member.number("APPEND steady");
            final long now =
                    member.replica.figures().status().space().gathering().bytes();
            slices += now > bytes ? 1 : 0;
            writes += now > 0 ? 1 : 0;
            bytes = now;
            assertTrue(member.log.lastIndex() < 100_000, "gathering makes no progress");
        }
        assertTrue(slices > 10 && writes > 4 * slices, slices + " slices among " + writes + " writes");
    }

    @Test
    void settingTurnsItOff() {
        member = new SingleMember(256 * 1024, TableLimits.DEFAULT.withGatherAfterMs(0));
        interleave(1, 20);

        assertComesToRestWith(0);
        assertEquals("off", status("gathering"));
    }

    private void gatherSparingly() {
        member = new SingleMember(256 * 1024, TableLimits.DEFAULT.withGathering(1000 * AGE_SECONDS, true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XGROUP CREATE s3 g 0",
                "EXPIRE s3 9999",
                "XCFGSET s3 MAXAGE 9999999",
                "XCFGSET s3 TRIMACKED 5",
                "XCFGSET s3 SCHEDULE at jobs"
            })
    void autoLeavesAQueueAloneAndOnDoesNot(final String makesQueue) {
        gatherSparingly();
        interleave(1, 20);
        member.ask(makesQueue);
        assertComesToRestWith((STREAMS - 1) * 20);

        member.limits = TableLimits.DEFAULT;
        member.restart();
        assertComesToRestWith(STREAMS * 20);
    }

    @Test
    void autoStopsAtATenthOfTheDiskUnlessCompactionCanFreeTheOriginals() {
        gatherSparingly();
        member.number("APPEND plain");
        interleave(1, 20);
        member.disk.total = 9 * member.log.bytes();
        assertComesToRestWith(0);
        assertEquals(
                "the log takes a tenth of the disk of member 1; to continue, set gathering=on, or free the originals with COMPACTION on, which shortens the history of READ ... ALL",
                status("gathering_paused_by"));

        member.ask("COMPACTION auto");
        member.idle(UNTIL_GATHERED_SECONDS);
        assertEquals("0", status("gathered_messages_total"));
        member.ask("COMPACTION on");
        member.idle(UNTIL_GATHERED_SECONDS);
        assertEquals("idle", status("gathering"));
    }

    @Test
    void itPausesBeforeADiskIsLow() {
        member.disk.free = FakeDisk.TOTAL_BYTES / 4 + (1L << 30);
        interleave(1, 20);
        assertComesToRestWith(0);
        assertEquals("paused", status("gathering"));
        assertEquals("the disk of member 1 has too little free space", status("gathering_paused_by"));

        member.disk.low(false);
        assertComesToRestWith(STREAMS * 20);
    }

    @Test
    void itPausesWhileRetainFreeBytesCouldDeleteAPlainEntry() {
        member.retained = new Retained(0, 0, FakeDisk.WANTED_FREE_BYTES);
        member.restart();
        final long plain = member.number("APPEND plain");
        interleave(1, 20);
        assertComesToRestWith(0);

        member.number("TRIM " + (plain + 1));
        assertComesToRestWith(STREAMS * 20);
    }

    @Test
    void packsDoNotMakeRetainBytesDeleteAPlainEntry() {
        final long plain = member.number("APPEND plain");
        interleave(1, 400, "v".repeat(200));
        member.retained = new Retained(member.log.bytes() + 1000, 0, 0);
        member.restart();

        assertComesToRestWith(STREAMS * 400);
        assertTrue(member.ask("READ " + plain).contains("plain"));
    }

    @Test
    void originalsBecomeReclaimableAndSoDoDeletedMessagesOfAPack() {
        interleave(1, 400, "v".repeat(200));
        final long written = member.log.bytes();
        assertComesToRestWith(STREAMS * 400);
        final long packed = member.log.bytes() - written;
        assertEquals((double) written, Double.parseDouble(status("reclaimable_bytes")), written / 10.0);

        member.ask("COMPACTION on");
        member.idle(10);
        assertTrue(member.log.bytes() < packed + 2 * 256 * 1024, member.log.bytes() + " > " + packed);

        member.ask("COMPACTION off");
        final String odd =
                IntStream.range(0, 200).mapToObj(i -> " " + (2 * i + 1)).collect(Collectors.joining());
        IntStream.range(0, STREAMS).forEach(stream -> member.number("XDEL s" + stream + odd));
        member.idle(10);
        assertEquals(packed / 2.0, Double.parseDouble(status("live_bytes")), packed / 6.0);
    }

    @Test
    void deadLetterAndTransactionTakeOneMessageFromAPack() {
        interleave(1, 16);
        assertComesToRestWith(STREAMS * 16);
        member.ask("XGROUP CREATE s3 g 4", "XGROUP POLICY s3 g REDELIVER 1000 MAXDELIVER 1 DEADLETTER dead");

        assertEquals(List.of(5), GroupReplies.ids(member.ask("XREADGROUP GROUP g c COUNT 1 STREAMS s3 >")));
        member.idle(3);

        assertTrue(member.ask("XRANGE dead - +").contains("*10 $1 f $4 v3.5 $18 dead-letter-stream"));
        assertEquals(
                "*2 :1 *1 *2 $3 8-0 *2 $1 f $4 v4.8",
                StreamTransactionTest.exec(member.client, "XDEL s4 7", "XRANGE s4 7 8"));
    }

    @Test
    void slowReaderGetsPacksInPieces() {
        interleave(1, 40, "v".repeat(500));
        final String whole = member.ask("XRANGE s1 - +");
        assertComesToRestWith(STREAMS * 40);
        final ReplicaClient reader = member.connect();
        reader.acceptUpTo(0);
        reader.send("XRANGE s1 - +");

        for (int bytes = 1; bytes < 2 * whole.length(); bytes += 333) {
            reader.acceptUpTo(bytes);
            member.ask("XRANGE s2 - + COUNT 3");
        }

        assertEquals(whole, reader.replies());
    }

    @Test
    void secretIsErasedFromAPackWhoseOtherMessagesAreLive() {
        interleave(1, 7);
        member.ask("XADD s5 8 f hunter2");
        interleave(9, 21);
        assertComesToRestWith(STREAMS * 20 + 1);
        assertEquals(2, recordsWith("hunter2"));

        member.number("XDEL s5 8");
        member.number("TRIM " + (member.number("APPEND anything") + 1));
        member.idle(10);

        assertEquals("no", status("trimmed_data_on_disk"));
        assertEquals(0, recordsWith("hunter2"));
        assertEquals(20, GroupReplies.ids(member.ask("XRANGE s5 - +")).size());
    }

    private long recordsWith(final String text) {
        long count = 0;
        for (final EntryCursor cursor = new EntryCursor(member.log.baseIndex() + 1);
                cursor.index() <= member.log.lastIndex(); ) {
            final LogRecord entry = member.log.reader().next(cursor);
            count += entry.buffer()
                            .getStringWithoutLengthAscii(0, entry.length())
                            .contains(text)
                    ? 1
                    : 0;
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 16})
    @Tag("slow")
    void commandsAmongPassesAgreeWithTheModel(final int fanOut) {
        Seeds.run(2, random -> {
            member = new SingleMember(
                    16 * 1024,
                    SingleMember.SMALL_LIMITS.withStreams(MIB, fanOut, 8).withGatherAfterMs(50));
            member.client.mayHoldFiles = true;
            final StreamModel model = new StreamModel(random);
            for (int i = 0; i < 3000; i++) {
                final Step step = model.next();
                assertEquals(step.reply(), member.ask(step.request()), step.request());
                member.ask(Collections.nCopies(fanOut, "APPEND between").toArray(String[]::new));
            }
            assertTrue(member.count(RecordKind.PACK) > 0);
            member.restart();
            model.readAll().forEach(step -> assertEquals(step.reply(), member.ask(step.request())));
        });
    }
}

package io.quorumlog.stream.cleaner;

import static io.quorumlog.command.stream.StreamModel.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.command.stream.StreamModel;
import io.quorumlog.command.stream.StreamModel.Step;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.seeds.Seeds;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.TableLimits;
import io.quorumlog.transaction.StreamTransactionTest;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cleaner moves, and how much it writes. {@link CleanerFaultTest} interrupts it. */
class CleanerTest {
    private static final int FILE_BYTES = 16 * 1024;
    private static final int RETAIN_BYTES = 8 * FILE_BYTES;
    private static final int MIB = 1 << 20;
    private static final String VALUE = "v".repeat(1000);

    private SingleMember member = small(4);

    private static SingleMember small(final int fanOut) {
        return new SingleMember(FILE_BYTES, SingleMember.SMALL_LIMITS.withStreams(MIB, fanOut, 2));
    }

    private void retain(final long bytes, final long ms, final long freeBytes) {
        member.retained = new Retained(bytes, ms, freeBytes);
        member.restart();
    }

    private void add(final String stream, final int count, final String value) {
        IntStream.range(0, count).forEach(i -> member.ask("XADD " + stream + " * f " + value));
    }

    /** Trims the whole log, of which all entries so far are then in closed files. Returns the last of them. */
    private long trimAll() {
        final long last = member.number("APPEND last");
        member.number("TRIM " + (member.replica.commitIndex() + 1));
        return last;
    }

    /** Like {@link #trimAll}, but the disk fills up before the TRIM. */
    private long trimAllWithFreeBytes(final long free) {
        final long last = member.number("APPEND last");
        member.disk.free = free;
        member.number("TRIM " + (last + 1));
        return last;
    }

    private void assertAtRest() {
        final long last = member.log.lastIndex();
        member.idle(120);
        assertEquals(last, member.log.lastIndex());
    }

    @Test
    void busyStreamStaysWithinTheLimitBesideAQuietOne() {
        retain(RETAIN_BYTES, 0, 0);
        for (int i = 0; i < 20; i++) {
            add("quiet", 1, "q" + i);
            add("busy MAXLEN 10", 3, VALUE);
        }
        final String quiet = member.ask("XRANGE quiet - +");

        for (int i = 0; i < 2000; i++) {
            add("busy MAXLEN 10", 1, VALUE);
            if (i % 10 == 0) {
                IntStream.range(0, 200).forEach(unused -> member.iterate());
                assertTrue(member.log.bytes() < 2 * RETAIN_BYTES, () -> member.log.bytes() + " bytes");
            }
        }

        member.restart();
        assertEquals(quiet, member.ask("XRANGE quiet - +"));
        assertEquals(10, member.number("XLEN busy"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 16})
    void onlyLiveMessagesAreCopiedAndEachOnce(final int fanOut) {
        member = small(fanOut);
        IntStream.rangeClosed(1, 300).forEach(id -> member.ask("XADD a " + id + " f " + id));
        member.ask("XTRIM a MINID 38", "XDEL a 39 40 41 100 299", "XADD gone 1 f v", "DEL gone");
        final String before = member.ask("XRANGE a - +");

        final long last = trimAll();
        member.idle(10);

        assertTrue(member.log.baseIndex() >= last);
        assertEquals(258, member.copies());
        assertEquals(before, member.ask("XRANGE a - +"));
        assertFalse(member.ask("STATUS").contains("kept_for:streams"));
        member.idle(40); // Gathering notes once that the copies are not scattered.
        assertAtRest();
        assertEquals(258, member.copies());
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 430, 460})
    void trimReleasesItsFilesAlthoughRetentionTrimsTheCopies(final int messages) {
        add("a", messages, VALUE);
        retain(RETAIN_BYTES, 0, 0);
        final long closedBefore = member.log.trimming().endOfClosedFile(member.log.lastIndex());

        trimAll();
        member.idle(30);

        assertTrue(member.log.releasedBefore() >= closedBefore, member.log.releasedBefore() + " < " + closedBefore);
        assertEquals(messages, member.number("XLEN a"));
        assertAtRest();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 16})
    @Tag("slow")
    void commandsBetweenTheMovesOfAPassAgreeWithTheModel(final int fanOut) {
        Seeds.run(2, random -> {
            member = small(fanOut);
            member.client.mayHoldFiles = true;
            final StreamModel model = new StreamModel(random);
            for (int i = 0; i < 3000; i++) {
                final Step step = model.next();
                assertEquals(step.reply(), member.ask(step.request()), step.request());
                if (random.nextInt(200) == 0) {
                    trimAll();
                }
            }
            member.idle(2);
            final long last = trimAll();
            member.idle(30);
            assertTrue(member.log.baseIndex() >= last);
            model.readAll().forEach(step -> assertEquals(step.reply(), member.ask(step.request())));
        });
    }

    @Test
    void allSkipsCopies() {
        add("a", 100, "old");
        trimAll();
        member.idle(10);
        assertEquals(100, member.copies());
        member.ask("XADD b 1 f new");

        assertTrue(member.ask("READ " + member.log.firstIndex() + " ALL")
                .matches("\\*1 \\*6 (:\\d+ ){3}\\*2 \\$1 f \\$3 new \\$1 b \\$3 1-0"));
    }

    @Test
    void replyThatHasStartedKeepsReadingTheOriginals() {
        add("a", 50, VALUE);
        final String whole = member.ask("XRANGE a - +");
        final ReplicaClient reader = member.connect();
        reader.mayHoldFiles = true;
        reader.acceptUpTo(1);
        reader.send("XRANGE a - +");
        member.idle(1);

        final long last = trimAll();
        member.idle(10);
        assertEquals(50, member.copies());
        assertEquals(50, member.count(RecordKind.MESSAGE));

        reader.acceptUpTo(Long.MAX_VALUE);
        reader.await();
        assertEquals(whole, reader.replies());
        member.idle(1);
        assertTrue(member.log.baseIndex() >= last);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XREADGROUP GROUP g c STREAMS a >", "MULTI,XREADGROUP GROUP g c STREAMS a >,EXEC"})
    void deliveryThatHasStartedKeepsReadingTheOriginals(final String requests) {
        add("a", 50, VALUE);
        member.ask("XGROUP CREATE a g 0");
        final String whole = member.ask("XRANGE a - +");
        final ReplicaClient consumer = member.connect();
        consumer.mayHoldFiles = true;
        consumer.acceptUpTo(100);
        consumer.send(requests.split(","));
        member.idle(1);

        final long last = trimAll();
        member.idle(10);
        assertEquals(50, member.copies());
        assertEquals(50, member.count(RecordKind.MESSAGE));

        consumer.acceptUpTo(Long.MAX_VALUE);
        consumer.await();
        assertTrue(consumer.replies().endsWith(whole));
        member.idle(1);
        assertTrue(member.log.baseIndex() >= last);
    }

    @Test
    void movesFailNoWatchAndATransactionChangesTheMovedMessages() {
        member.ask(GroupReplies.adds("a", 1, 40));
        member.ask("WATCH a");
        trimAll();
        member.idle(10);
        assertEquals(40, member.copies());

        assertEquals("*2 :2 $4 41-0", StreamTransactionTest.exec(member.client, "XDEL a 2 3", "XADD a 41 f v"));
        final long last = trimAll();
        member.idle(10);
        assertTrue(member.log.baseIndex() >= last);
        assertEquals(GroupReplies.range(4, 41), GroupReplies.ids(member.ask("XRANGE a 2 +")));
    }

    @Test
    void logOfLiveMessagesIsNotCopiedForRetainBytes() {
        retain(RETAIN_BYTES, 0, 0);
        add("a", 400, VALUE);
        final String all = member.ask("XRANGE a - +");
        member.idle(120);

        assertEquals(0, member.copies());
        assertAtRest();
        assertEquals(all, member.ask("XRANGE a - +"));
        assertTrue(member.ask("STATUS").contains(" kept_for:streams "));
        assertEquals(
                1,
                member.notices.stream()
                        .filter(line -> line.contains("hold live messages"))
                        .count());
    }

    @Test
    void earlierGarbageDoesNotKeepLiveMessagesCircling() {
        retain(RETAIN_BYTES, 0, 0);
        for (int i = 0; i < 200; i++) {
            add("a MAXLEN 1", 20, VALUE);
            member.idle(1);
        }
        add("a", 200, VALUE);
        final long written = member.log.lastIndex();
        member.idle(120);

        assertAtRest();
        assertTrue(member.log.lastIndex() - written < 4 * 3 * 200, () -> member.log.lastIndex() - written + " entries");
    }

    @Test
    void lowDiskMovesMessagesOnlyOnceThatGainsSpace() {
        add("quiet", 100, VALUE);
        add("large", 100, VALUE);
        member.disk.low(true);
        retain(0, 0, FakeDisk.WANTED_FREE_BYTES);
        member.idle(120);
        assertAtRest();
        assertEquals(0, member.copies());

        final long bytes = member.log.bytes();
        member.number("DEL large");
        member.idle(120);
        assertTrue(member.log.bytes() < bytes * 3 / 4);
        assertEquals(100, member.number("XLEN quiet"));
    }

    @Test
    void trimThatAnEarlierLeaderAcceptedIsCompleted() {
        add("a", 100, VALUE);
        final long last = trimAll();
        member.restart();
        member.idle(20);
        assertTrue(member.log.baseIndex() >= last);
    }

    @Test
    void fullDiskIsFreedOfAFewSmallMessagesButNotFilledWithLargeOnes() {
        member = new SingleMember(4 * MIB, TableLimits.DEFAULT);
        member.ask("XADD small 1 f v");
        add("dead MAXLEN 0", 50, "x".repeat(100_000));
        add("large", 100, "x".repeat(100_000));

        final long last = trimAllWithFreeBytes(MIB);
        member.disk.isUsingReserve = true;
        member.idle(5);
        assertTrue(member.log.baseIndex() > 0);
        assertTrue(member.copies() < 15);

        member.disk.low(false);
        member.disk.isUsingReserve = false;
        member.idle(10);
        assertTrue(member.log.baseIndex() >= last);
        assertEquals("*1 " + message("1-0", "v"), member.ask("XRANGE small - +"));
    }

    @Test
    void fullDiskIsFreedOnceTheLargeMessagesAreRemoved() {
        member = new SingleMember(8 * MIB, TableLimits.DEFAULT);
        IntStream.range(0, 10).forEach(i -> add("small" + i, 1, "v"));
        add("large", 40, "x".repeat(100_000));

        final long last = trimAllWithFreeBytes(MIB);
        for (int second = 0; second < 5; second++) {
            member.assertError("OOM", "APPEND plain");
            member.idle(1);
        }
        assertEquals(0, member.log.baseIndex());
        assertTrue(member.copies() <= 10 + 11, () -> member.copies() + " copies");

        member.number("DEL large");
        member.idle(5);
        assertTrue(member.log.baseIndex() >= last);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL small%d", "XTRIM small%d MAXLEN 0"})
    void seriesOfChangesDoesNotFillAFullDiskWithCopies(final String change) {
        member = new SingleMember(16 * MIB, TableLimits.DEFAULT);
        IntStream.range(0, 21).forEach(i -> member.ask("XADD small" + i + " 1 f v"));
        add("large", 120, "x".repeat(100_000));
        final long last = trimAllWithFreeBytes(8 * MIB);
        final long before = member.log.bytes();
        member.idle(1);

        for (int i = 0; i < 20; i++) {
            assertEquals(1, member.number(change.formatted(i)));
            IntStream.range(0, 20).forEach(unused -> member.iterate());
            final long written = member.log.bytes() - before;
            assertTrue(written < member.disk.free / 2, written + " bytes");
        }

        member.number("DEL large");
        member.idle(5);
        assertTrue(member.log.baseIndex() >= last);
        assertEquals(1, member.number("XLEN small20"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nearlyFullDiskAcceptsMessagesAgainAfterAnIdleLogHasExpired(final boolean isInTransaction) {
        add("quiet", 50, VALUE);
        member.disk.free = 500 * MIB;
        retain(0, 10_000, 0);
        member.idle(60);
        assertAtRest();

        final String[] requests = (isInTransaction ? "MULTI,XADD b 1 f v,EXEC" : "XADD b 1 f v").split(",");
        member.ask(requests);
        member.idle(3);
        member.ask(requests);
        assertEquals(":1 :50", member.ask("XLEN b", "XLEN quiet"));
    }

    @Test
    void refusedMessagesDoNotKeepALogOfLiveMessagesCircling() {
        add("quiet", 200, VALUE);
        member.disk.free = 200 * MIB;
        retain(RETAIN_BYTES, 0, 0);
        member.idle(60);
        member.ask("XADD b * f v");
        member.idle(5);

        final long last = member.log.lastIndex();
        for (int second = 0; second < 3; second++) {
            member.assertError("OOM", "XADD b * f v");
            member.idle(1);
        }
        assertEquals(last, member.log.lastIndex());
    }

    /** Returns the index of the last plain entry. */
    private long trimEverySecondBesideALargeStream() {
        member = new SingleMember(8 * MIB, TableLimits.DEFAULT);
        add("quiet", 40, "x".repeat(100_000));
        long last = 0;
        for (int second = 0; second < 8; second++) {
            last = trimAll();
            member.idle(1);
        }
        return last;
    }

    @Test
    void frequentTrimsShareOneCopyOfTheLiveMessages() {
        final long last = trimEverySecondBesideALargeStream();
        assertTrue(member.log.lastIndex() < 400, () -> member.log.lastIndex() + " entries");

        member.idle(30);
        assertTrue(member.log.baseIndex() >= last);
    }

    @Test
    void copiesFromBeforeTheDiskWasFullDoNotCountTowardItsLimit() {
        member = new SingleMember(8 * MIB, TableLimits.DEFAULT);
        add("a", 20, "x".repeat(100_000));
        final long last = trimAll();
        while (member.copies() < 12) {
            member.iterate();
        }

        member.disk.free = MIB;
        member.idle(5);
        assertTrue(member.log.baseIndex() >= last);
    }

    @Test
    void nearlyFullDiskShortensThePauseBetweenTrims() {
        final long last = trimEverySecondBesideALargeStream();
        assertTrue(member.log.baseIndex() < last);

        member.disk.free = 500 * MIB;
        member.idle(3);
        assertTrue(member.log.baseIndex() >= last);
    }

    private void poll(final int times) {
        for (int i = 0; i < times; i++) {
            member.ask("XREADGROUP GROUP g c STREAMS quiet >");
            member.idle(11);
        }
    }

    @Test
    void pollingConsumerDoesNotKeepLiveMessagesCircling() {
        add("quiet", 100, VALUE);
        member.ask("XGROUP CREATE quiet g $");
        member.disk.low(true);
        retain(0, 0, FakeDisk.WANTED_FREE_BYTES);
        poll(5);

        final long before = member.log.lastIndex();
        poll(10);
        assertTrue(member.log.lastIndex() - before < 100, () -> member.log.lastIndex() - before + " entries");
    }

    @Test
    void smallMessagesFillTheSliceOfAnIteration() {
        member = new SingleMember(8 * MIB, TableLimits.DEFAULT);
        IntStream.range(0, 150).forEach(i -> member.ask(GroupReplies.adds("a", 100 * i + 1, 100 * i + 100)));
        trimAll();

        long most = 0;
        for (int i = 0; i < 100; i++) {
            final long before = member.log.bytes();
            member.iterate();
            most = Math.max(most, member.log.bytes() - before);
        }
        // The last move may add 64 KiB, and the files add their framing to each entry.
        assertTrue(most >= 256 * 1024 && most < 384 * 1024, most + " bytes");
    }

    @Test
    void largestMessagesMoveOnePerIterationAndFitAFrame() {
        member = new SingleMember(8 * MIB, TableLimits.DEFAULT.withStreams(MIB, 2, 32));
        final int payloadBytes = SingleMember.MAX_ENTRY_BYTES - 32 * 1024;
        final String largest =
                "x".repeat(payloadBytes - MessageEntry.NAME_OFFSET - "a*2..$1..f..$1234567....".length());
        member.assertError("TOOBIG", "XADD a * f x" + largest);
        add("a", 250, "v");
        add("a", 3, largest);
        add("a", 3, "v");
        final String all = member.ask("XRANGE a - +");

        final long last = trimAll();
        for (int i = 0; i < 2000; i++) {
            final long before = member.log.bytes();
            member.iterate();
            assertTrue(member.log.bytes() - before < 3 * MIB / 2);
        }

        assertTrue(member.log.baseIndex() >= last);
        assertTrue(all.equals(member.ask("XRANGE a - +")));
        final int room = new PeerLimits(SingleMember.MAX_ENTRY_BYTES).maxFrameBytes() - AppendEntries.LENGTH;
        int batchBytes = 0;
        for (final EntryCursor cursor = new EntryCursor(member.log.baseIndex() + 1);
                cursor.index() <= member.log.lastIndex(); ) {
            final LogRecord entry = member.log.reader().next(cursor);
            batchBytes += entry.length();
            assertTrue(batchBytes <= room);
            batchBytes = entry.hasMore() ? batchBytes : 0;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 16})
    void logThatIsCutOffAmongTheCopiesKeepsTheMessagesOnBothSidesOfTheGap(final int fanOut) {
        member = small(fanOut);
        IntStream.rangeClosed(1, 150).forEach(id -> member.ask("XADD a MAXLEN 140 " + id + " f " + VALUE));
        member.ask("XGROUP CREATE a g 0", "XREADGROUP GROUP g c STREAMS a >");
        final long last = member.number("APPEND last");
        member.ask("TRIM " + (last + 1), "XADD a 151 f " + VALUE, "XADD a 152 f " + VALUE);
        member.idle(10);
        final int[] files = member.stream.fileNumbers();
        member.restartCutOff(RecordStream.position(files[files.length / 2], FILE_BYTES / 2));

        final NavigableSet<Long> onDisk = member.messageIds(RecordKind::holdsMessages)
                .map(StreamId::ms)
                .collect(Collectors.toCollection(TreeSet::new));
        assertTrue(onDisk.contains(11L) && !onDisk.contains(140L) && onDisk.contains(152L), onDisk::toString);
        assertEquals(
                onDisk.stream()
                        .map(id -> message(id + "-0", VALUE))
                        .collect(Collectors.joining(" ", "*" + onDisk.size() + " ", "")),
                member.ask("XRANGE a - +"));
        assertEquals(onDisk.size(), member.number("XLEN a"));

        // To a group, the lost messages are deleted ones.
        assertTrue(member.ask("XINFO GROUPS a").endsWith(" lag :2"));
        member.ask("XAUTOCLAIM a g d 0 0 COUNT 200 JUSTID", "XREADGROUP GROUP g d STREAMS a >");
        assertEquals(
                onDisk.stream().map(Long::intValue).toList(), GroupReplies.ids(member.ask("XPENDING a g - + 200")));
    }

    @Test
    void repairRemovesAFewMessagesPerIteration() {
        IntStream.rangeClosed(1, 200).forEach(id -> member.ask("XADD a " + id + " f " + VALUE));
        member.number("TRIM " + (member.number("APPEND last") + 1));
        // This rewrites the nodes, so that the messages under them are lost one by one.
        member.ask("XDEL a "
                + GroupReplies.words(
                        IntStream.range(25, 50).map(i -> 4 * i).boxed().toList()));
        member.idle(20);
        final int[] files = member.stream.fileNumbers();
        member.restartCutOff(RecordStream.position(files[files.length / 2], FILE_BYTES / 2));
        member.idle(10);

        // Each iteration has a timestamp of its own.
        final Map<Long, Integer> batches = new TreeMap<>();
        for (final EntryCursor cursor = new EntryCursor(member.log.baseIndex() + 1);
                cursor.index() <= member.log.lastIndex(); ) {
            final LogRecord entry = member.log.reader().next(cursor);
            if (entry.term() == member.log.lastTerm() && entry.kind() == RecordKind.TABLE) {
                batches.merge(entry.timestampMs(), 1, Integer::sum);
            }
        }
        assertTrue(batches.size() > 10 && Collections.max(batches.values()) < 10, batches::toString);
        assertEquals(
                member.number("XLEN a"),
                GroupReplies.ids(member.ask("XRANGE a - +")).size());
    }

    @Test
    void entriesReadIncludesTheMessagesThatARepairHasRemoved() {
        IntStream.rangeClosed(1, 150).forEach(id -> member.ask("XADD a " + id + " f " + VALUE));
        member.ask("XGROUP CREATE a g 0", "XREADGROUP GROUP g c COUNT 5 STREAMS a >");
        member.ask("TRIM " + (member.number("APPEND last") + 1), "XADD a 151 f v");
        member.idle(10);
        final int[] files = member.stream.fileNumbers();
        member.restartCutOff(RecordStream.position(files[files.length / 2], FILE_BYTES / 2));
        assertTrue(member.number("XLEN a") < 140);

        member.ask("XREADGROUP GROUP g c STREAMS a >");
        final String group = member.ask("XINFO GROUPS a");
        assertTrue(group.endsWith(" entries-read :151 $3 lag :0"), group);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiredEntryLeavesTheDiskAlthoughACopyFollowsIt(final boolean isCopyDead) {
        retain(0, 10_000, 0);
        member.ask("XADD quiet 1 f v");
        member.idle(7);
        final long secret = member.number("APPEND secret" + VALUE);
        member.idle(6);
        assertEquals(1, member.copies());
        if (isCopyDead) {
            member.number("DEL quiet");
        }

        member.idle(30);
        assertTrue(member.log.baseIndex() >= secret);
        assertEquals(isCopyDead ? 0 : 1, member.number("XLEN quiet"));
        assertAtRest();
    }

    @Test
    void retentionByAgeDeletesFilesThatOnlyAPollingConsumerHasFilled() {
        retain(0, 10_000, 0);
        member.ask("XGROUP CREATE quiet g $ MKSTREAM");
        poll(300);

        assertTrue(member.log.bytes() < 2 * FILE_BYTES, () -> member.log.bytes() + " bytes");
        member.idle(60);
        assertAtRest();
    }

    @Test
    void retentionByAgeDeletesFilesThatHaveOnlyMessages() {
        retain(0, 10_000, 0);
        member.ask("XADD quiet 1 f v");
        final long first = member.log.lastIndex();
        for (int second = 0; second < 25; second++) {
            add("busy MAXLEN 1", 1, "v");
            member.idle(1);
        }

        assertTrue(member.log.baseIndex() >= first);
        assertEquals("*1 " + message("1-0", "v"), member.ask("XRANGE quiet - +"));
        member.idle(60);
        assertEquals("*0", member.ask("READ " + member.log.firstIndex() + " ALL"));
        assertAtRest();
    }
}

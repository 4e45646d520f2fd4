package io.quorumlog.node.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.log.recovery.Salvage;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The offline tools on a log whose plain entries compaction has carried. */
@NullMarked
final class CarriedOfflineTest {
    private static final int FILE_BYTES = 16 * 1024;
    private static final int RUN_BYTES = 1000;
    private static final int ENTRIES = 60;
    private static final TableLimits LIMITS =
            TableLimits.DEFAULT.withStreams(1 << 20, 3, 128).withCarrying(RUN_BYTES, 0);

    /** Indexes and payloads, as a dump shows them. */
    private static final class Dump implements Salvage.Visitor {
        final List<String> entries = new ArrayList<>();
        final List<Long> missing = new ArrayList<>();

        @Override
        public void onEntry(final LogRecord entry, final boolean superseded) {
            if (entry.kind() == RecordKind.CLIENT) {
                entries.add(entry.index() + " "
                        + entry.buffer().getStringWithoutLengthAscii(LogRecord.HEADER_LENGTH, entry.payloadLength()));
            }
        }

        @Override
        public void onGap(final long from, final long to) {
            for (long index = from; index <= to; index++) {
                missing.add(index);
            }
        }
    }

    private static final class CarriedLog {
        final SingleMember member = new SingleMember(FILE_BYTES, LIMITS);
        final List<String> entries = new ArrayList<>();

        /** Some entries have several pieces. */
        CarriedLog() {
            member.ask("XADD events * f v");
            for (int i = 0; i < ENTRIES; i++) {
                final String payload = "e" + i + "x".repeat(i % 10 == 7 ? 5 * RUN_BYTES : 7 * i);
                entries.add(member.number("APPEND " + payload) + " " + payload);
            }
            clean();
        }

        void clean() {
            final String close = "ERASE CLOSE " + member.log.lastIndex();
            member.ask(close);
            member.ask("XADD events MAXLEN 1 * f v");
            member.idle(1);
            member.number("TRIM " + member.number(close) + " KEEP");
            member.idle(30);
            assertTrue(member.log.baseIndex() >= index(entries.get(ENTRIES - 1)), "the originals are still there");
        }

        List<Long> positions(final byte kind) {
            return positions(member, kind);
        }

        /** The position of each stored record of a kind. */
        static List<Long> positions(final SingleMember member, final byte kind) {
            final List<Long> positions = new ArrayList<>();
            final StoredFiles files = member.stream.storedFiles();
            for (final int file : files.numbers()) {
                try (StoredFiles.Scan scan = files.scan(file)) {
                    while (scan.next() == StoredFiles.Found.RECORD) {
                        final LogRecord record = new LogRecord()
                                .wrap(scan.record(), 0, scan.record().capacity());
                        if (record.kind() == kind && (kind != RecordKind.COPY || PlainRun.isRun(record))) {
                            positions.add(RecordStream.position(file, scan.offset()));
                        }
                    }
                }
            }
            return positions;
        }

        LogSurvey survey() {
            return LogSurvey.of(member.stream.storedFiles());
        }

        /** Surveys the log up to a position, as that of a member which has not received the rest. */
        LogSurvey surveyBefore(final long position) {
            member.stream.flushed(cutOff(member, position).lastRecordSeq());
            return survey();
        }

        boolean returns(final String entry) {
            return member.ask("READ " + index(entry) + " COUNT 1").endsWith(entry.split(" ", 2)[1]);
        }
    }

    /** Opens a member's log without the records from a position on. */
    private static ReplicaLog cutOff(final SingleMember member, final long position) {
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1));
        member.stream.cutOff(position);
        final RecoveredLog recovered =
                Recovery.recoverCut(member.stream.storedFiles(), identity).withLostEntries();
        member.stream.reopen(recovered);
        return new ReplicaLog(member.stream, recovered, identity);
    }

    private static long index(final String entry) {
        return Long.parseLong(entry.split(" ", 2)[0]);
    }

    private static Dump carried(final LogSurvey survey, final long from, final long to) {
        final Dump dump = new Dump();
        survey.visitCarried(from, to, dump);
        return dump;
    }

    private static Dump salvaged(final CarriedLog log) {
        final Dump dump = new Dump();
        Salvage.visit(log.member.stream.storedFiles(), 1, Long.MAX_VALUE, dump);
        return dump;
    }

    @Test
    void dumpHasEachUntrimmedEntryOnceAndInOrder() {
        final CarriedLog log = new CarriedLog();
        log.member.number("TRIM " + (log.member.log.baseIndex() + FILE_BYTES / RUN_BYTES) + " KEEP");
        log.member.idle(10);
        log.member.number("TRIM " + index(log.entries.get(2)));
        log.member.idle(1);

        for (final Dump dump : List.of(carried(log.survey(), 1, Long.MAX_VALUE), salvaged(log))) {
            assertEquals(log.entries.subList(2, ENTRIES), dump.entries);
            assertEquals(List.of(), dump.missing);
        }
        final Dump part = carried(log.survey(), index(log.entries.get(4)), index(log.entries.get(9)));
        assertEquals(log.entries.subList(4, 10), part.entries);
        assertEquals(List.of(), part.missing);
    }

    @Test
    void salvageReportsTheEntriesOfEachDamagedRun() {
        final CarriedLog log = new CarriedLog();
        for (final long position : log.positions(RecordKind.COPY)) {
            final int file = RecordStream.file(position);
            final int start = (int) RecordStream.offset(position);
            final int end = start + PlainRun.recordLength(log.member.stream.bytes(file), start);
            // Files in memory don't frame their records, so an intact record within the run would look like an entry.
            final Runnable flip =
                    () -> IntStream.range(start, end).forEach(at -> log.member.stream.flipBit(file, 8L * at));
            flip.run();
            final Dump dump = salvaged(log);
            flip.run();

            assertTrue(dump.entries.size() > ENTRIES - 20, dump.entries.size() + " entries");
            assertEquals(
                    log.entries.stream()
                            .filter(entry -> !dump.missing.contains(index(entry)))
                            .toList(),
                    dump.entries);
        }
    }

    @Test
    void verifyCountsRunsAsPlainEntries() throws IOException {
        final CarriedLog log = new CarriedLog();
        final StringWriter report = new StringWriter();

        CarriedSurvey.of(log.survey()).report(report);
        StreamSurvey.report(log.survey(), report);

        assertTrue(report.toString().contains(ENTRIES + " plain entries from index "), report::toString);
        assertTrue(report.toString().contains("1, with 1 live messages, all found"), report::toString);
        assertNull(StreamSurvey.missing(log.survey()));
    }

    /** The raise reaches the level that carries entries, but the older release has deleted these. */
    @Test
    void restoreOfAnOlderLevelClaimsNoCarriedEntries() {
        final SingleMember member = new SingleMember(FILE_BYTES, LIMITS, Level.PLAIN_RUNS - 1);
        for (int i = 0; i < ENTRIES; i++) {
            member.number("APPEND " + "x".repeat(RUN_BYTES));
        }
        member.number("TRIM " + member.number("APPEND last"));
        member.idle(90);
        assertTrue(member.log.baseIndex() > 0, "no file is deleted");
        final ReplicaLog log =
                cutOff(member, CarriedLog.positions(member, RecordKind.TRIM).getFirst());

        log.reserveBatch(SurvivorBatch.FIXED_BYTES);
        SurvivorBatch.appendLevelAndTrim(log, true, 0);

        assertEquals(Level.OLDEST, log.nextLevel());
        assertEquals(log.baseIndex() + 1, log.nextPlainTrimPoint());
    }

    @Test
    void survivorKeepsTheEntriesThatItHasAndAnnouncesTheLossOfTheOthers() {
        final CarriedLog whole = new CarriedLog();
        final List<Long> ends = whole.positions(RecordKind.TRIM);
        ends.addAll(whole.positions(RecordKind.FILE_INDEX));
        final Set<Integer> counts = new HashSet<>();
        for (final long end : ends) {
            final LogSurvey survey = new CarriedLog().surveyBefore(end);
            final String missing = StreamSurvey.missing(survey);
            final CarriedLog log = new CarriedLog();
            log.member.restartCutOff(end);
            log.member.idle(5);

            final List<String> kept = log.entries.stream().filter(log::returns).toList();
            counts.add(kept.size());
            assertEquals(kept.size() < ENTRIES, missing != null && missing.contains("plain entries from"), missing);
            if (missing == null || !missing.startsWith("all streams")) {
                assertEquals(carried(survey, 1, Long.MAX_VALUE).entries, kept);
            }
        }
        assertTrue(counts.contains(ENTRIES) && counts.size() > 2, counts::toString);
    }
}

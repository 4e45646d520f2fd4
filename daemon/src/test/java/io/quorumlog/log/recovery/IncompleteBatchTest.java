package io.quorumlog.log.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.LogFixture;
import io.quorumlog.log.MemoryRecordStream.CrashFate;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log never ends within an atomic batch. The survey, which --dump and --verify print, agrees with recovery. */
final class IncompleteBatchTest {
    private static final List<String> OLD = List.of("old 1", "old 2", "old 3");

    private final LogFixture fixture = new LogFixture(4096);

    /** Writes three old entries, and an unflushed batch of three. Returns the batch's first record number. */
    private long write(final long first) {
        fixture.log.persistHardState(1, 0, false);
        OLD.forEach(fixture::append);
        fixture.log.persistHardState(2, 0, false);
        fixture.settle();
        fixture.log.appendReplicated(LogFixture.batchEntry(first, 2, "batch 0"));
        fixture.log.appendReplicated(LogFixture.batchEntry(first + 1, 2, "batch 1"));
        fixture.replicate(first + 2, 2, "batch 2");
        return fixture.stream.lastSeq() - 2;
    }

    private static List<String> dump(final LogSurvey survey) {
        final List<String> seen = new ArrayList<>();
        survey.visitEntries(
                1, 9, (entry, superseded) -> seen.add(LogFixture.payload(entry) + (superseded ? " superseded" : "")));
        return seen;
    }

    private List<String> payloads() {
        return LongStream.rangeClosed(1, fixture.log.lastIndex())
                .mapToObj(fixture::payloadAt)
                .toList();
    }

    private int offsetOf(final String payload) {
        return new String(fixture.stream.bytes(1).byteArray(), ISO_8859_1).indexOf(payload) - LogRecord.HEADER_LENGTH;
    }

    @ParameterizedTest
    @CsvSource({"4, 1, 0", "4, 2, 0", "4, 2, 20", "2, 0, 20", "2, 1, 0", "2, 1, 20", "2, 2, 0"})
    void tornBatchIsCutOffWholeAndSupersedesNothing(final long first, final int torn, final int survivingBytes) {
        final long tornSeq = write(first) + torn;
        fixture.stream.crash((seq, length) -> seq == tornSeq ? survivingBytes : length);
        final int start = offsetOf("batch 0");

        final LogSurvey survey = LogSurvey.of(fixture.stream.storedFiles());
        assertNull(survey.damage());
        assertEquals(OLD, dump(survey));
        assertEquals(3, survey.clientEntries());
        assertEquals(0, survey.supersededEntries());

        fixture.start();
        assertEquals(OLD, payloads());
        assertEquals(1, fixture.log.termAt(3));
        assertEquals(survey.repair(), fixture.report.repair());
        assertTrue(torn == 0 || survey.repair().contains("at offset " + start + " "), survey.repair());

        fixture.append("new");
        fixture.restart(CrashFate.ALL_SURVIVES);
        assertEquals(List.of("old 1", "old 2", "old 3", "new"), payloads());
        assertNull(fixture.report.repair());
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "2, 2"})
    void wholeBatchIsKept(final long first, final int superseded) {
        write(first);
        fixture.restart(CrashFate.ALL_SURVIVES);

        final LogSurvey survey = LogSurvey.of(fixture.stream.storedFiles());
        assertEquals("batch 2", fixture.payloadAt(first + 2));
        assertEquals(superseded, survey.supersededEntries());
        assertEquals(
                payloads(),
                dump(survey).stream()
                        .filter(text -> !text.endsWith("superseded"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "4, 1", "4, 2", "2, 0", "2, 1", "2, 2"})
    void damageInAFlushedBatchStartsAtItsFirstEntry(final long first, final int damaged) {
        write(first);
        fixture.settle();
        final long start = RecordStream.position(1, offsetOf("batch 0"));
        fixture.stream.flipBit(1, 8L * (offsetOf("batch " + damaged) + LogRecord.HEADER_LENGTH));

        final DamagedLogException e = assertThrows(DamagedLogException.class, fixture::recover);

        assertEquals(start, e.position());
        assertEquals(3, e.lastIntactIndex());
        final LogSurvey survey = LogSurvey.of(fixture.stream.storedFiles());
        assertEquals(e.getMessage(), survey.damage().getMessage());
        assertEquals(OLD, dump(survey));
    }
}

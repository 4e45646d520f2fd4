package io.quorumlog.stream.cleaner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.ForwardingRecordStream;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.LongSummaryStatistics;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sampling of large entries. A member verifies them on the event loop, where that delays heartbeats. */
final class LogSamplesTest {
    private static final int MIB = 1 << 20;

    private final SingleMember member = new SingleMember(8 * MIB, TableLimits.DEFAULT);
    private long readBytes;

    @ParameterizedTest
    @CsvSource({"XADD s * f, 1000000", "APPEND, 200000"})
    void entryThatHoldsAllSamplesIsNotReadForEach(final String command, final int bytes) {
        write(command, bytes, 1);

        final long total = bytesPerIteration().getSum();

        assertTrue(total >= bytes && total < 5L * bytes, total + " bytes were read");
    }

    @Test
    void manyLargeMessagesAreSampledOverSeveralIterations() {
        write("XADD s * f", 1_000_000, 40);

        final LongSummaryStatistics read = bytesPerIteration();

        assertTrue(read.getSum() >= 39_000_000, read.toString());
        assertTrue(read.getMax() < 12 * MIB, read.toString());
    }

    @Test
    void damagedEntryCountsTowardsTheSlice() {
        write("XADD s * f", 1_000_000, 30);
        member.idle(10);
        member.stream.flipBit(member.stream.storedFiles().numbers()[0], 8L * 500_000);

        final LongSummaryStatistics read = bytesPerIteration();

        assertTrue(read.getMax() < 12 * MIB, read.toString());
    }

    @Test
    void copiesThatAreNotSampledYetPushOutNoPlainEntry() {
        write("XADD s * f", 1_000_000, 40);
        final long plain = member.number("APPEND kept");
        member.number("TRIM " + plain);
        member.idle(60);
        assertTrue(member.copies() >= 30, member.copies() + " copies");
        member.number("DEL s");

        member.retained = new Retained(20 * MIB, 0, 0);
        member.restart();
        member.idle(10);

        assertEquals(plain, member.log.firstIndex());
    }

    private void write(final String command, final int bytes, final int count) {
        assertEquals("$3 1-0", member.ask("XADD s 1 f v"));
        for (int i = 0; i < count; i++) {
            final String reply = member.ask(command + " " + "v".repeat(bytes));
            assertFalse(reply.startsWith("-"), reply);
        }
    }

    /** Restarts the member, which then samples its whole log. */
    private LongSummaryStatistics bytesPerIteration() {
        final LongSummaryStatistics read = new LongSummaryStatistics();
        member.restartOn(new ForwardingRecordStream() {
            private long iterationMs;

            @Override
            protected RecordStream stream() {
                return member.stream;
            }

            @Override
            public void wrap(final long position, final UnsafeBuffer view) {
                super.wrap(position, view);
                if (iterationMs != member.wallMs()) {
                    iterationMs = member.wallMs();
                    read.accept(readBytes);
                    readBytes = 0;
                }
                readBytes += view.capacity();
            }

            /** All of the log is in the page cache. */
            @Override
            public long diskReads() {
                return 0;
            }
        });
        member.idle(10);
        read.accept(readBytes);
        return read;
    }
}

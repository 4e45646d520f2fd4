package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.node.offline.StreamSurvey;
import io.quorumlog.replica.SingleMember;
import java.io.IOException;
import java.io.StringWriter;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What metrics, STATUS and --verify say about streams. */
class StreamReportsTest {
    private final SingleMember member = newMember();

    private static SingleMember newMember() {
        return new SingleMember(16 * 1024, SingleMember.SMALL_LIMITS.withStreams(1 << 20, 4, 2));
    }

    private static String verify(final SingleMember of) throws IOException {
        final StringWriter output = new StringWriter();
        final LogSurvey survey = LogSurvey.of(of.stream.storedFiles());
        assertEquals(null, survey.damage());
        StreamSurvey.report(survey, output);
        return output.toString().replaceAll("\\s+", " ").strip();
    }

    private void fill(final int count, final String... names) {
        for (int i = 1; i <= count; i++) {
            for (final String name : names) {
                member.ask("XADD " + name + " " + i + " f v");
            }
        }
    }

    @Test
    void figuresCountStreamsMessagesAndBlockedReaders() {
        fill(3, "a", "b");
        member.ask("APPEND plain", "XADD a 1 f refused");
        member.connect().send("XREAD BLOCK 0 STREAMS a $");
        member.idle(1);

        assertEquals(6, member.replica.figures().messagesTotal());
        assertEquals(1, member.replica.figures().blockedClients());
        final String status = member.ask("STATUS");
        assertTrue(status.contains(" appends_total:7 "), status);
        assertTrue(status.matches(".* streams:2 table_bytes:[1-9]\\d+ table_limit_bytes:1048576 .*"), status);
        member.ask("XADD a 4 f v");
        member.idle(1);
        assertEquals(0, member.replica.figures().blockedClients());
    }

    @Test
    void verifyFindsEveryLiveMessage() throws IOException {
        member.ask("APPEND plain");
        assertEquals("", verify(member));
        fill(150, "a", "b", "gone");
        member.ask("XTRIM a MAXLEN 43", "XDEL b 2 70 150", "DEL gone", "XADD empty MAXLEN 0 1 f v");

        assertEquals(
                "stream entries 451 messages, " + member.count(RecordKind.NODE)
                        + " index nodes streams 3, with 190 live messages, all found",
                verify(member));

        member.ask("XTRIM b MAXLEN 7");
        member.number("TRIM " + (member.replica.commitIndex() + 1));
        member.idle(8);
        assertTrue(member.log.baseIndex() > 0);
        assertTrue(member.copies() > 0);
        assertTrue(verify(member).endsWith("streams 3, with 50 live messages, all found"), verify(member));
    }

    @Test
    void verifyReportsEntriesThatDoNotMatch() {
        fill(6, "a");
        final int idOffset = Long.BYTES;

        // A message that implies its row would change the pointer too.
        assertFinding("another ID", RecordKind.MESSAGE, (entry, payload) -> {
            if (!MessageEntry.impliesRow(entry)) {
                payload.putLong(idOffset, 77, LITTLE_ENDIAN);
            }
        });
        assertFinding(
                "malformed fields", RecordKind.MESSAGE, payload -> payload.putByte(payload.capacity() - 1, (byte) 0));
        assertFinding("malformed", RecordKind.NODE, payload -> payload.putByte(payload.capacity() - 1, (byte) 0x80));
        assertFinding("invalid ID", RecordKind.NODE, payload -> payload.putByte(Long.BYTES, (byte) 0));
    }

    @Test
    void verifyReportsAPackThatDoesNotMatch() {
        fill(12, "a", "b", "c", "d", "e", "f");
        member.idle(40);
        assertTrue(member.count(RecordKind.PACK) > 0);

        assertFinding("does not have", RecordKind.PACK, payload -> payload.putLong(Long.BYTES, 77, LITTLE_ENDIAN));
        assertFinding(
                "malformed fields", RecordKind.PACK, payload -> payload.putByte(payload.capacity() - 1, (byte) 0));
    }

    @Test
    void verifyChecksTheRowsOfGroupsAndIdempotentIds() throws IOException {
        fill(9, "a");
        member.ask("XGROUP CREATE a g 0", "XGROUP CREATE a gone 0", "XREADGROUP GROUP gone c STREAMS a >");
        member.ask("XREADGROUP GROUP g c COUNT 5 STREAMS a >", "XREADGROUP GROUP g d STREAMS a >", "XACK a g 2 9");
        member.ask("XGROUP DESTROY a gone", "XCFGSET a IDMP-MAXSIZE 2");
        member.ask("XADD a IDMP p 1 * f v", "XADD a IDMP p 2 * f v", "XADD a IDMP p 3 * f v");
        assertTrue(verify(member).endsWith("groups 1, with 7 pending messages, all consistent"), verify(member));

        assertFindingInRows("belong to no stream", 'g', 10, 8);
        assertFindingInRows("number of consumers", 'G', 19, 8);
        assertFindingInRows("has no row", 'G', 26, 8);
        assertFindingInRows("number of pending messages", 'G', 34, 8);
        assertFindingInRows("wrong key", 'G', 34, 33);
        assertFindingInRows("belong to no stream", 'd', 9, 8);
        assertFindingInRows("idempotent IDs", 'd', 19, 8);
        assertFindingInRows("idempotent IDs", 'd', 33, 32);
    }

    /** Changes one byte in all keys of this type and length. */
    private void assertFindingInRows(final String finding, final char type, final int keyLength, final int offset) {
        assertFinding(finding, RecordKind.TABLE, (entry, payload) -> {
            final TableEntry effects = new TableEntry();
            for (effects.wrap(entry); effects.next(); ) {
                final int key = effects.keyOffset();
                if (effects.keyLength() == keyLength && payload.getByte(key) == type) {
                    payload.putByte(key + offset, (byte) ~payload.getByte(key + offset));
                }
            }
        });
    }

    private void assertFinding(final String finding, final byte kind, final Consumer<UnsafeBuffer> change) {
        assertFinding(finding, kind, (entry, payload) -> change.accept(payload));
    }

    /** Copies the log with right checksums, and changes the entries of one kind on the way. */
    private void assertFinding(
            final String finding, final byte kind, final BiConsumer<LogRecord, UnsafeBuffer> change) {
        final SingleMember copy = newMember();
        for (final EntryCursor cursor = new EntryCursor(copy.log.lastIndex() + 1);
                cursor.index() <= member.log.lastIndex(); ) {
            final LogRecord entry = member.log.reader().next(cursor);
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[entry.payloadLength()]);
            payload.putBytes(0, entry.buffer(), LogRecord.HEADER_LENGTH, payload.capacity());
            if (entry.kind() == kind) {
                change.accept(entry, payload);
            }
            copy.log.appendEntry(
                    entry.kind(), false, entry.term(), entry.timestampMs(), payload, 0, payload.capacity());
        }
        final String message =
                assertThrows(StorageException.class, () -> verify(copy)).getMessage();
        assertTrue(message != null && message.contains(finding), message);
    }
}

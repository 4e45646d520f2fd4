package io.quorumlog.codec.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.seeds.Any;
import io.quorumlog.seeds.Seeds;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * The frames as they are drawn in the messages' Javadoc, read once more by plain offsets: what {@link FrameReader}
 * refuses is refused here, and every field is what stands at its place.
 */
class PeerFramePropertyTest {
    private static final int MAX_PAYLOAD = 100;
    private static final long MAGIC = 0x474C_4D55_524F_5551L;
    /** Year 9999. */
    private static final long LATEST_MS = 253_402_300_799_999L;
    /** By kind; 0 for one that this version does not know. */
    private static final int[] FIXED_LENGTHS = {0, 54, 36, 28, 50, 58, 16, 16, 24, 32, 24, 34, 50, 42, 24, 0};

    private final FrameReader reader = new FrameReader(new PeerLimits(MAX_PAYLOAD));

    @Test
    void frameIsReadAsItIsDrawnOrRefused() {
        Seeds.run(3000, this::takeFrame);
    }

    private void takeFrame(final SplittableRandom random) {
        final byte kind = (byte) random.nextInt(FIXED_LENGTHS.length);
        final long term = term(random);
        final byte[] body = Any.bytes(random, 120);
        final ByteBuffer frame = ByteBuffer.allocate(16 + body.length).order(ByteOrder.LITTLE_ENDIAN);
        frame.putInt(12 + body.length).put(kind).put((byte) 1).putShort((short) 0xFFFE);
        frame.putLong(term).put(body);
        if (body.length >= 8) {
            // Where a handshake's magic number would be.
            frame.putLong(16, random.nextBoolean() ? MAGIC : Any.number(random));
        }
        if (body.length >= 16 && random.nextBoolean()) {
            // Where a clock's time would be.
            frame.putLong(24, Any.of(random, 0L, 1_700_000_000_000L, LATEST_MS, LATEST_MS + 1, -1L));
        }
        final UnsafeBuffer buffer = new UnsafeBuffer(frame.array());

        assertEquals(frame.capacity(), reader.frameLength(buffer, 0, frame.capacity()));
        if (FIXED_LENGTHS[kind] == 0) {
            assertNull(reader.message(buffer, 0, frame.capacity()));
        } else if (isRefused(frame, kind, term)) {
            assertThrows(ProtocolException.class, () -> reader.message(buffer, 0, frame.capacity()));
        } else {
            final PeerMessage message = reader.message(buffer, 0, frame.capacity());
            assertEquals(kind, message.kind());
            assertEquals(0xFFFE, message.from());
            assertEquals(term, message.term());
            assertFields(frame, message);
        }
    }

    private static boolean isRefused(final ByteBuffer frame, final byte kind, final long term) {
        if (frame.capacity() < FIXED_LENGTHS[kind] || term < 0 || term > 1L << 62) {
            return true;
        }
        if (kind == 1) {
            final int members = frame.getShort(52) & 0xFFFF;
            return frame.getLong(16) != MAGIC || members > 64 || frame.capacity() < 54 + 2 * members;
        }
        if (kind == 13) {
            int end = 42;
            while (end + 4 <= frame.capacity()) {
                end += 4 + (frame.getInt(end) >>> 8);
            }
            return end != frame.capacity();
        }
        if (kind == 11) {
            return frame.getLong(24) < 0 || frame.getLong(24) > LATEST_MS;
        }
        // Random bytes are no record: a length that fits, and then a kind, a version and an index.
        return (kind == 4 || kind == 12) && frame.capacity() > 50 || kind == 8;
    }

    private static void assertFields(final ByteBuffer frame, final PeerMessage message) {
        if (message instanceof Handshake handshake) {
            assertEquals(frame.getShort(24) & 0xFFFF, handshake.protocolVersion());
            assertEquals((frame.getShort(26) & 1) != 0, handshake.isBlank());
            assertEquals(frame.getLong(28), handshake.clusterIdHigh());
            assertEquals(frame.getLong(36), handshake.clusterIdLow());
            assertEquals(frame.getLong(44), handshake.incarnation());
            for (int i = 0; i < handshake.memberCount(); i++) {
                assertEquals(frame.getShort(54 + 2 * i) & 0xFFFF, handshake.member(i));
            }
        } else if (message instanceof VoteRequest request) {
            final int flags = frame.getShort(32);
            assertEquals(frame.getLong(16), request.lastIndex());
            assertEquals(frame.getLong(24), request.lastTerm());
            assertEquals((flags & 1) != 0, request.isPreVote());
            assertEquals((flags & 2) != 0, request.isTransfer());
            assertEquals((flags & 4) != 0, request.isBlank());
            assertEquals((flags & 8) != 0, request.isInquiry());
            assertEquals(frame.getShort(34) & 0xFFFF, request.candidate());
        } else if (message instanceof VoteReply reply) {
            final int flags = frame.getShort(24);
            assertEquals(frame.getLong(16), reply.requestedTerm());
            assertEquals((flags & 1) != 0, reply.isPreVote());
            assertEquals((flags & 2) != 0, reply.isGranted());
            assertEquals((flags & 4) != 0, reply.isBlank());
            assertEquals((flags & 8) != 0, reply.isInquiry());
            assertEquals((flags & 16) != 0, reply.isTransfer());
            assertEquals(frame.getShort(26) & 0xFFFF, reply.candidate());
        } else if (message instanceof AppendEntries entries) {
            assertEquals(frame.getLong(16), entries.prevIndex());
            assertEquals(frame.getLong(24), entries.prevTerm());
            assertEquals(frame.getLong(32), entries.leaderCommit());
            assertEquals(frame.getLong(40), entries.round());
            assertEquals((frame.getShort(48) & 1) != 0, entries.endsBlankness());
            assertFalse(entries.entries().next());
        } else if (message instanceof ForwardMessage forward) {
            assertEquals(frame.getLong(16), forward.channel());
            assertEquals(frame.getLong(24), forward.number());
            assertEquals(frame.getLong(32), forward.commitIndex());
            assertEquals(frame.getShort(40) & 0xFFFF, forward.type());
        } else if (message instanceof BatchPart part) {
            assertEquals(frame.getLong(16), part.prevIndex());
            assertTrue(part.isEmpty());
        } else if (message instanceof AppendReply reply) {
            final int flags = frame.getShort(56);
            assertEquals(frame.getLong(16), reply.matchIndex());
            assertEquals(frame.getLong(24), reply.round());
            assertEquals(frame.getLong(32), reply.prevIndex());
            assertEquals(frame.getLong(40), reply.conflictIndex());
            assertEquals(frame.getLong(48), reply.conflictTerm());
            assertEquals((flags & 1) != 0, reply.isRefused());
            assertEquals((flags & 64) != 0, reply.isLowOnMemory());
            assertEquals((flags & 2) != 0, reply.isBlank());
        } else if (message instanceof ReadIndexMessage read) {
            assertEquals(frame.getLong(16), read.id());
            assertEquals(frame.getLong(24), read.index());
        } else if (message instanceof MembersMessage members) {
            assertEquals(frame.getLong(16), members.index());
            assertThrows(ProtocolException.class, members::entry);
        } else if (message instanceof UsersDigest users) {
            assertEquals(frame.getLong(16), users.digest());
        } else if (message instanceof ClockReading reading) {
            final int flags = frame.getShort(32);
            assertEquals(frame.getLong(16), reading.askedNs());
            assertEquals(frame.getLong(24), reading.wallMs());
            assertEquals((flags & 1) != 0, reading.isAnswer());
            assertEquals((flags & 2) != 0, reading.hasLeapt());
        }
    }

    @Test
    void entriesGoRoundAtEverySplitPoint() {
        Seeds.run(500, this::sendEntries);
    }

    private void sendEntries(final SplittableRandom random) {
        final byte[][] payloads = new byte[Any.between(random, 0, 5)][];
        Arrays.setAll(payloads, i -> Any.bytes(random, MAX_PAYLOAD));
        final long timestampMs = Any.number(random);
        final long entryTerm = term(random);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2048]);
        final Crc32c crc = new Crc32c();
        final AppendEntries message = new AppendEntries().wrapAndEncode(buffer, 0, 1, 3);
        int end = AppendEntries.LENGTH;
        for (int i = 0; i < payloads.length; i++) {
            final UnsafeBuffer payload = new UnsafeBuffer(payloads[i]);
            final int length = payload.capacity();
            LogRecord.encodeHeader(
                    buffer, end, RecordKind.CLIENT, 7 + i, entryTerm, timestampMs, payload, 0, length, crc);
            buffer.putBytes(end + LogRecord.HEADER_LENGTH, payload, 0, length);
            end += LogRecord.HEADER_LENGTH + length;
        }
        message.entryBytes(end - AppendEntries.LENGTH);

        for (int limit = 0; limit < end; limit++) {
            assertEquals(0, reader.frameLength(buffer, 0, limit));
        }
        final EntryBatch batch = ((AppendEntries) reader.message(buffer, 0, end)).entries();
        for (int i = 0; i < payloads.length; i++) {
            assertTrue(batch.next());
            final LogRecord entry = batch.entry();
            assertTrue(entry.isIntact(crc));
            assertEquals(7 + i, entry.index());
            assertEquals(entryTerm, entry.term());
            assertEquals(timestampMs, entry.timestampMs());
            assertEquals(
                    new UnsafeBuffer(payloads[i]),
                    new UnsafeBuffer(entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength()));
        }
        assertFalse(batch.next());
    }

    @Test
    void checksumIsThatOfThePolynomialBitByBit() {
        Seeds.run(500, random -> {
            final byte[] bytes = Any.bytes(random, 300);
            int expected = -1;
            for (final byte b : bytes) {
                expected ^= b & 0xFF;
                for (int bit = 0; bit < 8; bit++) {
                    expected = (expected & 1) != 0 ? expected >>> 1 ^ 0x82F6_3B78 : expected >>> 1;
                }
            }

            assertEquals(
                    ~expected,
                    new Crc32c()
                            .reset()
                            .update(new UnsafeBuffer(bytes), 0, bytes.length)
                            .value());
        });
    }

    private static long term(final SplittableRandom random) {
        return random.nextBoolean()
                ? random.nextLong((1L << 62) + 1)
                : Any.of(random, -1L, 0L, 1L, 1L << 62, (1L << 62) + 1, Long.MAX_VALUE, Long.MIN_VALUE);
    }
}

package io.quorumlog.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.raft.Membership;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A log on a stream in memory, and short ways to write to it, crash it and start it again. */
public final class LogFixture {
    public static final NodeIdentity IDENTITY = new NodeIdentity(2, Membership.of(1, 2, 3));

    public final MemoryRecordStream stream;
    public ReplicaLog log;
    public RecoveryReport report;

    public LogFixture(final int fileBytes) {
        this(new MemoryRecordStream(fileBytes));
    }

    /** Starts on a stream as it is. */
    public LogFixture(final MemoryRecordStream stream) {
        this.stream = stream;
        start();
    }

    public void start() {
        start(Integer.MAX_VALUE);
    }

    /** Starts by reading so many of the newest files. */
    public void start(final int filesRead) {
        final RecoveredLog recovered = Recovery.recover(stream.storedFiles(), IDENTITY, filesRead);
        report = recovered.report();
        stream.reopen(recovered);
        log = new ReplicaLog(stream, recovered, IDENTITY);
    }

    public RecoveredLog recover() {
        return Recovery.recover(stream.storedFiles(), IDENTITY);
    }

    /** Loses power and starts again. */
    public void restart(final MemoryRecordStream.CrashFate fate) {
        stream.crash(fate);
        start();
    }

    public void append(final String payload) {
        append(RecordKind.CLIENT, payload.getBytes(UTF_8), 0);
    }

    public void append(final byte kind, final byte[] payload, final long timestampMs) {
        log.appendEntry(kind, log.term(), timestampMs, new UnsafeBuffer(payload), 0, payload.length);
    }

    public void replicate(final long index, final long term, final String payload) {
        log.appendReplicated(record(RecordKind.CLIENT, index, term, 0, payload.getBytes(UTF_8)));
    }

    /** A flush of everything appended ends, and is reported. */
    public void flush() {
        stream.flushed(stream.lastSeq());
        log.onFlushed(stream.lastSeq());
    }

    /** Flushes, writes a mark about it, and flushes that. */
    public void settle() {
        flush();
        log.mark();
        flush();
    }

    public String payloadAt(final long index) {
        final LogRecord view = new LogRecord();
        return log.reader().read(new EntryCursor(index), index, view) ? payload(view) : null;
    }

    public static String payload(final LogRecord view) {
        final byte[] bytes = new byte[view.payloadLength()];
        view.buffer().getBytes(LogRecord.HEADER_LENGTH, bytes);
        return new String(bytes, UTF_8);
    }

    /** A client entry that is not the last of its atomic batch. */
    public static LogRecord batchEntry(final long index, final long term, final String text) {
        final UnsafeBuffer payload = new UnsafeBuffer(text.getBytes(UTF_8));
        final int length = payload.capacity();
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH + length]);
        LogRecord.encodeHeader(
                bytes,
                0,
                RecordKind.CLIENT,
                (byte) 3,
                LogRecord.MORE,
                index,
                term,
                0,
                payload,
                0,
                length,
                new Crc32c());
        bytes.putBytes(LogRecord.HEADER_LENGTH, payload, 0, length);
        return new LogRecord().wrap(bytes, 0, bytes.capacity());
    }

    public static LogRecord record(
            final byte kind, final long index, final long term, final long timestampMs, final byte[] payload) {
        final DirectBuffer source = new UnsafeBuffer(payload);
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH + payload.length]);
        LogRecord.encodeHeader(bytes, 0, kind, index, term, timestampMs, source, 0, payload.length, new Crc32c());
        bytes.putBytes(LogRecord.HEADER_LENGTH, payload);
        return new LogRecord().wrap(bytes, 0, bytes.capacity());
    }
}

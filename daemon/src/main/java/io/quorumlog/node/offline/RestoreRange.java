package io.quorumlog.node.offline;

import io.quorumlog.backup.Batches;
import io.quorumlog.backup.BrokenChainException;
import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.state.StateMachine;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/** Finds the earliest point of a chain. Before it, a trimmed log's state needs entries that the backup lacks. */
@NullMarked
final class RestoreRange {
    /** The last entry of the earliest point; 0 until that is found. */
    long index;

    long timestampMs;

    private final StateMachine state = new StateMachine();
    private long baseIndex;
    private long lastMissingClientIndex;

    static RestoreRange of(final Chain chain) throws IOException {
        final RestoreRange range = new RestoreRange();
        try {
            ChainReader.read(chain, chain.completeIndex(), "checking", range::visit);
        } catch (BrokenChainException e) {
            throw new IOException(e.reason, e); // No restore point precedes the damage.
        }
        if (range.index == 0) {
            throw new IOException(chain.directory() + " lacks entries that its streams need; run the backup again");
        }
        return range;
    }

    static void forEach(final Batches batch, final Consumer<LogRecord> visitor) throws IOException {
        final UnsafeBuffer bytes = new UnsafeBuffer(batch.array(), batch.offset(), batch.length());
        final LogRecord entry = new LogRecord();
        for (int at = 0; at < batch.length(); at += entry.length()) {
            if (entry.wrap(bytes, at, LogRecord.lengthAt(bytes, at, batch.length() - at))
                            .version()
                    > LogRecord.VERSION) {
                throw new IOException("entry " + entry.index() + " was written by a newer version");
            }
            visitor.accept(entry);
        }
    }

    static FileStateRecord snapshot(final LogRecord record) {
        final FileStateRecord snapshot = new FileStateRecord().wrap(record.buffer());
        if (!snapshot.isWellFormed() || snapshot.level() > Level.NEWEST) {
            throw new StorageException("the backup was written by a newer version");
        }
        return snapshot;
    }

    /** Takes the next batch of a chain, and returns whether the earliest point is still unknown. */
    boolean visit(final Batches batch) throws IOException {
        forEach(batch, entry -> {
            if (entry.kind() == RecordKind.FILE_STATE) {
                state.restore(snapshot(entry));
                baseIndex = entry.index();
                lastMissingClientIndex = snapshot(entry).lastClientIndex();
            } else if (entry.kind() == RecordKind.TRIM || entry.kind() == RecordKind.CHECKPOINT) {
                state.append(
                        entry.kind(), entry.index(), entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength());
                state.commitUpTo(entry.index());
            }
        });
        final long needed = state.neededFrom().value();
        if ((needed == 0 || needed > baseIndex) && state.trimPoint().value() > lastMissingClientIndex) {
            index = batch.lastIndex();
            timestampMs = batch.timestampMs();
        }
        return index == 0;
    }

    /** The values that {@code --before} may have. */
    String describe(final Chain chain) {
        return "--before " + (index + 1) + " to " + (chain.completeIndex() + 1) + ", or "
                + Instant.ofEpochMilli(timestampMs + 1) + " to "
                + Instant.ofEpochMilli(Math.max(timestampMs + 1, chain.completeMs()));
    }
}

package io.quorumlog.node.offline;

import static io.quorumlog.node.offline.OfflineTask.line;

import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.backup.FileErrors;
import io.quorumlog.backup.ScannedChain;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.Varints;
import io.quorumlog.table.Row;
import io.quorumlog.table.TableReplay;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Lists the points that a backup can restore, and where streams were deleted. */
@NullMarked
public record BackupList(Path backup) implements OfflineTask {
    @Override
    public Path dataDir() {
        return backup;
    }

    @Override
    public void run(final Writer output) throws IOException {
        final List<String> failures = new ArrayList<>();
        try {
            for (final Path directory : Chain.require(backup)) {
                try {
                    final ScannedChain scanned = ScannedChain.read(directory);
                    list(scanned.chain(), output);
                    for (final String note : scanned.notes()) {
                        line(output, "beware", note);
                    }
                    scanned.checkFiles(Long.MAX_VALUE);
                } catch (IOException e) {
                    failures.add(FileErrors.describe(e));
                }
            }
        } catch (IOException e) {
            failures.add(FileErrors.describe(e));
        }
        if (!failures.isEmpty()) {
            throw new StorageException(String.join("; ", failures));
        }
    }

    private static void list(final Chain chain, final Writer output) throws IOException {
        final RestoreRange first = RestoreRange.of(chain);
        line(output, "backup", chain.directory() + " of cluster " + chain.clusterId());
        line(output, "restores", first.describe(chain));
        listDeletions(chain, first.index, output);
    }

    private static void listDeletions(final Chain chain, final long earliest, final Writer output) throws IOException {
        final Deletions deletions = new Deletions();
        ChainReader.read(chain, chain.completeIndex(), "reading", batch -> {
            deletions.found.clear();
            deletions.added = 0;
            RestoreRange.forEach(batch, deletions::visit);
            for (final String what : deletions.found) {
                line(
                        output,
                        "deleted",
                        Instant.ofEpochMilli(batch.timestampMs()) + "  "
                                + (batch.firstIndex() > earliest
                                        ? "--before " + batch.firstIndex()
                                        : "too early for this backup")
                                + "  " + what
                                + (deletions.added == 0
                                        ? ""
                                        : "; the same atomic batch adds " + deletions.added + " messages"));
            }
            return true;
        });
    }

    static String name(final StreamRow stream) {
        return "stream '" + GroupLags.text(stream.name(), stream.nameLength()) + "'";
    }

    private static final class Deletions {
        final List<String> found = new ArrayList<>();
        int added;

        private final TableReplay table = new TableReplay(1, new ImpliedRows());
        private final TableEntry effect = new TableEntry();
        private final StreamRow stream = new StreamRow();
        private final Varints value = new Varints();
        private final Row row = new Row();

        void visit(final LogRecord entry) {
            added += entry.kind() == RecordKind.MESSAGE ? 1 : 0;
            if (entry.kind() == RecordKind.TABLE) {
                for (effect.wrap(entry); effect.next(); ) {
                    if (effect.buffer().getByte(effect.keyOffset()) == StreamRow.TYPE) {
                        visitEffect();
                    }
                }
            }
            table.apply(entry);
        }

        private void visitEffect() {
            if (effect.operation() == TableEntry.CLEAR) {
                found.add("all streams (FLUSHALL or FLUSHDB)");
            } else if (effect.operation() != TableEntry.PATCH
                    && table.rows().find(effect.buffer(), effect.keyOffset(), effect.keyLength(), row)) {
                stream.decode(row);
                // A transaction that creates the stream again only changes its number.
                if (effect.operation() == TableEntry.DELETE
                        || value.wrap(effect.buffer(), effect.valueOffset(), effect.valueLength())
                                        .next()
                                != stream.number) {
                    addDeleted(" with " + stream.length + " messages");
                }
            } else if (effect.operation() == TableEntry.DELETE) {
                stream.buffer.putBytes(0, effect.buffer(), effect.keyOffset(), effect.keyLength());
                stream.keyLength = effect.keyLength();
                addDeleted("");
            }
        }

        /** The stream that carries plain entries is no user's, and only a trim deletes those entries. */
        private void addDeleted(final String size) {
            if (!stream.holdsRuns()) {
                found.add(name(stream) + size);
            }
        }
    }
}

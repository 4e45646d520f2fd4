package io.quorumlog.node.offline;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.RowAudit;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.index.StreamAudit;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableReplay;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The part of {@code --verify} that counts and checks streams. */
@NullMarked
public final class StreamSurvey {
    /** The audit keeps one bit per entry, and must leave room for the table. */
    private static final long MAX_ENTRIES =
            Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory());

    private final LogSurvey log;
    private final long firstIndex;
    private final TableReplay table;
    private final StreamAudit audit;
    private long messages;
    private long nodes;

    private StreamSurvey(final LogSurvey log) {
        this.log = log;
        firstIndex = log.files().get(0).firstIndex();
        table = new TableReplay(firstIndex, new ImpliedRows());
        audit = new StreamAudit(firstIndex);
    }

    /**
     * Prints nothing for a log without streams.
     *
     * @param log a log that is neither empty nor damaged
     * @throws StorageException if the streams are inconsistent
     */
    public static void report(final LogSurvey log, final Writer output) throws IOException {
        try {
            if (Math.max(log.level(), log.format()) >= Level.STREAMS) {
                new StreamSurvey(log).report(output);
            }
        } catch (final Invariant.Violation e) {
            throw new StorageException("the streams in this log are inconsistent, although every checksum is right: "
                    + e.getMessage() + "; keep a copy of the directory, and report this as a bug");
        }
    }

    /**
     * Says which live messages and plain entries a log lacks, as that of a member does while it catches up on a trimmed log.
     *
     * @param log a log that is not empty, and has an intact start
     * @return null if it lacks none
     */
    public static @Nullable String missing(final LogSurvey log) {
        if (log.level() < Level.STREAMS || !log.lacksNeededEntries()) {
            return log.lacksTrim() && !log.isStartAssumed() ? missingPlainEntries(log, true) : null;
        }
        final StreamSurvey survey = new StreamSurvey(log);
        survey.replay();
        final String messages = survey.missingMessages();
        final String entries = missingPlainEntries(log, survey.table.isComplete());
        if (messages == null || entries == null) {
            return messages == null ? entries : messages;
        }
        return messages + ", and " + entries;
    }

    private static @Nullable String missingPlainEntries(final LogSurvey log, final boolean hasTable) {
        return log.level() < Level.PLAIN_RUNS ? null : CarriedSurvey.of(log).missing(hasTable);
    }

    private @Nullable String missingMessages() {
        final String where = " before entry " + firstIndex + ", where this log starts";
        if (!table.isComplete()) {
            return "all streams, messages and consumer groups, if there are any: their last checkpoint is" + where;
        }
        if (log.lastIndex() - firstIndex >= MAX_ENTRIES) {
            return "all live messages" + where;
        }
        audit.countMissing();
        final long found = followPointers();
        final long missing = audit.missingMessages();
        return missing == 0 ? null : missing + " of " + (found + missing) + " live messages, which are" + where;
    }

    /** Whether the table has the internal stream that carries plain entries. */
    static boolean hasRuns(final RowMap rows) {
        final StreamRow runs = new StreamRow();
        runs.setKeyOfRuns();
        return rows.find(runs.buffer, 0, runs.keyLength, new Row());
    }

    /** The number of streams that clients see. */
    static int countNamed(final RowMap rows) {
        return rows.count(StreamRow.TYPE) - (hasRuns(rows) ? 1 : 0);
    }

    private void replay() {
        visit(firstIndex, log.lastIndex(), entry -> {
            messages += entry.kind() == RecordKind.MESSAGE ? 1 : 0;
            nodes += entry.kind() == RecordKind.NODE ? 1 : 0;
            audit.checkStructure(entry);
            table.apply(entry);
        });
    }

    private void report(final Writer output) throws IOException {
        replay();
        final int streams = countNamed(table.rows());
        if (messages + nodes + table.rows().count(StreamRow.TYPE) == 0) {
            return;
        }
        OfflineTask.line(output, "stream entries", messages + " messages, " + nodes + " index nodes");
        if (!table.isReady()) {
            OfflineTask.line(output, "streams", "not checked: this member has yet to receive a whole checkpoint");
            return;
        }
        final String summary;
        if (table.rows().count(ReplicatedTable.REPAIR_ROW) > 0) {
            summary = streams + ", not checked: the next start removes the messages whose files are gone";
        } else if (log.lastIndex() - firstIndex >= MAX_ENTRIES) {
            summary = streams + ", whose pointers were not checked: the log has too many entries for this heap";
        } else {
            summary = streams + ", with " + followPointers() + " live messages, all found";
        }
        OfflineTask.line(output, "streams", summary);
        final RowAudit rows = RowAudit.of(table.rows());
        if (rows.groups() > 0) {
            OfflineTask.line(
                    output,
                    "groups",
                    rows.groups() + ", with " + rows.pendingMessages() + " pending messages, all consistent");
        }
    }

    private long followPointers() {
        audit.start(table.rows(), log.lastIndex());
        final List<LogSurvey.FileContents> files = log.files();
        for (int i = files.size() - 1; i >= 0; i--) {
            final LogSurvey.FileContents file = files.get(i);
            // Each pass descends one level of the nodes in this file.
            while (audit.wants(file.firstIndex(), file.lastIndex())) {
                visit(file.firstIndex(), file.lastIndex(), audit::offer);
            }
        }
        return audit.finish();
    }

    private void visit(final long from, final long to, final Consumer<LogRecord> visitor) {
        log.visitEntries(from, to, (entry, superseded) -> {
            if (!superseded) {
                visitor.accept(entry);
            }
        });
    }
}

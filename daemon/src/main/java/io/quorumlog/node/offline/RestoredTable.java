package io.quorumlog.node.offline;

import static io.quorumlog.node.offline.OfflineTask.line;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.RowAudit;
import io.quorumlog.stream.ScheduleKeys;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.OfflineChanges;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableLimits;
import io.quorumlog.writer.RestoredWriters;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/** Checks the table of a restored log, and appends the changes that the new cluster needs. */
@NullMarked
final class RestoredTable {
    private static final int MAX_NAMED = 100;

    private final OfflineChanges changes;
    private final boolean clearsExpiry;
    private final StreamRow stream = new StreamRow();
    private final long nowMs = System.currentTimeMillis();
    private final List<String> losses = new ArrayList<>();
    private final RowMap rows;
    private final UnsafeBuffer policy = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final List<String> schedules = new ArrayList<>();
    private long expired;
    private long messages;

    private RestoredTable(final ReplicaLog log, final RowMap rows, final boolean clearsExpiry) {
        this.rows = rows;
        changes = new OfflineChanges(log);
        this.clearsExpiry = clearsExpiry;
    }

    static void adjust(final ReplicaLog log, final boolean clearsExpiry, final Writer report) throws IOException {
        final ReplicatedTable table = new ReplicatedTable(log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        if (!table.isReady()) {
            throw new IOException(
                    "the streams were being repaired at entry " + log.lastIndex() + "; choose a later point");
        }
        final RowMap rows = table.rows();
        final RowAudit audit = RowAudit.of(rows);
        final RestoredTable restored = new RestoredTable(log, rows, clearsExpiry);
        rows.forEach(StreamRow.TYPE, restored::visit);
        RestoredWriters.fence(rows, log.clusterIdLow(), restored.changes);
        restored.changes.append();
        line(report, "streams", StreamSurvey.countNamed(rows) + ", with " + restored.messages + " messages");
        line(report, "groups", audit.groups() + ", with " + audit.pendingMessages() + " pending messages");
        for (final String loss : restored.losses) {
            line(report, "expired", loss);
        }
        for (final String schedule : restored.schedules) {
            line(report, "schedule", schedule);
        }
        if (restored.expired > 0) {
            line(
                    report,
                    "beware",
                    restored.expired
                            + " streams lose expired messages at the start; to keep them, restore again with --no-expiry");
        }
    }

    /** Returns whether the stream has one. */
    private boolean visitSchedule() {
        final Row found = new Row();
        if (!rows.find(ScheduleRows.key(stream.number, policy), 0, ScheduleRows.SETTINGS_KEY_LENGTH, found)) {
            return false;
        }
        final byte[] target = ScheduleRows.settings(found).target().byteArray();
        if (clearsExpiry) {
            changes.clear(policy, ScheduleRows.SETTINGS_KEY_LENGTH);
            changes.clear(ScheduleKeys.prefix(stream.number, policy), ScheduleRows.SETTINGS_KEY_LENGTH);
        }
        if (schedules.size() < MAX_NAMED) {
            schedules.add(BackupList.name(stream) + " has " + stream.length + " messages for '"
                    + GroupLags.text(target, target.length)
                    + (clearsExpiry
                            ? "', which stay until you set SCHEDULE again"
                            : "'; those that are due move at the start"));
        } else if (schedules.size() == MAX_NAMED) {
            schedules.add("the same holds for further streams");
        }
        return true;
    }

    private void visit(final Row row) {
        if (StreamRow.holdsRuns(row)) {
            return;
        }
        stream.decode(row);
        messages += stream.length;
        final boolean isScheduled = visitSchedule();
        final Row found = new Row();
        final int length = PolicyRows.encode(stream, 0, policy);
        final long maxAgeMs = rows.find(policy, 0, PolicyRows.KEY_LENGTH, found) ? PolicyRows.maxAgeMs(found) : 0;
        if (maxAgeMs > 0 && clearsExpiry) {
            changes.put(policy, PolicyRows.KEY_LENGTH, length);
        } else if (maxAgeMs > 0
                && !isScheduled
                && stream.length > 0
                && stream.lastId.ms() >= PolicyRows.FIRST_TIME_MS
                && expired++ < MAX_NAMED) {
            losses.add(BackupList.name(stream) + ": MAXAGE deletes "
                    + (stream.lastId.compare(Math.max(0, nowMs - maxAgeMs), 0) < 0
                            ? "all " + stream.length + " messages"
                            : "any message before " + Instant.ofEpochMilli(nowMs - maxAgeMs)));
        }
        if (stream.expiresAtMs != 0 && clearsExpiry) {
            stream.expiresAtMs = 0;
            changes.put(stream.buffer, stream.keyLength, stream.encodeValue());
        } else if (stream.expiresAtMs != 0 && stream.expiresAtMs <= nowMs && expired++ < MAX_NAMED) {
            losses.add(BackupList.name(stream) + " at " + Instant.ofEpochMilli(stream.expiresAtMs));
        }
    }
}

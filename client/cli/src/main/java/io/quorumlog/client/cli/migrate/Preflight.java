package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Finds, in every pass and so before the downtime, what a cluster will refuse or delete at once. */
final class Preflight {
    /** MAXAGE ignores lower IDs, which are no times. */
    private static final long FIRST_TIME_MS = 1_000_000_000_000L;

    // Estimates of the table's rows, without their names.
    private static final int ROW_BYTES = 100;
    private static final int PENDING_BYTES = 50;

    /** While there are any, the copy can't be finished. */
    final Findings misfits = new Findings();

    /** The same, but the source must change only for --finish. */
    final Findings obstacles = new Findings();

    private final Findings losses = new Findings();
    private final Findings trackedQueues = new Findings();
    private final Server target;
    private long tableBytes;

    Preflight(final Server target) {
        this.target = target;
    }

    /** Returns false if not even the stream's messages can be copied. */
    boolean check(final RemoteStream source, final String key) throws IOException {
        final String stream = "stream " + Server.shown(source.key());
        if (source.server().clusterId != null) {
            final List<Reply> settings = PolicyCopy.settings(source);
            if (target.clusterId == null && StreamReplies.optional(settings, "jobs-group") != null) {
                trackedQueues.add(Server.shown(source.key()));
            }
            findLosses(source, stream, settings);
            findObstacles(source, stream, settings);
        }
        if (target.clusterId == null) {
            return true;
        }
        for (final List<Reply> group : source.describe("GROUPS")) {
            final String name = Server.text(StreamReplies.value(group, "name"));
            final String where = "group " + Server.shown(name) + " of " + stream;
            fits(name, where, "copy its position to a group with a shorter name, and destroy it");
            tableBytes += PENDING_BYTES * StreamReplies.number(StreamReplies.value(group, "pending"));
            for (final List<Reply> map : source.describe("CONSUMERS", name)) {
                final String consumer = Server.text(StreamReplies.value(map, "name"));
                fits(
                        consumer,
                        "consumer " + Server.shown(consumer) + " in " + where,
                        "claim its messages under a shorter name, and delete it");
            }
        }
        return fits(key, stream, "rename it, or leave it out with --match");
    }

    private boolean fits(final String name, final String what, final String remedy) {
        tableBytes += ROW_BYTES + name.length();
        if (name.length() > MessageEntry.MAX_NAME_LENGTH) {
            misfits.add("the name of " + what + " exceeds " + MessageEntry.MAX_NAME_LENGTH + " bytes; " + remedy);
        }
        return name.length() <= MessageEntry.MAX_NAME_LENGTH;
    }

    /** A read-only node with a restored backup has kept what the target's clock will delete. */
    private void findLosses(final RemoteStream source, final String stream, final List<Reply> settings)
            throws IOException {
        final long ttlMs = source.ttlMs();
        final long maxAgeMs = target.clusterId == null ? 0 : PolicyCopy.maxAgeMs(settings);
        if (ttlMs >= 0 && ttlMs < Migration.EXPIRY_SLACK_MS) {
            losses.add("all of " + stream + ", whose expiry time has come");
        } else if (maxAgeMs > 0) {
            final long cutoffMs = System.currentTimeMillis() - maxAgeMs;
            final MessageId first = new MessageId(FIRST_TIME_MS - 1, -1);
            if (cutoffMs > FIRST_TIME_MS
                    && !source.messages(first, new MessageId(cutoffMs, 0), 1)
                            .next()
                            .isEmpty()) {
                losses.add(
                        "the messages of " + stream + " before " + Instant.ofEpochMilli(cutoffMs) + ", by its MAXAGE");
            }
        }
    }

    private void findObstacles(final RemoteStream source, final String stream, final List<Reply> settings)
            throws IOException {
        final boolean isScheduled = StreamReplies.optional(settings, "schedule-field") != null;
        if (isScheduled && !source.server().isReadOnly()) {
            obstacles.add(
                    "the SCHEDULE of " + stream
                            + " could move a message during the copy; run XCFGSET key SCHEDULE OFF on the source, and set it on the target afterwards");
        }
        if (target.clusterId != null || settings.isEmpty()) {
            return;
        }
        for (final String group : source.groupNames()) {
            final GroupReader.Policy policy =
                    GroupReader.Policy.of(source.server().call("XINFO", "CONFIG", source.key(), group));
            if (policy.orderBy() != null && hasUndelivered(source, group)) {
                obstacles.add(
                        "group " + Server.shown(group) + " of " + stream
                                + " has messages that ORDERBY has held back, and Redis would never deliver them; stop its producers, and let its consumers catch up");
            }
        }
    }

    private static boolean hasUndelivered(final RemoteStream source, final String group) throws IOException {
        final Pages rows = source.pending(group);
        for (List<Reply> row = rows.next(); !row.isEmpty(); row = rows.next()) {
            if (StreamReplies.number(row.get(2)) < 0 && StreamReplies.number(row.get(3)) == 0) {
                return true;
            }
        }
        return false;
    }

    List<String> warnings(final boolean finishes, final Path state) {
        final List<String> lines = new ArrayList<>();
        losses.lines()
                .forEach(loss -> lines.add((finishes ? "deleted at once: " : "--finish will delete at once: ") + loss));
        if (!lines.isEmpty()) {
            lines.add("to keep those messages of a backup, restore it again with --no-expiry, and "
                    + (finishes
                            ? "delete those streams on the target; then import them with --match and a new state file"
                            : "continue from that with --trust-source --state " + state));
        }
        if (!trackedQueues.isEmpty()) {
            lines.add("not copied, because Redis does not have it: the setting JOBS of " + trackedQueues.join(", ")
                    + ". Those tracked jobs become plain, so they hold no keys and can't be looked up");
        }
        obstacles.lines().forEach(obstacle -> lines.add("--finish will be refused: " + obstacle));
        final long limit = target.figure("table_limit_bytes");
        if (!finishes && target.clusterId != null && limit > 0 && tableBytes > limit / 8 * 7) {
            lines.add("may not fit: the streams, groups and pending messages need up to " + tableBytes
                    + " bytes, and 7/8 of table-bytes=" + limit + " are usable; raise that setting before --finish");
        }
        return lines;
    }
}

package io.quorumlog.stream.queue;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.SkippedRange;
import io.quorumlog.stream.index.StreamTree;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Messages that TRIMACKED is about to remove from the selected stream, although every group has skipped them.
 *
 * @param group the one that has skipped the fewest, for which they are counted
 * @param client who created or reset that group
 */
record UnreadMessages(long count, UnsafeBuffer group, String client) {
    /** Among this many of the oldest messages; null if there are none. */
    static @Nullable UnreadMessages among(final long oldest, final Streams streams) {
        final Groups groups = streams.groups();
        final StreamTree tree = streams.tree();
        long from = tree.first();
        long to = from + oldest;
        UnreadMessages found = null;
        for (boolean has = groups.first(); has; has = groups.next()) {
            final SkippedRange.Range range = groups.skipped().get();
            if (range == null) {
                return null;
            }
            from = Math.max(from, tree.rankAfter(range.after()));
            to = Math.min(to, tree.rankAfter(range.last()));
            if (from >= to) {
                return null;
            }
            if (found == null || to - from < found.count) {
                found = new UnreadMessages(
                        to - from, new UnsafeBuffer(groups.row().name()), range.client());
            }
        }
        return found;
    }

    /** Removes this many of the oldest messages, and counts the unread ones in the same batch. Returns false if Raft accepts nothing now. */
    boolean trim(final long oldest, final Streams streams) {
        streams.groups().select(group);
        final GroupWriter writer = streams.groups().writer();
        final int bytes = writer.changeBytes(0);
        if (!streams.writer().reserveDeletion(streams.writer().changeBytes() + bytes)) {
            return false;
        }
        streams.writer().trim(oldest);
        streams.writer().store();
        writer.useReserved(bytes);
        streams.groups().skipped().countAsUnread(count);
        writer.store();
        return true;
    }

    String warning(final Streams streams) {
        return "TRIMACKED has removed " + count + " messages of stream '"
                + GroupLags.text(streams.row().name(), streams.row().nameLength())
                + "' that no group received, because " + client + " created or reset group '"
                + GroupLags.text(group.byteArray(), group.capacity())
                + "' at a later ID. To process a stream's existing messages, create its groups at 0";
    }
}

package io.quorumlog.stream.queue;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.SkippedRange;
import io.quorumlog.stream.index.RankRanges;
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
    /** Among the messages that it removes; null if there are none. */
    static @Nullable UnreadMessages among(final RankRanges removed, final Streams streams) {
        final Groups groups = streams.groups();
        final StreamTree tree = streams.tree();
        long from = tree.first();
        long to = tree.end();
        UnreadMessages found = null;
        for (boolean has = groups.first(); has; has = groups.next()) {
            final SkippedRange.Range range = groups.skipped().get();
            if (range == null) {
                return null;
            }
            from = Math.max(from, tree.rankAfter(range.after()));
            to = Math.min(to, tree.rankAfter(range.last()));
            final long skipped = removed.messagesIn(from, to);
            if (skipped == 0) {
                return null;
            }
            if (found == null || skipped < found.count) {
                found = new UnreadMessages(
                        skipped, new UnsafeBuffer(groups.row().name()), range.client());
            }
        }
        return found;
    }

    /** An upper bound on the effects of {@link #store}. */
    int effectBytes(final Streams streams) {
        streams.groups().select(group);
        return streams.groups().writer().changeBytes(0);
    }

    /** Counts them, in the batch that removes them. */
    void store(final Streams streams) {
        final GroupWriter writer = streams.groups().writer();
        writer.useReserved(effectBytes(streams));
        streams.groups().skipped().countAsUnread(count);
        writer.store();
    }

    String warning(final Streams streams) {
        return "TRIMACKED has removed " + count + " messages of stream '"
                + GroupLags.text(streams.row().name(), streams.row().nameLength())
                + "' that no group received, because " + client + " created or reset group '"
                + GroupLags.text(group.byteArray(), group.capacity())
                + "' at a later ID. To process a stream's existing messages, create its groups at 0";
    }
}

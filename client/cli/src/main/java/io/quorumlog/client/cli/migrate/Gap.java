package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The source's messages that the target lacks in one stream which the copy leaves alone. A message counts unless it has expired, or its
 * schedule has moved it. A group's position is no proof that it was finished, because a group also passes messages that were removed unread.
 */
final class Gap {
    private final StreamCopy stream;
    private final @Nullable Moves moves;
    private long count;
    private MessageId first = MessageId.ZERO;
    private MessageId last = MessageId.ZERO;

    /** How many of the missing messages the target may have had, and removed in its normal course. */
    private long doubtful;

    private Gap(final StreamCopy stream, final @Nullable Moves moves) {
        this.stream = stream;
        this.moves = moves;
    }

    /**
     * Compares the messages after an ID.
     *
     * @param moves null unless the stream is a schedule
     */
    static Gap of(final StreamCopy stream, final MessageId after, final @Nullable Moves moves) throws IOException {
        final Gap gap = new Gap(stream, moves);
        final RemoteStream.Counters wanted = stream.source().counters();
        if (wanted != null && wanted.lastId().isAfter(after)) {
            gap.compare(after, wanted);
        }
        return gap;
    }

    private void compare(final MessageId after, final RemoteStream.Counters wanted) throws IOException {
        final boolean isStream = stream.target().counters() != null;
        final Collection<MessageId> positions = stream.target().finishedUpTo().values();
        final MessageId passed = positions.isEmpty() ? MessageId.ZERO : Collections.min(positions);
        final long expiredMs = expiredBeforeMs(stream.source());
        final Pages originals = stream.source().messages(after, wanted.lastId(), stream.maxCount());
        final Pages copies = stream.target().messages(after, wanted.lastId(), stream.maxCount());
        long shared = 0;
        List<Reply> copy = isStream ? copies.next() : List.of();
        for (List<Reply> original = originals.next(); !original.isEmpty(); original = originals.next()) {
            final MessageId id = Pages.id(original);
            while (!copy.isEmpty() && id.isAfter(Pages.id(copy))) {
                copy = copies.next();
            }
            final boolean isExpired = id.isTime() && id.ms() < expiredMs;
            if (copy.equals(original)) {
                shared++;
            } else if (!isExpired && (moves == null || !moves.take(original))) {
                first = count++ == 0 ? id : first;
                last = id;
                doubtful += moves != null || !id.isAfter(passed) ? 1 : 0;
            }
            stream.onMessages().accept(1);
        }
        // The target may have trimmed during the comparison.
        final RemoteStream.Counters now = stream.target().counters();
        final boolean mayHaveHadAll = now != null
                && shared + now.added() - now.length() >= wanted.added()
                && !wanted.lastId().isAfter(now.lastId());
        doubtful = mayHaveHadAll ? doubtful : 0;
    }

    /** A read-only node still has the messages that are older than their stream's MAXAGE. */
    private static long expiredBeforeMs(final RemoteStream stream) throws IOException {
        final long maxAgeMs = stream.server().clusterId == null ? 0 : PolicyCopy.maxAgeMs(PolicyCopy.settings(stream));
        return maxAgeMs == 0 ? 0 : System.currentTimeMillis() - maxAgeMs;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Whether a stream that nobody has deleted or trimmed by accident can have this gap. */
    boolean mayBeNormal() {
        return doubtful == count;
    }

    String describe() {
        final String range =
                Server.shown(stream.target().key()) + " lacks " + count + " messages from " + first + " to " + last;
        if (doubtful == 0) {
            return range;
        }
        return range
                + (mayBeNormal() ? ", which " : ", " + doubtful + " of which ")
                + (moves == null ? "its consumers may have finished" : "it may have moved or canceled");
    }
}

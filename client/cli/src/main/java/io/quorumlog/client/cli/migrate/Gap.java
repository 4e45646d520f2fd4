package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The source's messages that the target lacks in one stream which the copy leaves alone. A message does not count if it has expired, or if
 * the target has evidently had it and its groups are past it. When in doubt it counts, because a stream that was deleted and created again
 * can look like one that was trimmed.
 */
final class Gap {
    private final StreamCopy stream;
    private long shared;
    private final Range missing = new Range();

    /** Those of the missing messages that a group of the target still needs, or all of them if it has no group. */
    private final Range unconsumed = new Range();

    private boolean mayHaveHadAll;
    private boolean isSameStream;

    private static final class Range {
        long count;
        MessageId first = MessageId.ZERO;
        MessageId last = MessageId.ZERO;

        void add(final MessageId id) {
            first = count++ == 0 ? id : first;
            last = id;
        }
    }

    private Gap(final StreamCopy stream) {
        this.stream = stream;
    }

    /** Compares the messages after an ID. */
    static Gap of(final StreamCopy stream, final MessageId after) throws IOException {
        final Gap gap = new Gap(stream);
        final RemoteStream.Counters wanted = stream.source().counters();
        if (wanted != null && wanted.lastId().isAfter(after)) {
            gap.compare(after, wanted);
        }
        return gap;
    }

    private void compare(final MessageId after, final RemoteStream.Counters wanted) throws IOException {
        final boolean isStream = stream.target().counters() != null;
        final MessageId consumed = consumedUpTo(stream.target());
        final long expiredMs = expiredBeforeMs(stream.source());
        final Pages originals = stream.source().messages(after, wanted.lastId(), stream.maxCount());
        final Pages copies = stream.target().messages(after, wanted.lastId(), stream.maxCount());
        List<Reply> copy = isStream ? copies.next() : List.of();
        for (List<Reply> original = originals.next(); !original.isEmpty(); original = originals.next()) {
            final MessageId id = Pages.id(original);
            while (!copy.isEmpty() && id.isAfter(Pages.id(copy))) {
                copy = copies.next();
            }
            if (copy.equals(original)) {
                shared++;
            } else if (!id.isTime() || id.ms() >= expiredMs) {
                missing.add(id);
                if (id.isAfter(consumed)) {
                    unconsumed.add(id);
                }
            }
            stream.onMessages().accept(1);
        }
        // The target may have trimmed during the comparison.
        final RemoteStream.Counters now = stream.target().counters();
        if (now != null) {
            final long removed = now.added() - now.length();
            mayHaveHadAll =
                    shared + removed >= wanted.added() && !wanted.lastId().isAfter(now.lastId());
            isSameStream = mayHaveHadAll && (shared > 0 || now.lastId().equals(wanted.lastId()));
        }
    }

    /** Every group has acknowledged or skipped the messages up to this ID. */
    private static MessageId consumedUpTo(final RemoteStream stream) throws IOException {
        final List<MessageId> limits = new ArrayList<>();
        for (final List<Reply> group : stream.describe("GROUPS")) {
            limits.add(StreamReplies.id(StreamReplies.value(group, "last-delivered-id")));
            final List<Reply> oldest = stream.pending(Server.text(StreamReplies.value(group, "name")))
                    .next();
            if (!oldest.isEmpty()) {
                limits.add(Pages.id(oldest).previous());
            }
        }
        return limits.isEmpty() ? MessageId.ZERO : Collections.min(limits);
    }

    /** A read-only node still has the messages that are older than their stream's MAXAGE. */
    private static long expiredBeforeMs(final RemoteStream stream) throws IOException {
        final long maxAgeMs = stream.server().clusterId == null ? 0 : PolicyCopy.maxAgeMs(PolicyCopy.settings(stream));
        return maxAgeMs == 0 ? 0 : System.currentTimeMillis() - maxAgeMs;
    }

    private Range lacking() {
        return isSameStream ? unconsumed : missing;
    }

    boolean isEmpty() {
        return lacking().count == 0;
    }

    String describe() {
        final Range range = lacking();
        return Server.shown(stream.target().key()) + " lacks " + range.count + " messages from " + range.first + " to "
                + range.last
                + (mayHaveHadAll && unconsumed.count == 0 ? ", which its consumers may have finished" : "");
    }
}

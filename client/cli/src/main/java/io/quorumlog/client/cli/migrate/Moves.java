package io.quorumlog.client.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages that a schedule of the target has moved to its queue. A time that has passed is no proof of a move, because the message
 * may have been deleted before it.
 */
final class Moves {
    /** This bounds the memory. The moves of further messages stay unproven. */
    private static final int MAX_ARRIVALS = 500_000;

    private final StreamCopy queue;

    /** Counts, by a digest of their fields, the messages that only the target's queue has. It is read at its first use. */
    private @Nullable Map<UUID, Integer> arrivals;

    Moves(final StreamCopy queue) {
        this.queue = queue;
    }

    /** Returns whether the queue has received a message with these fields. Each arrival proves only one move. */
    boolean take(final List<Reply> message) throws IOException {
        if (arrivals == null) {
            arrivals = readArrivals();
        }
        final Integer left = arrivals.computeIfPresent(digest(message), (fields, count) -> count - 1);
        return left != null && left >= 0;
    }

    private Map<UUID, Integer> readArrivals() throws IOException {
        final Map<UUID, Integer> found = new HashMap<>();
        final MessageId after = queue.source().lastId();
        final Pages added = queue.target().messages(after, queue.target().lastId(), queue.maxCount());
        for (List<Reply> row = added.next(); !row.isEmpty() && found.size() < MAX_ARRIVALS; row = added.next()) {
            found.merge(digest(row), 1, Integer::sum);
        }
        return found;
    }

    private static UUID digest(final List<Reply> message) {
        final StringBuilder fields = new StringBuilder();
        for (final Reply word : StreamReplies.array(message.get(1), 2)) {
            final String text = Server.text(word);
            fields.append(text.length()).append(':').append(text);
        }
        return UUID.nameUUIDFromBytes(fields.toString().getBytes(ISO_8859_1));
    }
}

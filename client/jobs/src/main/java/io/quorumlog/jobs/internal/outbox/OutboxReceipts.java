package io.quorumlog.jobs.internal.outbox;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Replies;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** The cluster's record of the rows that were sent. Each batch has one receipt, which names the previous one. */
public final class OutboxReceipts {
    static final Pattern STREAM_NAME = Pattern.compile("outbox:[0-9a-f]{32}");

    private static final int PAGE = 100;
    private static final int UID_BYTES = 16;

    /** About what the other fields and the log's framing add to a receipt. */
    private static final int FRAMING_BYTES = 250;

    private record Receipt(OutboxPosition position, String after, List<UUID> uids) {}

    /** Consecutive receipts. {@code isChained} tells whether none is missing between the page's start and its end. */
    public record Page(OutboxPosition end, List<UUID> uids, boolean isChained, boolean isFull) {}

    /** Both limits count back from the position, so that downtime expires nothing. */
    public record Retention(Duration age, long bytes) {
        long oldestMs(final OutboxPosition position) {
            return Math.max(0, position.timeMs() - age.toMillis());
        }
    }

    private final Link link;

    public OutboxReceipts(final Link link) {
        this.link = link;
    }

    /** Sends all of a batch's commands with its receipt, or nothing. It throws CONFLICT unless the batch's position is the newest receipt. */
    OutboxPosition send(
            final OutboxTables.Batch batch, final List<List<Object>> commandsOfRows, final Retention retention) {
        final OutboxPosition from = batch.position();
        final byte[] uids = encode(batch.uids());
        final long totalBytes = from.totalBytes() + uids.length + FRAMING_BYTES;
        final List<Object> receipt = new ArrayList<>(List.of("XADD", from.stream()));
        receipt.addAll(List.of("IFLAST", from.id()));
        receipt.addAll(List.of("MINID", retention.oldestMs(from)));
        receipt.addAll(List.of("*", "after", from.id(), "total", totalBytes, "rows", uids));

        final List<List<Object>> commands = new ArrayList<>();
        commands.add(receipt);
        // Without XREQUIRE, the receipt would be stored even if a job is refused.
        commands.add(List.of("XREQUIRE", from.stream()));
        commands.addAll(commandsOfRows);
        final String id = Replies.text(link.transaction(commands).get(0));
        return new OutboxPosition(from.stream(), id, totalBytes);
    }

    /** Returns the ID that IFLAST compares, whose receipt may have been deleted. */
    public String lastId(final String stream) {
        return QueueSetup.unless(JobsException.Kind.MISSING, () -> Replies.map(link.call("XINFO", "STREAM", stream)))
                .map(info -> Replies.text(info.get("last-generated-id")))
                .orElse(OutboxPosition.START);
    }

    /** The page ends at its start if no receipt follows. */
    public Page pageAfter(final OutboxPosition start) {
        OutboxPosition end = start;
        final List<UUID> uids = new ArrayList<>();
        boolean isChained = true;
        final List<Receipt> found = read(start.stream(), "(" + start.id(), PAGE);
        for (final Receipt receipt : found) {
            isChained &= receipt.after().equals(end.id());
            uids.addAll(receipt.uids());
            end = receipt.position();
        }
        return new Page(end, uids, isChained, found.size() == PAGE);
    }

    /** Lists the streams of all outboxes that this user may read. */
    public List<String> streams() {
        return Replies.list(link.call("KEYS", "outbox:*")).stream()
                .map(Replies::text)
                .filter(STREAM_NAME.asMatchPredicate())
                .toList();
    }

    /** Deletes the receipts beyond the limits, but none from the position on. Unlike {@link #send}, it works on a full disk. */
    void trim(final OutboxPosition position, final Retention retention) {
        if (!isExpired(0, position, retention)) {
            return;
        }
        long expiredMs = 0;
        long keptMs = position.timeMs();
        while (keptMs - expiredMs > 1) {
            final long middleMs = (expiredMs + keptMs) / 2;
            if (isExpired(middleMs, position, retention)) {
                expiredMs = middleMs;
            } else {
                keptMs = middleMs;
            }
        }
        link.call("XTRIM", position.stream(), "MINID", keptMs);
    }

    /** Returns whether the first receipt from this time on is beyond a limit. */
    private boolean isExpired(final long timeMs, final OutboxPosition position, final Retention retention) {
        final List<Receipt> found = read(position.stream(), Long.toString(timeMs), 1);
        if (found.isEmpty()) {
            return false;
        }
        final OutboxPosition first = found.get(0).position();
        return first.timeMs() < retention.oldestMs(position)
                || position.totalBytes() - first.totalBytes() >= retention.bytes();
    }

    private List<Receipt> read(final String stream, final String start, final int count) {
        return Replies.list(link.call("XRANGE", stream, start, "+", "COUNT", count)).stream()
                .map(message -> decode(stream, Replies.list(message)))
                .toList();
    }

    private static byte[] encode(final List<UUID> uids) {
        final ByteBuffer bytes = ByteBuffer.allocate(uids.size() * UID_BYTES);
        for (final UUID uid : uids) {
            bytes.putLong(uid.getMostSignificantBits());
            bytes.putLong(uid.getLeastSignificantBits());
        }
        return bytes.array();
    }

    /** A message that is no receipt names no predecessor, and so breaks the chain. */
    private static Receipt decode(final String stream, final List<Reply> message) {
        final String id = Replies.text(message.get(0));
        final Map<String, Reply> fields = Replies.map(message.get(1));
        final String total = Replies.text(fields.get("total"));
        if (!(fields.get("rows") instanceof Reply.Bulk rows)
                || rows.bytes().length % UID_BYTES != 0
                || !total.matches("\\d{1,18}")) {
            return new Receipt(new OutboxPosition(stream, id, 0), "", List.of());
        }
        final List<UUID> uids = new ArrayList<>();
        final ByteBuffer bytes = ByteBuffer.wrap(rows.bytes());
        while (bytes.hasRemaining()) {
            uids.add(new UUID(bytes.getLong(), bytes.getLong()));
        }
        final OutboxPosition position = new OutboxPosition(stream, id, Long.parseLong(total));
        return new Receipt(position, Replies.text(fields.get("after")), uids);
    }
}

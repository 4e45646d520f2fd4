package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The messages of a transaction are committed in order, in one batch that has no others, or not at all. A read shows
 * all or none of them. An idempotent ID names one committed message for as long as its stream must remember it.
 */
public final class TransactionsAreAtomic extends SimulationInvariant {
    /** The stream whose messages have idempotent IDs, all of one producer. Each value is {@code ID/unique text}. */
    public static final String IDEMPOTENT = "once";

    private static final int REMEMBERED_IDS = 100;
    private static final long REMEMBERED_MS = 100_000;

    private record Remembered(String idempotentId, long timestampMs) {}

    private final StreamsAreLinearizable streams;
    private final Map<String, List<String>> transactionsByValue = new HashMap<>();
    private final Queue<Remembered> remembered = new ArrayDeque<>();
    private final Map<String, String> idempotentIdsByMessageId = new HashMap<>();

    /** The values that the open batch still lacks; null if it is no transaction's. */
    private Queue<String> missing;

    /** @param streams must see each entry first */
    TransactionsAreAtomic(final StreamsAreLinearizable streams) {
        this.streams = streams;
    }

    public void onSent(final List<String> values) {
        values.forEach(value -> transactionsByValue.put(value, values));
    }

    /** Checks what one read has seen: the newest value of each stream that every transaction adds to. */
    public void checkNewest(final List<String> values) {
        final List<String> transaction = transactionsByValue.get(values.get(0));
        if (!transaction.containsAll(values)) {
            throw broken("a read shows " + values + ", which is only a part of " + transaction);
        }
    }

    public void checkIdempotentReply(final String idempotentId, final String messageId) {
        if (!idempotentIdsByMessageId.getOrDefault(messageId, "").contains("<" + idempotentId + ">")) {
            throw broken("IDMP " + idempotentId + " is told " + messageId + ", but no such message is committed");
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (entry.kind() == RecordKind.MESSAGE) {
            final Message message = Message.of(entry);
            onMessage(message.value(), entry);
            if (message.stream().equals(IDEMPOTENT)) {
                remember(message, entry.timestampMs());
            }
        } else if (!entry.hasMore()) {
            if (missing != null && !missing.isEmpty()) {
                throw broken(entry + " ends a batch without " + missing);
            }
            missing = null;
            if (streams.stream(streams.now(), IDEMPOTENT).equals(ObservedStream.MISSING)) {
                remembered.clear();
            }
        }
    }

    private void onMessage(final String value, final ObservedEntry entry) {
        if (missing == null && transactionsByValue.containsKey(value)) {
            missing = new ArrayDeque<>(transactionsByValue.get(value));
        }
        if (missing != null && !value.equals(missing.poll())) {
            throw broken(entry + " holds " + value + ", which splits a transaction");
        }
    }

    private void remember(final Message message, final long timestampMs) {
        final String id = message.value().substring(0, message.value().indexOf('/'));
        if (remembered.stream()
                .anyMatch(each -> each.idempotentId().equals(id) && timestampMs - each.timestampMs() < REMEMBERED_MS)) {
            throw broken(message + " repeats the idempotent ID " + id);
        }
        remembered.add(new Remembered(id, timestampMs));
        if (remembered.size() > REMEMBERED_IDS) {
            remembered.remove();
        }
        // After FLUSHALL, a message ID can occur again.
        idempotentIdsByMessageId.merge(message.id(), "<" + id + ">", String::concat);
    }
}

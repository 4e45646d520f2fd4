package io.quorumlog.sim.invariant;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.List;

/**
 * With the committed log as the witness: a stream that its owner creates is protected in the same batch, and while it is protected, it
 * changes only in a batch that adds a message of the owner.
 */
public final class ProtectionHolds extends SimulationInvariant {
    public static final String STREAM = QueuesKeepTheirPromises.PREFIX + "protected";

    /** The value of each of the owner's messages starts with this. */
    public static final String OWN = "own";

    private static final byte[] ROW = ("P" + STREAM).getBytes(US_ASCII);

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private List<String> ids = List.of();
    private boolean exists;
    private boolean isProtected;
    private boolean isUsed;

    ProtectionHolds(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        isUsed = true;
        streams.exempt(STREAM::equals);
    }

    public boolean isProtected() {
        return isProtected;
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (!isUsed || entry.hasMore() || (entry.kind() != RecordKind.TABLE && entry.kind() != RecordKind.MESSAGE)) {
            return;
        }
        final List<Message> after = streams.stream(streams.now(), STREAM).messages();
        final List<String> idsAfter = after.stream().map(Message::id).toList();
        final boolean existsAfter = streams.names().contains(STREAM);
        final boolean isProtectedAfter =
                tables.rowsAfter(entry.index(), entry.term()).containsKey(ROW);
        final boolean isByOwner = !after.isEmpty()
                && after.getLast().value().startsWith(OWN)
                && !ids.contains(after.getLast().id());
        // Other clients send FLUSHALL FORCE.
        if (isProtected
                && !isByOwner
                && !idsAfter.equals(ids)
                && !streams.names().isEmpty()) {
            throw broken(entry + " changes the protected stream from " + ids + " to " + after);
        }
        if (isByOwner && !exists && !isProtectedAfter) {
            throw broken(entry + " creates the owner's stream without protection");
        }
        if (isProtectedAfter && !existsAfter) {
            throw broken(entry + " leaves the protection of a stream that does not exist");
        }
        ids = idsAfter;
        exists = existsAfter;
        isProtected = isProtectedAfter;
    }
}

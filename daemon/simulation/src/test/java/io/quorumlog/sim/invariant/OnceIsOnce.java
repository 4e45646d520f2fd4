package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.RecordKind;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * In the committed log, a writer's numbers rise, also across takeovers, and only a registered writer has entries. EXPIRED
 * and TRIMMED are true. {@link ToldTruth} checks the indexes, and that a refused number never appears.
 */
final class OnceIsOnce extends SimulationInvariant {
    private static final int EPOCH_OFFSET = 78;

    private final CommittedLog committed;
    private final TableIsReplay tables;
    private final Map<Long, ClientRequest> requests = new HashMap<>();
    private final Map<ClientRequest, Long> indexes = new HashMap<>();
    private final Map<Integer, ClientRequest> lastByHistory = new HashMap<>();

    OnceIsOnce(final CommittedLog committed, final TableIsReplay tables) {
        this.committed = committed;
        this.tables = tables;
    }

    @Override
    void onRequest(final ClientRequest request) {
        if (request.seq() != 0) {
            requests.put(request.number(), request);
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        final ClientRequest request =
                entry.kind() == RecordKind.CLIENT ? requests.get(ClientPayload.number(entry.payload())) : null;
        if (request == null) {
            return;
        }
        if (!isRegistered(request.writer())) {
            throw broken(entry + " is of writer " + request.writer() + ", which has expired");
        }
        indexes.put(request, entry.index());
        final ClientRequest last = lastByHistory.put(WriterIds.history(request.writer()), request);
        if (last != null && last.seq() >= request.seq()) {
            throw broken(entry + " has number " + request.seq() + ", after number " + last.seq());
        }
    }

    void onExpired(final long writer) {
        if (isRegistered(writer)) {
            throw broken("writer " + writer + " is told EXPIRED, but is registered");
        }
    }

    void onFateTrimmed(final ClientRequest request) {
        final long firstIndex = committed.trimmedBefore(committed.lastIndex());
        if (indexes.getOrDefault(request, 1L) >= firstIndex) {
            throw broken(request + " is told TRIMMED, but the log starts at " + firstIndex);
        }
    }

    private boolean isRegistered(final long writer) {
        final ObservedEntry last = committed.entry(committed.lastIndex());
        final byte[] key = ByteBuffer.allocate(1 + Integer.BYTES)
                .put((byte) 'w')
                .putInt(WriterIds.history(writer))
                .array();
        final byte[] row = tables.rowsAfter(last.index(), last.term()).get(key);
        return row != null && ByteBuffer.wrap(row).order(LITTLE_ENDIAN).getInt(EPOCH_OFFSET) == WriterIds.epoch(writer);
    }
}

package io.quorumlog.jobs.internal.outbox;

import io.quorumlog.jobs.internal.values.Log;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The streams whose rows wait, in their order, because the cluster has refused one. Not thread-safe. */
public final class OutboxHolds {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_HELD = 10_000;
    private static final int MAX_REPORTED = 100;

    private record Hold(String reason, boolean refusesCancellations, long triedNs) {}

    /** In the order of the last attempts. */
    private final Map<String, Hold> holds = new LinkedHashMap<>();

    private final LongSupplier clockNs;

    public OutboxHolds(final LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /** Holds the row's stream. Returns false if too many are held. */
    boolean add(final OutboxRow row, final String reason) {
        final String stream = row.job().stream();
        final Hold old = holds.remove(stream);
        if (holds.size() == MAX_HELD) {
            return false;
        }
        if (old == null) {
            Log.warn("the outbox holds the jobs for '" + stream + "': " + reason);
        }
        holds.put(stream, new Hold(reason, row.isCancellation(), clockNs.getAsLong()));
        return true;
    }

    void release(final String stream) {
        holds.remove(stream);
        Log.info("the outbox no longer holds the jobs for '" + stream + "'");
    }

    /** Returns a stream that is due for another attempt. */
    Optional<String> due() {
        return holds.entrySet().stream()
                .findFirst()
                .filter(oldest -> clockNs.getAsLong() - oldest.getValue().triedNs() >= RETRY_NS)
                .map(Map.Entry::getKey);
    }

    Set<String> streams() {
        return holds.keySet();
    }

    List<String> streamsRefusingCancellations() {
        return holds.entrySet().stream()
                .filter(entry -> entry.getValue().refusesCancellations())
                .map(Map.Entry::getKey)
                .toList();
    }

    public Map<String, String> reasons() {
        final Map<String, String> reasons = new TreeMap<>();
        holds.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_REPORTED)
                .forEach(entry -> reasons.put(entry.getKey(), entry.getValue().reason()));
        return reasons;
    }
}

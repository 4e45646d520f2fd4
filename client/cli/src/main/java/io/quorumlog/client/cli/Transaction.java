package io.quorumlog.client.cli;

import io.quorumlog.client.QuorumLogClient;
import java.util.ArrayList;
import java.util.List;

/** Collects the appends between multi and exec. Nothing is sent before exec, and nothing after an error. */
final class Transaction {
    private final List<byte[]> payloads = new ArrayList<>();
    private long bytes;
    private Long last; // the condition, or null
    private boolean aborted;

    /** @param condition of appendif, or null. */
    void add(Long condition, byte[] payload) {
        if (condition != null && last != null && !condition.equals(last)) {
            throw new CommandRunner.CommandFailure("all conditions of a batch refer to the log before it, so " + last
                    + " and " + condition + " can't both hold");
        }
        bytes += payload.length;
        if (payloads.size() == QuorumLogClient.MAX_BATCH_ENTRIES
                || !payloads.isEmpty() && bytes > QuorumLogClient.MAX_BATCH_BYTES) {
            throw new CommandRunner.CommandFailure("a batch holds at most " + QuorumLogClient.MAX_BATCH_ENTRIES
                    + " entries and " + QuorumLogClient.MAX_BATCH_BYTES + " bytes");
        }
        last = condition == null ? last : condition;
        payloads.add(payload);
    }

    void abort() {
        aborted = true;
    }

    /**
     * Appends the batch, and returns its indexes.
     *
     * @param lastNumber a named writer's sequence number for the last entry; 0 if the writer has no name.
     */
    List<Long> exec(QuorumLogClient client, long lastNumber) {
        if (aborted) {
            throw new CommandRunner.CommandFailure("the batch was discarded because of an earlier error");
        }
        if (payloads.isEmpty()) {
            return List.of();
        }
        if (lastNumber == 0) {
            return last == null ? client.appendAll(payloads) : client.appendAllIf(last, payloads);
        }
        long number = lastNumber - payloads.size() + 1;
        return last == null ? client.appendAll(number, payloads) : client.appendAllIf(number, last, payloads);
    }
}

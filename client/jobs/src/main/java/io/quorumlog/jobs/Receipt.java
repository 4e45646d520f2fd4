package io.quorumlog.jobs;

import java.util.List;

/**
 * The answer to a send or a submission.
 *
 * @param isAdded false if a submission was a duplicate or a replacement
 */
record Receipt(String id, boolean isAdded) {
    static List<String> ids(final List<Receipt> receipts) {
        return receipts.stream().map(Receipt::id).toList();
    }
}

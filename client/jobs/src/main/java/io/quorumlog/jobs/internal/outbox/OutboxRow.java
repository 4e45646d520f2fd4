package io.quorumlog.jobs.internal.outbox;

import io.quorumlog.jobs.internal.values.NewJob;
import java.util.UUID;

/**
 * A row that waits in the outbox.
 *
 * @param uid unlike the ID, it is not used again after a restore of the database
 */
record OutboxRow(long id, UUID uid, NewJob job, boolean isCancellation) {}

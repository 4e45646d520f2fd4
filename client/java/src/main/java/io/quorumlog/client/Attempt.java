package io.quorumlog.client;

import java.io.Serializable;

/**
 * Identifies an uncertain append, so that its outcome can be looked up.
 *
 * @param writerName null for an unnamed writer.
 * @param number the sequence number of the first of {@code count} entries.
 */
record Attempt(String writerName, long writerId, long number, int count) implements Serializable {}

package io.quorumlog.status;

/**
 * The failure records of all groups.
 *
 * @param bytes their size, with their texts
 * @param skipped the records that this member had no room for while it led
 * @param evicted those that it has deleted to make room
 */
public record FailureFigures(long bytes, long skipped, long evicted) {}

/**
 * Stores the log's records in Chronicle Queue files. No other part of the daemon imports {@code net.openhft}. This
 * package holds the record stream, its buffers and disk space management. {@code directory} opens, repairs and flushes
 * a data directory, and {@code os} wraps system calls.
 *
 * <p>Start reading at {@link io.quorumlog.store.directory.LogDirectory#open}. Chronicle creates, maps, appends to and
 * rolls the files. The store does the rest: locking, preallocation, flushing, reading, verification and
 * truncation. Chronicle opens only the newest file, and only after its
 * store header has been rewritten. After a crash or a disk fault, therefore, only records with a valid checksum are
 * trusted.
 */
package io.quorumlog.store;

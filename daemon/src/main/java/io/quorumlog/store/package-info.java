/**
 * The disk: the log's records in Chronicle Queue files, their recovery from damage, and the flush thread. Nothing else
 * in the program imports {@code net.openhft}.
 *
 * <p>Start at {@link io.quorumlog.store.directory.LogDirectory#open}. The files are Chronicle's: it makes them, maps them, goes
 * from one to the next, and can read them (a test holds us to that). This package does the rest: locking, reserving
 * space ahead, writing many records at once, flushing, reading old files, checking and cutting. Chronicle opens only
 * the newest file, and only after that has got a fresh store header. So of what a crash or a bad disk left in a file,
 * only records with a right checksum are trusted.
 */
package io.quorumlog.store;

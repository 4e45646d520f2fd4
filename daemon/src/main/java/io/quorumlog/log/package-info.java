/**
 * The log: which records the stream holds, and where. {@link io.quorumlog.log.ReplicaLog} writes entries and hard
 * states to one {@link io.quorumlog.log.format.RecordStream}, in the order in which they happen, and reads entries back;
 * written records never change: a new entry supersedes old ones by being appended. {@link io.quorumlog.log.EntryIndex}
 * finds an entry's place with memory that does not grow with the log. At a start, {@link io.quorumlog.log.recovery.Recovery}
 * reads the newest files, or all of them. It tells what a crash leaves from what only damage can leave, and returns the
 * state that the records add up to.
 *
 * <p>The package is free of I/O, threads and clocks: the files are behind {@link io.quorumlog.log.format.RecordStream} and
 * {@link io.quorumlog.log.recovery.StoredFiles}, which the simulation implements in memory.
 */
package io.quorumlog.log;

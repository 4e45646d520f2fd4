/**
 * The Raft log as a stream of records. {@link io.quorumlog.log.ReplicaLog} appends entries and hard states, in order,
 * to a single {@link io.quorumlog.log.format.RecordStream}, and reads entries back. Written records never change. The
 * log is truncated by appending an entry with an existing index; the replaced records stay in their files and are
 * called <em>superseded</em>. {@link io.quorumlog.log.EntryIndex} locates entries by index.
 *
 * <p>{@link io.quorumlog.log.format} defines the record layouts, and {@link io.quorumlog.log.recovery} rebuilds the
 * state from the files at startup.
 *
 * <p>These packages use no I/O, threads or clocks. They access files through {@code RecordStream} and
 * {@link io.quorumlog.log.recovery.StoredFiles}, which the simulation implements in memory.
 */
package io.quorumlog.log;

/**
 * The Java client library. {@link io.quorumlog.client.QuorumLogClient} discovers the leader, follows it through
 * failovers, and appends each entry exactly once. {@link io.quorumlog.client.LogTail} reads the log
 * as it grows. {@link io.quorumlog.client.Replica} replicates a state machine, and {@link io.quorumlog.client.Election}
 * runs work in one process at a time.
 *
 * <p>Java caches successful DNS lookups for 30 seconds and failed ones for 10 seconds. If your nodes keep their host
 * names but change addresses, as containers do, set the security properties {@code networkaddress.cache.ttl} and
 * {@code networkaddress.cache.negative.ttl} to 0 at startup, as {@code scripts/client} does.
 *
 * <p>Implementation notes: a {@code NodeConnection} is used by one thread at a time, and each of its waits has a
 * deadline. {@code Cluster} and {@code SearchRound} hold the rules for choosing a node, and do no I/O. {@code NodeSearch} follows them,
 * with new connections from {@code LeaderFinder} and idle ones from {@code ConnectionPool}. {@code NodeCalls} runs requests
 * on the caller's thread, and every call repeats its attempts in {@code Retries}. Appends go through {@code AppendPipeline}, whose thread
 * pipelines them on one connection and tracks which have been sent. {@code Sequencer} registers the {@code Writer} and
 * numbers the appends. Each {@code LogTail} has its own connection.
 */
package io.quorumlog.client;

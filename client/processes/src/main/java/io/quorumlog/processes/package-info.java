/** Starts and signals nodes, for {@code scripts/cluster}, {@code quorumlog-test}, the benchmarks and the system tests. */
package io.quorumlog.processes;

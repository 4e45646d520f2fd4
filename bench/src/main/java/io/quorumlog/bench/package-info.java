/**
 * JMH benchmarks, and load programs for what JMH does not measure. {@link io.quorumlog.bench.CommitBenchmark},
 * {@link io.quorumlog.bench.CommitLatencyBenchmark}, {@link io.quorumlog.bench.ReadBenchmark} and
 * {@link io.quorumlog.bench.ElectionBenchmark} run against real processes ({@code LocalCluster}), the others inside
 * their own JVM. {@code scripts/bench} starts all of them, and {@code docs/reference/performance.md} says which command gives
 * which figure.
 */
package io.quorumlog.bench;

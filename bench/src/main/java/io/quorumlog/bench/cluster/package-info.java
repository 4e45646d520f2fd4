/** Starts, queries and stops the clusters that benchmarks measure. */
package io.quorumlog.bench.cluster;

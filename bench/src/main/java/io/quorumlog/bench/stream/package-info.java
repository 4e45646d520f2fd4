/** Benchmarks of streams and consumer groups. */
package io.quorumlog.bench.stream;

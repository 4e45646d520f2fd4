/** Benchmarks of streams and consumer groups. */
@NullMarked
package io.quorumlog.bench.stream;

import org.jspecify.annotations.NullMarked;

/** {@code scripts/bench jobs}: producers and workers that wait for each reply. Start with {@code JobsMain}. */
@NullMarked
package io.quorumlog.bench.jobs;

import org.jspecify.annotations.NullMarked;

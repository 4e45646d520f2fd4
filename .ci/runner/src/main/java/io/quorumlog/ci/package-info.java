/** Selects and runs the jobs of {@code .ci/run} that follow the default tier. {@link io.quorumlog.ci.Main} starts it. */
@NullMarked
package io.quorumlog.ci;

import org.jspecify.annotations.NullMarked;

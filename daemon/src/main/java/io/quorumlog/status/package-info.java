/**
 * What a node reports about itself, as plain values for commands and metrics.
 */
@NullMarked
package io.quorumlog.status;

import org.jspecify.annotations.NullMarked;

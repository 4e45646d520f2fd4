/** Exactly-once writers, stored as rows of the replicated table. */
@NullMarked
package io.quorumlog.writer;

import org.jspecify.annotations.NullMarked;

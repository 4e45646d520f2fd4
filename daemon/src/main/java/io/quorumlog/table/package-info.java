/** The replicated table: a sorted in-memory map whose changes and checkpoints are log entries. */
@NullMarked
package io.quorumlog.table;

import org.jspecify.annotations.NullMarked;

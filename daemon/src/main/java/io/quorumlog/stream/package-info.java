/** Named streams: their rows in the replicated table, and their index in the log. */
@NullMarked
package io.quorumlog.stream;

import org.jspecify.annotations.NullMarked;

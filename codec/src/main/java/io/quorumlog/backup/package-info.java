/** The format of a backup, which the CLI writes and the node restores. Start with {@link io.quorumlog.backup.Chain}. */
@NullMarked
package io.quorumlog.backup;

import org.jspecify.annotations.NullMarked;

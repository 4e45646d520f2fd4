/** The format of a backup, which the CLI writes and the node restores. Start with {@link io.quorumlog.codec.backup.Chain}. */
@NullMarked
package io.quorumlog.codec.backup;

import org.jspecify.annotations.NullMarked;

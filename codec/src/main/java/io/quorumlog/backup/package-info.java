/**
 * The format of a backup, which the CLI writes and the node restores. Start with {@link io.quorumlog.backup.Chain}.
 *
 * <p>A backup is a copy of the committed records. All state is in the log, so a backup is consistent at the end of
 * every atomic batch. A deletion starts a new batch, so that the restore point just before it has all earlier messages.
 *
 * <p>A later backup compares the chain's last entry with the cluster's entry at that index, because a recovery reuses
 * indexes. A restore gives writers new IDs. Otherwise a producer that is still running would silently skip the numbers
 * whose entries were lost.
 */
@NullMarked
package io.quorumlog.backup;

import org.jspecify.annotations.NullMarked;

/**
 * The commands of {@code scripts/cluster}, which manage a cluster on this machine. The script checks the syntax, builds,
 * and runs {@link io.quorumlog.client.cli.cluster.ClusterMain}.
 *
 * <p>The output, the exit codes and the files in {@code data/} are released interfaces. The nodes may have been started
 * by the previous release, and the daemon's jar may still be that release's.
 */
@NullMarked
package io.quorumlog.client.cli.cluster;

import org.jspecify.annotations.NullMarked;

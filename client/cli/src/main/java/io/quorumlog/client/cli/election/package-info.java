/** The command {@code election}, which runs a program under a lease, and lets operators list and repair elections. */
@NullMarked
package io.quorumlog.client.cli.election;

import org.jspecify.annotations.NullMarked;

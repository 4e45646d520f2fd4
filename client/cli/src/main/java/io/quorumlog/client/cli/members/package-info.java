/** Membership changes from start to finish, for the CLI and for {@code scripts/cluster}. */
@NullMarked
package io.quorumlog.client.cli.members;

import org.jspecify.annotations.NullMarked;

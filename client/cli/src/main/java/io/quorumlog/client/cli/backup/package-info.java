/** The command {@code backup}. */
@NullMarked
package io.quorumlog.client.cli.backup;

import org.jspecify.annotations.NullMarked;

/** The command {@code queue}, which treats a stream, a group and their settings as one thing. */
@NullMarked
package io.quorumlog.client.cli.queue;

import org.jspecify.annotations.NullMarked;

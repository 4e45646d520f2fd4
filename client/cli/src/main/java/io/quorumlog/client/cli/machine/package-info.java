/** The command {@code machine}, which treats the streams of a state machine as one thing. */
@NullMarked
package io.quorumlog.client.cli.machine;

import org.jspecify.annotations.NullMarked;

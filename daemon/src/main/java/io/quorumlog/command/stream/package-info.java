/** The Redis Streams commands, and the key commands that apply to streams. */
@NullMarked
package io.quorumlog.command.stream;

import org.jspecify.annotations.NullMarked;

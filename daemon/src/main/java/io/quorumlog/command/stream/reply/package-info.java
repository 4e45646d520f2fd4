/** Replies of stream commands, which may wait for a commit or read messages from the log as they are sent. */
@NullMarked
package io.quorumlog.command.stream.reply;

import org.jspecify.annotations.NullMarked;

/** The last stages of a request: waiting for a commit or a message, and writing a long reply as the client accepts it. */
@NullMarked
package io.quorumlog.command.reply;

import org.jspecify.annotations.NullMarked;

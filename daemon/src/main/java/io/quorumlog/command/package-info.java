/**
 * The handlers of the commands, by subject. Those in {@code stream} see only a {@link io.quorumlog.request.Call}, and the others
 * their connection. MULTI, EXEC and WATCH are in {@code io.quorumlog.transaction}.
 */
@NullMarked
package io.quorumlog.command;

import org.jspecify.annotations.NullMarked;

/**
 * The command table, which the request parser, the node and the CLI share.
 */
@NullMarked
package io.quorumlog.codec.command;

import org.jspecify.annotations.NullMarked;

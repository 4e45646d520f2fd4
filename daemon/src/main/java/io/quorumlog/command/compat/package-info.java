/**
 * Commands that Redis clients expect: connection setup, Sentinel discovery and pub/sub.
 */
@NullMarked
package io.quorumlog.command.compat;

import org.jspecify.annotations.NullMarked;

/**
 * Commands that append and read entries.
 */
@NullMarked
package io.quorumlog.command.log;

import org.jspecify.annotations.NullMarked;

/** MULTI and EXEC. */
@NullMarked
package io.quorumlog.command.transaction;

import org.jspecify.annotations.NullMarked;

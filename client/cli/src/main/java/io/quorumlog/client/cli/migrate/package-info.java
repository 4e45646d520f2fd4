/**
 * The commands {@code import} and {@code export}. Names are binary, and held as strings with one character per byte.
 *
 * <p>They write with {@code IFLAST} or in transactions, because one refused {@code XADD} in a pipeline would leave a gap
 * that can never be filled. A stream has no identity that would tell a re-created one from a trimmed one. {@code Gap}
 * therefore excuses a skipped stream's missing messages only if its counters allow that it has had them, and it shares
 * a message or its last ID with the source.
 */
@NullMarked
package io.quorumlog.client.cli.migrate;

import org.jspecify.annotations.NullMarked;

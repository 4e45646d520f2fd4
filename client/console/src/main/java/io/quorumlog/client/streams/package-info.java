/** Reads named streams, for the CLI and the web console. */
@NullMarked
package io.quorumlog.client.streams;

import org.jspecify.annotations.NullMarked;

/** Finds and changes the jobs of a queue, for the CLI and the web console. */
@NullMarked
package io.quorumlog.client.queue;

import org.jspecify.annotations.NullMarked;

/**
 * Tracked jobs: the setting JOBS, the XJOB commands, and the sweeper that makes room for them. {@link io.quorumlog.job.JobQueue}
 * derives every state, and {@code docs/internals/consumer-groups.md} says why the rules hold. The formats of the rows
 * are in {@code io.quorumlog.stream}, because moves and deletions of streams update them.
 */
@NullMarked
package io.quorumlog.job;

import org.jspecify.annotations.NullMarked;

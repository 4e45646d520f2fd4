/**
 * Consumer groups, their consumers and their pending messages, as rows of the replicated table. Start with {@code Groups}, and then
 * read {@code PendingState}.
 */
@NullMarked
package io.quorumlog.stream.group;

import org.jspecify.annotations.NullMarked;

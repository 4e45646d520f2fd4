/** Consumer groups, their consumers and their pending messages, as rows of the replicated table. */
@NullMarked
package io.quorumlog.stream.group;

import org.jspecify.annotations.NullMarked;

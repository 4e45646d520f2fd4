/** What makes a stream a work queue: redelivery, dead letters, order per key, schedules, and their background tasks. */
@NullMarked
package io.quorumlog.stream.queue;

import org.jspecify.annotations.NullMarked;

/**
 * What makes a stream a work queue: redelivery, dead letters, order per key, schedules, and their background tasks. Start with {@code
 * Delivery} and {@code DeliveryGate} for reads, and with {@code Scheduler} for delayed messages.
 */
@NullMarked
package io.quorumlog.stream.queue;

import org.jspecify.annotations.NullMarked;

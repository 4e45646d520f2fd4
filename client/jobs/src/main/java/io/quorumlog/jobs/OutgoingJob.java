package io.quorumlog.jobs;

import java.util.Map;

/**
 * A job on its way through {@link Middleware#send}.
 *
 * @param queue the name of its queue
 * @param fields a copy of the sender's fields, which middleware may change
 */
public record OutgoingJob(String queue, Map<String, Object> fields) {}

package io.quorumlog.jobs.internal.setup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Provides the groups that a worker reads: those of its queues, or those of their dead letters. */
public interface PolicySource {
    record NamedQueue(String name, @Nullable String group) {}

    String streamOf(String queue);

    /** Returns a policy for each queue. The group, if any, replaces those that the queues name. */
    List<QueueSetup.Policy> policies(List<NamedQueue> queues, @Nullable String group);
}

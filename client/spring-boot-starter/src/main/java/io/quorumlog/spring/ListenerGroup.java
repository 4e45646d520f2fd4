package io.quorumlog.spring;

import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.JobRouter;
import io.quorumlog.jobs.Worker;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.Assert;

/** The listeners that have the same queues, and so share a worker. */
final class ListenerGroup {
    private record Member(Method method, ListenerOptions options) {}

    final JobRouter router = new JobRouter();
    final List<String> queues;

    private final List<Member> members = new ArrayList<>();

    ListenerGroup(final List<String> queues) {
        this.queues = queues;
    }

    void add(final Method method, final ListenerOptions options, final JobHandler handler) {
        members.forEach(member -> checkAgreement(options, member.options(), member.method()));
        members.add(new Member(method, options));
        if (options.type().isEmpty()) {
            router.otherwise(handler);
        } else {
            router.on(options.type(), handler);
        }
    }

    private static void checkAgreement(
            final ListenerOptions own, final ListenerOptions other, final Method otherMethod) {
        final String conflict = otherMethod + " listens to " + other.queues();
        Assert.isTrue(
                !own.type().equals(other.type()),
                conflict + " too, and each job would reach only one of them; give them different types");
        Assert.isTrue(
                own.queues().equals(other.queues()),
                conflict + "; listeners that share a queue need the same queues in the same order");
        Assert.isTrue(
                own.concurrency().isEmpty()
                        || other.concurrency().isEmpty()
                        || own.concurrency().equals(other.concurrency()),
                conflict + " with another concurrency; they share a worker, so set it on only one of them");
        // A listener must not be interrupted by a limit that only another one names.
        Assert.isTrue(
                own.timeLimit().equals(other.timeLimit()),
                conflict + " with another timeLimit; they share a worker, so give them the same");
    }

    void configure(final Worker.Builder worker) {
        for (final Member member : members) {
            member.options().concurrency().ifPresent(worker::concurrency);
            member.options().timeLimit().ifPresent(worker::timeLimit);
            if (member.options().rotates()) {
                worker.rotate();
            }
        }
    }
}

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
    final JobRouter deadJobRouter = new JobRouter();
    final List<String> queues;

    private final List<Member> members = new ArrayList<>();
    private ListenerOrder order;
    private boolean handlesDeadJobs;

    ListenerGroup(final List<String> queues) {
        this.queues = queues;
        order = ListenerOrder.strict(queues);
    }

    void add(final Method method, final ListenerOptions options, final JobHandler handler) {
        members.forEach(member -> checkAgreement(options, member.options(), member.method()));
        order = order.with(options.order());
        members.add(new Member(method, options));
        route(router, options, handler);
    }

    void addForDeadJobs(final ListenerOptions options, final JobHandler handler) {
        Assert.isTrue(
                options.queues().containsAll(queues),
                "the queues " + queues + " share a worker, so it must name all of them");
        route(deadJobRouter, options, handler);
        handlesDeadJobs = true;
    }

    private static void route(final JobRouter target, final ListenerOptions options, final JobHandler handler) {
        if (options.type().isEmpty()) {
            target.otherwise(options.route(), handler);
        } else {
            target.on(options.type(), options.route(), handler);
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
        Assert.isTrue(
                own.order().agreesOnWeights(other.order()),
                conflict + " with other weights; they share a worker, so set them on only one of them");
    }

    /** Returns the most attempts that a listener asks for, or 0. */
    int attempts() {
        return members.stream().mapToInt(member -> member.options().attempts()).reduce(0, Math::max);
    }

    void configure(final Worker.Builder worker) {
        if (handlesDeadJobs) {
            worker.onDead(deadJobRouter);
        }
        members.forEach(member -> member.options().concurrency().ifPresent(worker::concurrency));
        order.configure(worker);
    }
}

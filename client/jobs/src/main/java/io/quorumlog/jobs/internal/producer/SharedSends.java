package io.quorumlog.jobs.internal.producer;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.ConnectionLimit;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Threads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets the sends that wait for a connection share a request. A caller's thread carries only its own job, so that an interrupt affects
 * no other. Thread-safe.
 */
final class SharedSends {
    /** A socket's buffer takes this at once, so that a slow link is not mistaken for a silent node. */
    private static final long REQUEST_BYTES = 64 * 1024;

    private static final class Waiter {
        final Send send;
        final String stream;
        final long bytes;
        final CompletableFuture<Reply> reply = new CompletableFuture<>();

        Waiter(final Send send) {
            this.send = send;
            stream = send.job.stream();
            bytes = send.job.bytes();
        }
    }

    private final Link link;
    private final QueueSetup setup;
    private final SendPipeline pipeline;

    private final Executor threads = Threads.onDemand("send");

    /** The streams take turns, and none of them has an empty set. */
    private final Map<String, Set<Waiter>> waitersByStream = new LinkedHashMap<>();

    private int freeConnections = ConnectionLimit.FOR_SENDS;

    SharedSends(final Link link, final QueueSetup setup, final ProducerNames names) {
        this.link = link;
        this.setup = setup;
        pipeline = new SendPipeline(link, setup, names);
    }

    /** Makes one attempt, and returns the job's reply, which may be an error. */
    Reply attempt(final Send send) {
        link.requireUsable();
        final Waiter waiter = new Waiter(send);
        if (!acquireOrEnqueue(waiter)) {
            return await(waiter);
        }
        try {
            return pipeline.attempt(List.of(send)).get(0);
        } finally {
            passOnConnection();
        }
    }

    private Reply await(final Waiter waiter) {
        final long waitNs =
                link.connectionWait(Link.since(waiter.send.calledNs)).toNanos();
        try {
            try {
                return waiter.reply.get(waitNs, TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (withdraw(waiter)) {
                    throw link.busy();
                }
                return waiter.reply.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (!withdraw(waiter)) {
                waiter.send.abandon();
            }
            throw Errors.causedBy(Errors.interrupted(), e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof JobsException failure) {
                throw failure;
            }
            waiter.send.abandon();
            throw Errors.of("the request has failed with " + e.getCause(), e);
        }
    }

    private void passOnConnection() {
        final List<Waiter> next = takeOrRelease();
        if (next.isEmpty()) {
            return;
        }
        try {
            threads.execute(() -> drain(next));
        } catch (OutOfMemoryError e) {
            // The process may start no further thread, so the callers try again in their own.
            release();
            next.forEach(waiter -> waiter.reply.completeExceptionally(link.busy()));
        }
    }

    private void drain(final List<Waiter> first) {
        for (List<Waiter> waiters = first; !waiters.isEmpty(); waiters = takeOrRelease()) {
            try {
                final List<Reply> replies = pipeline.attempt(
                        waiters.stream().map(waiter -> waiter.send).toList());
                for (int i = 0; i < waiters.size(); i++) {
                    waiters.get(i).reply.complete(replies.get(i));
                }
            } catch (RuntimeException | Error e) {
                waiters.forEach(waiter -> waiter.reply.completeExceptionally(e));
            }
        }
    }

    private synchronized boolean acquireOrEnqueue(final Waiter waiter) {
        if (freeConnections > 0) {
            freeConnections--;
            return true;
        }
        waitersByStream
                .computeIfAbsent(waiter.stream, _ -> new LinkedHashSet<>())
                .add(waiter);
        return false;
    }

    private synchronized void release() {
        freeConnections++;
    }

    /** Returns false if a request has taken the job. */
    private synchronized boolean withdraw(final Waiter waiter) {
        final Set<Waiter> waiters = waitersByStream.get(waiter.stream);
        if (waiters == null || !waiters.remove(waiter)) {
            return false;
        }
        if (waiters.isEmpty()) {
            waitersByStream.remove(waiter.stream);
        }
        return true;
    }

    /** Takes the sends of the next request. If there are none, it releases the connection. */
    private synchronized List<Waiter> takeOrRelease() {
        if (waitersByStream.isEmpty()) {
            release();
            return new ArrayList<>();
        }
        final Set<Waiter> waiters = waitersByStream.values().iterator().next();
        final String stream = waiters.iterator().next().stream;
        final long most = setup.knownIdmpMaxSize(stream);
        final List<Waiter> taken = new ArrayList<>();
        long bytes = 0;
        for (final Waiter waiter : waiters) {
            bytes += waiter.bytes;
            if (!taken.isEmpty() && (bytes > REQUEST_BYTES || taken.size() >= most)) {
                break;
            }
            taken.add(waiter);
        }
        taken.forEach(waiters::remove);
        waitersByStream.remove(stream);
        if (!waiters.isEmpty()) {
            waitersByStream.put(stream, waiters);
        }
        return taken;
    }
}

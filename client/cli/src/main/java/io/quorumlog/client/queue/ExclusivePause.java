package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.QueueActions;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps workers from taking a job between a check and a change, on a cluster that lacks IFSTATE. One action must not resume the group
 * while another relies on the pause, so they take turns. The lock is a consumer, which only one of them can create.
 */
final class ExclusivePause {
    private static final String LOCK = "quorumlog-job-action";
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final String REPAIR = "remove the consumer " + LOCK
            + " with xgroup delconsumer, and run queue resume if the group was left paused";

    private final QueueReader queue;
    private final StreamActions commands;
    private final QueueActions group;

    ExclusivePause(final QueueReader queue) {
        this.queue = queue;
        commands = new StreamActions(queue.client);
        group = new QueueActions(queue.client, queue.stream, queue.group);
    }

    void during(final Runnable change) {
        requireRight();
        // Ctrl-C and SIGTERM must not end the process while the group is paused.
        final CountDownLatch released = new CountDownLatch(1);
        final Thread onExit = new Thread(() -> awaitRelease(released));
        try {
            Runtime.getRuntime().addShutdownHook(onExit);
        } catch (IllegalStateException e) {
            throw new StreamException("the process is ending");
        }
        try {
            runPaused(change);
        } finally {
            released.countDown();
            removeHook(onExit);
        }
    }

    private static void awaitRelease(final CountDownLatch released) {
        try {
            if (!released.await(PATIENCE_NS, TimeUnit.NANOSECONDS)) {
                System.err.println("stopped in the middle of an action on jobs; " + REPAIR);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void removeHook(final Thread onExit) {
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException e) {
            // The process is ending already.
        }
    }

    private void runPaused(final Runnable change) {
        lock();
        boolean wasActive = false;
        try {
            wasActive = !isPaused();
            group.setPaused(true);
            change.run();
        } finally {
            release(wasActive);
        }
    }

    private void lock() {
        final long beganNs = System.nanoTime();
        while (number(commands.change("XGROUP", "CREATECONSUMER", queue.stream, queue.group, LOCK)) == 0) {
            if (System.nanoTime() - beganNs > PATIENCE_NS) {
                throw new StreamException("another action is changing this queue; if it was killed, " + REPAIR);
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** The reply to PAUSE would tell this too, but it can get lost. */
    private boolean isPaused() {
        final Reply counts = queue.client.command(words("XINFO", "WAITING", queue.stream, queue.group, "FULL"));
        return GroupCounts.of(counts).isPaused();
    }

    /** A user who can take the lock, but can't pause, must not leave it behind. */
    private void requireRight() {
        final boolean canPause = StreamReplies.level(queue.client.command("LEVEL")) >= Level.VERSION_0_6;
        if (!canPause || !mayManage()) {
            throw new StreamException("below feature level " + Level.VERSION_0_8
                    + ", this pauses the group, which needs level " + Level.VERSION_0_6 + " and the right manage");
        }
    }

    private boolean mayManage() {
        final List<Reply> rights = array(queue.client.command(words("CLIENT", "RIGHTS", queue.stream)), 0);
        return rights.stream()
                .anyMatch(right -> new String(StreamReplies.bytes(right), StandardCharsets.US_ASCII).equals("manage"));
    }

    private void release(final boolean resumes) {
        // At the prompt, Ctrl-C is an interrupt, which would fail these commands too.
        final boolean wasInterrupted = Thread.interrupted();
        try {
            if (resumes) {
                group.setPaused(false);
            }
            commands.change("XGROUP", "DELCONSUMER", queue.stream, queue.group, LOCK);
        } catch (StreamException | QuorumLogException e) {
            throw new StreamException(e.getMessage() + "; " + REPAIR);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

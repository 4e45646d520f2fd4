package io.quorumlog.client;

import io.quorumlog.client.internal.NodeConnection;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Looks for a connection on a thread of its own, for callers that can't wait, or wait in parts. */
final class Search {
    /** Callers start the next search at once, which would flood the log with a failure that lasts. */
    private static final long PAUSE_AFTER_FAILURE_NS = TimeUnit.SECONDS.toNanos(1);

    private Search() {}

    /** @return completed with the connection; {@link #giveUp} ends the search. */
    static CompletableFuture<NodeConnection> start(Callable<NodeConnection> work) {
        CompletableFuture<NodeConnection> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> search(work, result), "quorumlog-search");
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    /** Nobody wants the connection any more, found or not. */
    static void giveUp(CompletableFuture<NodeConnection> search) {
        if (!search.cancel(false)) {
            search.thenAccept(NodeConnection::close);
        }
    }

    private static void search(Callable<NodeConnection> work, CompletableFuture<NodeConnection> result) {
        try {
            NodeConnection found = work.call();
            if (!result.complete(found)) {
                found.close();
            }
        } catch (IOException | QuorumLogException e) {
            result.completeExceptionally(e);
        } catch (Exception | Error e) {
            Failures.log("connecting to the cluster failed unexpectedly, and will be retried", e);
            LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NS);
            result.completeExceptionally(e);
        }
    }
}

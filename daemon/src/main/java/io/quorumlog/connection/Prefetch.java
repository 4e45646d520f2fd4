package io.quorumlog.connection;

import io.quorumlog.codec.server.Request;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;

/** Runs the code of a command that reads the log, so that only its own request waits for the disk. */
public final class Prefetch {
    private Prefetch() {}

    /** Returns {@link Outcome#TAKEN} if the handler can apply the request now. */
    public static Outcome run(final Handler handler, final Request request, final CommandContext context) {
        final DiskReads reads = context.node().reads();
        context.diskWait().cancel();
        assert context.streams().endSelection();
        final boolean wasDeferring = reads.beginStep();
        try {
            return handler.prefetch(request, context.call()) ? Outcome.TAKEN : Outcome.YIELD;
        } catch (ReadPending e) {
            context.diskWait().onPending();
            return Outcome.AFTER_DISK_READ;
        } finally {
            reads.defer(wasDeferring);
        }
    }

    /** Polls a blocking command with deferred reads. A poll that has changed something must catch {@link ReadPending} itself. */
    public static Result poll(final Result.Blocking command, final Result result, final CommandContext context) {
        assert context.streams().endSelection();
        if (!context.diskWait().run(() -> command.poll(result))) {
            return result.outcome(Outcome.AFTER_DISK_READ);
        }
        if (result.outcome() == Outcome.AFTER_DISK_READ) {
            context.diskWait().onPending();
        }
        return result;
    }
}

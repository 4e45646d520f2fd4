package io.quorumlog.command.stream;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.status.LevelMessages;
import io.quorumlog.stream.Streams;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The checks that stream commands share. Each returns null if the command may continue. */
final class StreamChecks {
    /** How often a request checks whether the table has been loaded. */
    static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Long enough for retention to find the oldest live message and to delete files. */
    private static final long DISK_WAIT_NS = TimeUnit.SECONDS.toNanos(3);

    private static final String DISK_FULL =
            "OOM a member's disk is nearly full; free some space, or remove old messages"
                    + " with XTRIM or DEL and set retain-bytes";

    private StreamChecks() {}

    /** Checks that this node can decide a change now, and queue its reply. */
    static @Nullable Outcome write(final Request request, final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (!log.isLeader()) {
            return context.redirectAfterElection();
        }
        if (log.level() < Level.STREAMS) {
            return log.knowsWhatIsCommitted() ? levelTooLow(request, context) : Outcome.AFTER_FIRST_COMMIT;
        }
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        return log.streams().isReady() ? null : context.retryIn(POLL_NS);
    }

    /** Like {@link #write}, for a command whose work depends on the rows that it finds. */
    static @Nullable Outcome search(final Request request, final CommandContext context) {
        final Outcome refusal = write(request, context);
        return refusal != null ? refusal : workBudget(context);
    }

    /** Like {@link #write}, and waits a while for disk space. */
    static @Nullable Outcome add(final Request request, final CommandContext context) {
        final Outcome refusal = write(request, context);
        return refusal == null && awaitsDisk(context) ? context.retryIn(POLL_NS) : refusal;
    }

    /** Keeps the last of the disk space for the commands that remove messages. */
    static @Nullable Outcome diskSpace(final CommandContext context) {
        return context.log().diskFullForNs() < 0 ? null : context.fail(DISK_FULL);
    }

    /** Whether a disk is full, but not for long enough to refuse messages. */
    static boolean awaitsDisk(final CommandContext context) {
        final long fullNs = context.log().diskFullForNs();
        return fullNs >= 0 && fullNs < DISK_WAIT_NS;
    }

    /** Checks that this node's table has all changes that were committed before the request. */
    static @Nullable Outcome read(final Request request, final CommandContext context) {
        if (!context.isFresh()) {
            return context.awaitFresh();
        }
        if (context.log().level() < Level.STREAMS) {
            return levelTooLow(request, context);
        }
        return context.log().streams().isReady() ? workBudget(context) : context.retryIn(POLL_NS);
    }

    /** A transaction has waited for its turn as a whole. */
    private static @Nullable Outcome workBudget(final CommandContext context) {
        return context.isDraft() || context.log().streams().work().mayStart() ? null : context.retryIn(1);
    }

    private static Outcome levelTooLow(final Request request, final CommandContext context) {
        return context.fail(
                LevelMessages.tooLow(context.log().status(), request.command().name(), Level.STREAMS));
    }

    /** Selects the stream that an argument names, and returns whether it exists. */
    static boolean select(final Request request, final int argument, final Streams streams) {
        return streams.select(request.buffer(), request.argumentOffset(argument), request.argumentLength(argument));
    }
}

package io.quorumlog.command.writer;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.status.LevelMessages;
import io.quorumlog.writer.RunSearch;
import io.quorumlog.writer.WriterInfo;
import io.quorumlog.writer.WriterRegistry;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The checks that writers' commands share. Each returns null if the command may continue. */
final class WriterChecks {
    /** How often a request checks whether the table has been loaded, or memory has become free. */
    static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private WriterChecks() {}

    static boolean isId(final long writer) {
        return writer >= 1 && writer < WriterRegistry.ID_LIMIT;
    }

    /** The error for an invalid writer ID in argument 1 or sequence number in argument 2. */
    static @Nullable String syntax(final Request request, final long writer, final long seq) {
        if (!isId(writer)) {
            return Errors.notInRange("writer", request, 1, 1, WriterRegistry.ID_LIMIT - 1);
        }
        return seq < 1 ? Errors.notInRange("seq", request, 2, 1, Long.MAX_VALUE) : null;
    }

    /** Checks that this node leads a cluster with the required feature level. */
    static @Nullable Outcome leader(final String command, final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (!log.isLeader()) {
            return context.redirect();
        }
        if (log.level() >= Level.WRITERS) {
            return null;
        }
        return log.knowsWhatIsCommitted()
                ? context.fail(LevelMessages.tooLow(log.status(), command, Level.WRITERS))
                : Outcome.AFTER_FIRST_COMMIT;
    }

    /** Like {@link #leader}, and waits for the table. */
    static @Nullable Outcome table(final String command, final CommandContext context) {
        final Outcome refusal = leader(command, context);
        return refusal != null || context.log().writers().isReady() ? refusal : context.retryIn(POLL_NS);
    }

    /** All checks before a writer's append. If they pass, the writer is selected. */
    static @Nullable Outcome append(
            final String command, final long writer, final long seq, final CommandContext context) {
        final ReplicatedLog log = context.log();
        final Outcome refusal = table(command, context);
        if (refusal != null) {
            return refusal == Outcome.TAKEN && !log.isLeader() ? refused(writer, seq, context) : refusal;
        }
        if (context.writerOrder().mustWait(log.term(), context.pending())) {
            return Outcome.AFTER_EARLIER_REPLIES;
        }
        if (!log.writers().select(writer)) {
            return DeferredReply.error(expired(writer, context), writer, seq, context);
        }
        final long earlier =
                context.writerOrder().mustFollow(writer, seq, log.writers().lastSeq());
        if (earlier == 0) {
            return null;
        }
        final Outcome outcome =
                context.fail("NOLEADER the leader has changed, and an earlier request of this writer was"
                        + " not accepted; repeat all unanswered requests in order, from number " + earlier);
        return outcome == Outcome.TAKEN ? refused(writer, seq, context) : outcome;
    }

    /** Notes that the client has been told to repeat a number. */
    static Outcome refused(final long writer, final long seq, final CommandContext context) {
        if (writer != 0) {
            context.writerOrder().onRefused(writer, seq);
            if (context.writerOrder().isOverflowed()) {
                context.quit();
            }
        }
        return Outcome.TAKEN;
    }

    /** Searches for a used number of the selected writer. Returns its index, or a constant of {@link RunSearch}. */
    static long find(final long seq, final CommandContext context) {
        return find(0, seq, context);
    }

    /** {@code which} is 0 or 1: a connection can have two searches in progress, for both ends of a batch. */
    static long find(final int which, final long seq, final CommandContext context) {
        final ReplicatedLog log = context.log();
        final RunSearch search =
                context.state(RunSearch[].class, unused -> new RunSearch[] {new RunSearch(), new RunSearch()})[which];
        return log.writers().find(search, seq, log.term(), log.nowNs());
    }

    /** Handles a repeat for which {@link #find} has returned no index. */
    static Outcome notFound(final long result, final long writer, final long seq, final CommandContext context) {
        if (result == RunSearch.UNFINISHED) {
            return context.retryIn(1);
        }
        final String error = result == RunSearch.TRIMMED
                ? trimmed(seq, context)
                : "SKIPPED " + seq + " is not in the log and never will be, because the writer's last number is "
                        + context.log().writers().lastSeq() + "; append it under a higher number";
        return DeferredReply.error(error, writer, seq, context);
    }

    static String trimmed(final long seq, final CommandContext context) {
        return "TRIMMED " + context.log().firstIndex() + " number " + seq
                + " was appended or skipped, but the entries that say which have been deleted";
    }

    static String expired(final long writer, final CommandContext context) {
        final WriterInfo holder = context.log().writers().registry().holderOf(writer);
        return holder != null
                ? "EXPIRED writer " + writer + " was replaced: another client has registered the name " + holder.name()
                : "EXPIRED writer " + writer + " is unknown: it was ended, or evicted as the least recently used";
    }
}

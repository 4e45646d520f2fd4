package io.quorumlog.connection;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.writer.RunSearch;
import io.quorumlog.writer.WriterInfo;
import io.quorumlog.writer.WriterRegistry;
import io.quorumlog.writer.Writers;

/** The checks that writers' commands share. */
public final class WriterChecks {
    private WriterChecks() {}

    public static long id(final ArgumentCursor arguments) {
        return arguments.number("writer", 1, WriterRegistry.ID_LIMIT - 1);
    }

    public static long seq(final ArgumentCursor arguments) {
        return arguments.number("seq", 1, Long.MAX_VALUE);
    }

    /**
     * Selects the writer of an append, and notes it in the result. Returns false if the append can't run, in which case
     * the result has the error or the outcome.
     */
    public static boolean select(final long writer, final long seq, final CommandContext context, final Result result) {
        final Writers writers = context.writers();
        result.forWriter(writer, seq);
        if (context.writerOrder().mustWait(context.consensus().term(), context.pending())) {
            result.outcome(Outcome.AFTER_EARLIER_REPLIES);
            return false;
        }
        if (!writers.select(writer)) {
            result.error(expired(writer, context));
            return false;
        }
        final long earlier = context.writerOrder().mustFollow(writer, seq, writers.lastSeq());
        if (earlier == 0) {
            return true;
        }
        // A client repeats a request after NOLEADER, which is futile while the disks are full.
        final String noRoom = context.consensus().diskError(DiskUse.DELIVERIES, 0);
        result.error(noRoom != null ? noRoom : WriterOrder.repeatFrom(earlier)).atOnce();
        return false;
    }

    /**
     * Searches the log for a sequence number that the selected writer has used. Returns its index, or a constant of
     * {@link RunSearch}.
     *
     * @param which 0 or 1: a connection can have two searches in progress, for both ends of a transaction
     */
    public static long find(final int which, final long seq, final CommandContext context) {
        final RunSearch search =
                context.state(RunSearch[].class, _ -> new RunSearch[] {new RunSearch(), new RunSearch()})[which];
        return context.writers()
                .find(search, context.diskWait(), seq, context.consensus().nowNs());
    }

    /** Handles a repeat for which {@link #find} has returned no index. */
    public static Result notFound(final long found, final long seq, final CommandContext context, final Result result) {
        if (found == RunSearch.UNFINISHED) {

            return result.outcome(Outcome.AFTER_DISK_READ);
        }
        final String error = found == RunSearch.TRIMMED
                ? trimmed(seq, context)
                : "SKIPPED " + seq + " is not in the log and never will be, because the writer's last number is "
                        + context.writers().lastSeq() + "; append it under a higher number";
        return result.error(error);
    }

    public static String trimmed(final long seq, final CommandContext context) {
        return "TRIMMED " + context.log().firstIndex() + " number " + seq
                + " was appended or skipped, but the entries that say which have been deleted";
    }

    public static String expired(final long writer, final CommandContext context) {
        final WriterInfo holder = context.writers().registry().holderOf(writer);
        return holder != null
                ? "EXPIRED writer " + writer + " was replaced: another client has registered the name " + holder.name()
                : "EXPIRED writer " + writer + " is unknown: it was ended, or evicted as the least recently used";
    }
}

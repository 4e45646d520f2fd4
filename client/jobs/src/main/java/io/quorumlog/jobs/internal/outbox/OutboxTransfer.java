package io.quorumlog.jobs.internal.outbox;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.outbox.OutboxReceipts.Retention;
import io.quorumlog.jobs.internal.outbox.OutboxTables.Batch;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.NewJob;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns rows into jobs, exactly once. A batch is accepted only if its position is still the newest receipt, so all of its rows are
 * new. Only rows with a receipt are deleted, so none is lost. After any exception, it is safe to start again. Not thread-safe.
 */
public final class OutboxTransfer {
    private static final int MAX_ROWS = 500;

    /** While a disk is full, the receipts' size limit is divided by this. */
    private static final int FULL_DISK_DIVISOR = 16;

    /** The refusals that concern one row, and not its stream. */
    private static final Pattern BAD_ROW = Pattern.compile("(EXECABORT (Transaction discarded because of: )?)?"
            + "(TOOBIG |ERR this key belongs to a |ERR this '(xadd|xjobadd)' request of "
            + "|ERR shared: |ERR the field '.*' is reserved |ERR the time of AT "
            + "|the (payloads|log entries) of a transaction are limited )");

    private enum Result {
        SENT,
        REFUSED,
        CONFLICT
    }

    private final QueueSetup setup;
    private final OutboxCommands commands;
    private final OutboxReceipts receipts;
    private final OutboxTables tables;
    private final OutboxHolds holds;
    private final Retention retention;

    private int maxRows = MAX_ROWS;
    private @Nullable OutboxPosition lastPosition;
    private boolean isStandby;

    public OutboxTransfer(
            final Link link,
            final QueueSetup setup,
            final OutboxCommands commands,
            final OutboxTables tables,
            final OutboxHolds holds,
            final Retention retention) {
        this.setup = setup;
        this.commands = commands;
        receipts = new OutboxReceipts(link);
        this.tables = tables;
        this.holds = holds;
        this.retention = retention;
    }

    /** Returns whether another relay has written the newest receipt. */
    public boolean isStandby() {
        return isStandby;
    }

    /** Tries one held stream and one batch. Returns whether more work may be waiting. */
    public boolean step() {
        holds.due().ifPresent(this::retry);
        final Batch batch = tables.readSendable(holds, maxRows);
        isStandby |= lastPosition != null && !lastPosition.equals(batch.position());
        lastPosition = batch.position();
        if (batch.rows().isEmpty()) {
            return false;
        }
        return send(batch) != Result.CONFLICT;
    }

    private void retry(final String stream) {
        final Batch first = tables.readFirstOf(stream);
        if (first.rows().isEmpty() || send(first) == Result.SENT) {
            holds.release(stream);
        }
    }

    private Result send(final Batch candidates) {
        final Batch batch = new Batch(candidates.position(), withUsableStreams(candidates.rows()));
        if (batch.rows().isEmpty()) {
            return Result.REFUSED;
        }
        final OutboxPosition receipt;
        try {
            receipt = receipts.send(batch, commands.of(batch), retention);
        } catch (JobsException e) {
            if (Errors.hasCode(e, "CONFLICT")) {
                isStandby = true;
                catchUp();
                return Result.CONFLICT;
            }
            onRefused(batch, e);
            return Result.REFUSED;
        }
        lastPosition = receipt;
        isStandby = false;
        maxRows = Math.min(MAX_ROWS, maxRows * 2);
        tables.complete(batch.position(), receipt, batch.uids());
        return Result.SENT;
    }

    /** The cluster would accept a job for the wrong kind of stream, and never run it. */
    private List<OutboxRow> withUsableStreams(final List<OutboxRow> rows) {
        final List<OutboxRow> usable = new ArrayList<>();
        final Set<String> refused = new HashSet<>();
        for (final OutboxRow row : rows) {
            if (isAfterRefusal(row.job(), refused)) {
                continue;
            }
            try {
                final String queue = row.job().queue();
                if (!isForQueue(row.job())) {
                    fail(row, "'" + queue + "' holds receipts or scheduled jobs, and is not a queue");
                } else if (commands.needsMissingRightToRead(row)) {
                    fail(row, "its key looks like a job's ID; to cancel it, give the relay the right read=" + queue);
                } else {
                    usable.add(row);
                }
            } catch (JobsException e) {
                refused.add(row.job().stream());
                hold(row, reasonOfRefusal(e));
            }
        }
        return usable;
    }

    /** The rows of one key may be for both streams of a queue. The next read tells which of them may pass. */
    private static boolean isAfterRefusal(final NewJob job, final Set<String> refused) {
        if (job.key() == null) {
            return refused.contains(job.stream());
        }
        return refused.contains(job.queue()) || refused.contains(NewJob.scheduledStream(job.queue()));
    }

    private boolean isForQueue(final NewJob job) {
        if (OutboxReceipts.STREAM_NAME.matcher(job.queue()).matches()) {
            return false;
        }
        if (setup.checked(job.queue(), false).isSchedule()) {
            return false;
        }
        if (job.isSentToSchedule()) {
            setup.checked(job.queue(), true);
        }
        return true;
    }

    /** The error does not name the row, so the batch is halved until one remains. */
    private void onRefused(final Batch batch, final JobsException error) {
        final String reason = reasonOfRefusal(error);
        if (batch.rows().size() > 1) {
            maxRows = batch.rows().size() / 2;
            return;
        }
        final OutboxRow row = batch.rows().get(0);
        if (BAD_ROW.matcher(reason).lookingAt()) {
            fail(row, reason);
            return;
        }
        hold(row, String.valueOf(Remedies.explain(error, row.job()).getMessage()));
        if (error.kind() == JobsException.Kind.FULL && reason.contains("disk is nearly full")) {
            receipts.trim(batch.position(), new Retention(retention.age(), retention.bytes() / FULL_DISK_DIVISOR));
        }
    }

    /** Throws the error if it concerns all streams, as an outage does. */
    private static String reasonOfRefusal(final JobsException error) {
        final boolean isRefusal = switch (error.kind()) {
            case FULL, FORBIDDEN, MISSING, OTHER -> error.getCause() == null;
            // A suspended schedule answers so for as long as the operator wishes.
            case UNAVAILABLE -> Errors.hasCode(error, "TRYAGAIN");
            case UNAUTHENTICATED, CLOSED -> false;
        };
        if (!isRefusal) {
            throw error;
        }
        return String.valueOf(error.getMessage());
    }

    private void hold(final OutboxRow row, final String reason) {
        if (!holds.add(row, reason)) {
            fail(row, "too many streams are held: " + reason);
        }
    }

    private void fail(final OutboxRow row, final String reason) {
        tables.fail(row, reason);
        Log.warn("the outbox skips its row " + row.id() + " until you run outbox retry: " + reason);
    }

    /** Checks that the database and the cluster agree, and trims the receipts. */
    public void maintain() {
        receipts.trim(catchUp(), retention);
    }

    /** Deletes the rows of the receipts after the position. Those remain after a crash, and come back with a restore. */
    private OutboxPosition catchUp() {
        OutboxPosition position = tables.position();
        while (!receipts.lastId(position.stream()).equals(position.id())) {
            final OutboxReceipts.Page page = receipts.pageAfter(position);
            if (page.isChained() && !page.end().equals(position)) {
                tables.complete(position, page.end(), page.uids());
            }
            final OutboxPosition current = tables.position();
            if (current.equals(position)) {
                throw Errors.of("the receipts in '" + position.stream() + "' do not continue at "
                        + position.id() + ", so it is unknown which jobs were sent. The cluster was restored or is"
                        + " another one, or receipts were deleted. Check both addresses, and then run: outbox resume");
            }
            position = current;
            // Following a busy relay to the very end would only compete with it.
            if (!page.isFull()) {
                break;
            }
        }
        return position;
    }
}

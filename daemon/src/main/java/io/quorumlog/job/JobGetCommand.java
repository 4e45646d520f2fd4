package io.quorumlog.job;

import io.quorumlog.codec.command.Command;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** XJOBGET. With cold or large messages it takes several steps, so each record shows its own moment during the request. */
final class JobGetCommand extends JobReadCommand {
    private static final class Lookup {
        final JobReference reference;

        @Nullable
        ReplyPlan reply;

        Lookup(final JobReference reference) {
            this.reference = reference;
        }
    }

    private final List<Lookup> lookups = new ArrayList<>();
    private boolean isFull;

    // The log's last entry at the previous step.
    private long seenIndex;
    private long seenTerm;

    JobGetCommand(final Call call) {
        super(call);
    }

    @Override
    public Command command() {
        return Command.XJOBGET;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        isFull = arguments.at(2).accept(Keyword.FULL, 1);
        arguments.require(
                arguments.remaining() <= MAX_RECORDS, "ERR XJOBGET takes at most " + MAX_RECORDS + " references");
        while (arguments.hasNext()) {
            final JobReference reference = JobReference.parse(arguments);
            if (reference != null) {
                lookups.add(new Lookup(reference));
            }
        }
    }

    @Override
    public int bytes() {
        int bytes = 0;
        for (final Lookup lookup : lookups) {
            bytes += ReplyPlan.PART_BYTES + (lookup.reply == null ? 0 : lookup.reply.bytes());
        }
        return bytes;
    }

    @Override
    Result read(final JobQueue queue, final Result result) {
        if (call.termAt(seenIndex) != seenTerm) {
            forgetReplies();
        }
        seenIndex = call.lastIndex();
        seenTerm = call.termAt(seenIndex);
        queue.streams.reader().expectRandomSearches();
        final Outcome outcome = lookUp(queue);
        if (outcome != Outcome.TAKEN) {
            return result.outcome(outcome);
        }
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(lookups.size());
        lookups.forEach(lookup -> plan.addAll(Objects.requireNonNull(lookup.reply)));
        forgetReplies();
        return result.plan(plan);
    }

    private void forgetReplies() {
        lookups.forEach(lookup -> lookup.reply = null);
    }

    /** It continues after a job that needs the disk, so that the reads run in parallel. */
    private Outcome lookUp(final JobQueue queue) {
        int waiting = 0;
        for (final Lookup lookup : lookups) {
            if (lookup.reply != null) {
                continue;
            }
            if (queue.bytesRead() >= MAX_READ_BYTES || waiting == DiskReads.LOOK_AHEAD) {
                return waiting > 0 ? Outcome.AFTER_DISK_READ : Outcome.YIELD;
            }
            queue.streams.work().addSteps(STEPS_PER_JOB);
            try {
                lookup.reply = JobRecord.of(lookup.reference.find(queue), isFull, queue, call);
            } catch (ReadPending e) {
                waiting++;
            }
        }
        return waiting > 0 ? Outcome.AFTER_DISK_READ : Outcome.TAKEN;
    }
}

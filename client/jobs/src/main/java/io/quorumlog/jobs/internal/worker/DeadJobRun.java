package io.quorumlog.jobs.internal.worker;

import static java.lang.System.Logger.Level.ERROR;

import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.RunState;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Calls onDead for one dead letter, or skips it. */
final class DeadJobRun extends JobRun {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final boolean isOwn;
    private volatile int call;

    DeadJobRun(
            final HeldJob held,
            final Receiver receiver,
            final ClientParts client,
            final DeadLetter letter,
            final DeadLetterGroups groups) {
        super(held, receiver, client, /* listener= */ null, newJob(held, receiver, client, letter));
        isOwn = groups.streamOf(letter.death().queue()).equals(held.id.queue())
                && letter.group().equals(groups.jobGroup);
    }

    private static Job newJob(
            final HeldJob held, final Receiver receiver, final ClientParts client, final DeadLetter letter) {
        final Death death = letter.death();
        final boolean isPlain = held.jobId.equals(held.id.id());
        final String id = isPlain ? death.id() : held.jobId;
        return new RunState(death.queue(), id, letter.fields(), () -> receiver.attempt(held), client.middleware())
                .asDead(death)
                .job;
    }

    @Override
    void dispatch(final Dispatcher dispatcher) throws Exception {
        if (!isOwn || !dispatcher.hasHandlerFor(job)) {
            return;
        }
        try {
            call = job.attempt();
        } catch (JobsException e) {
            throw JobFailure.postpone(PAUSE);
        }
        if (call > DeadLetterGroups.MAX_CALLS) {
            throw JobFailure.reject(DeadLetterGroups.MAX_CALLS + " calls have failed or crashed");
        }
        if (call == 0 || RunState.of(job).stopRequest.reason() != null) {
            throw JobFailure.postpone(PAUSE);
        }
        super.dispatch(dispatcher);
    }

    /** It acknowledges a letter that it gives up, because in this group, a rejected one would stay pending forever. */
    @Override
    Report reportOfFailure(final Report usual, final Throwable cause) {
        // While the handler hangs, the letter can be delivered again.
        final int number = (int) Math.max(call, held.attempt);
        final Report report = usual.at(number, ThreadLocalRandom.current().nextDouble());
        if (!report.isFinal(number, DeadLetterGroups.MAX_CALLS)) {
            return report;
        }
        final String letter = "the letter " + held.id.id() + " stays in '" + held.id.queue() + "'";
        Log.failure(ERROR, "onDead has given up " + job + ", and " + letter, cause);
        return Report.COMPLETE;
    }
}

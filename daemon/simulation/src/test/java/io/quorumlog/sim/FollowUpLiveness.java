package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.QueuesKeepTheirPromises;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds a job while a healed cluster's disks are filled. Its follow-up of the same size must still fit when producers have just stopped. */
final class FollowUpLiveness {
    private static final String STREAM = QueuesKeepTheirPromises.PREFIX + "steps";
    private static final String PADDING = "v".repeat(1200);
    private static final Pattern DISK = Pattern.compile("member (\\d+) has (\\d+) bytes free, and needs (\\d+)");
    private static final long POLL_NS = 8_000_000;

    /** Less than half of the room that follow-ups have beyond that of producers. */
    private static final long SURE_BYTES = DiskPlan.MIN_DISK_BYTES / 64;

    /** Longer than a leader lets a write wait for the cleaner. */
    private static final long PATIENCE_NS = 40_000_000_000L;

    private final Simulation simulation;
    private final SimCaller caller;

    FollowUpLiveness(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        caller = new SimCaller(simulation, id, random);
    }

    void check(final SimProducer producer) {
        // The faults often leave the cluster without a leader, or without room for the job.
        producer.makeRoom();
        if (takeJob()) {
            finishJob(producer.fill());
        } else {
            simulation.reached(Outcome.NO_JOB_FOR_A_FOLLOW_UP);
        }
        ask("DEL " + STREAM); // The producer expects its own deletion to leave almost no live messages.
    }

    private boolean takeJob() {
        final Reply delivery = ask(
                "XGROUP CREATE " + STREAM + " f 0 MKSTREAM",
                "XADD " + STREAM + " 1 999 a" + PADDING,
                "XREADGROUP GROUP f c STREAMS " + STREAM + " >");
        return delivery instanceof Reply.Array;
    }

    private void finishJob(final String producersError) {
        final Reply reply =
                ask("MULTI", "XACK " + STREAM + " f IFOWNER c 1", "XADD " + STREAM + " 2 999 b" + PADDING, "EXEC");
        if (reply instanceof Reply.Array) {
            simulation.reached(Outcome.JOB_FINISHED_ON_A_FULL_DISK);
        } else if (reply instanceof Reply.Failure failure && hadRoom(failure.text(), producersError)) {
            throw new BrokenInvariant("JobsFinishOnFullDisks", "a small follow-up is told " + failure.text());
        }
    }

    private static boolean hadRoom(final String error, final String producersError) {
        final Matcher own = DISK.matcher(error);
        final Matcher producers = DISK.matcher(producersError);
        if (!own.find() || !producers.find() || !own.group(1).equals(producers.group(1))) {
            return false;
        }
        return Long.parseLong(own.group(2)) > Long.parseLong(producers.group(3)) - SURE_BYTES;
    }

    /** Returns the last reply, or null if there is no leader or the connection ends. */
    private Reply ask(final String... requests) {
        final SimNode leader = simulation.leader();
        if (leader == null || !caller.connectTo(leader.id())) {
            return null;
        }
        final List<Reply> replies = new ArrayList<>();
        for (final String request : requests) {
            caller.send(request, RequestWording.words(request, null), replies::add);
        }
        for (long waitedNs = 0; !caller.isIdle() && waitedNs < PATIENCE_NS; waitedNs += POLL_NS) {
            simulation.pass(POLL_NS);
        }
        caller.hangUp();
        return replies.size() == requests.length ? replies.get(requests.length - 1) : null;
    }
}

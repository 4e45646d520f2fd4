package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** Sends the requests of a producer, a worker and an operator of tracked jobs, in pipelines and in transactions. */
final class SimTrackedClient {
    private static final int PIPELINE = 6;
    private static final int REQUESTS_PER_STEP = 3;

    /** Other clients delete the queue's streams at any time. */
    private static final String MISSING_PART =
            ".*(NOGROUP|XCANCEL needs a stream|the schedule must lead|JOBS needs a group).*";

    private final Simulation simulation;
    private final TrackedQueue queue;
    private final SimRandom random;
    private final SimCaller caller;
    private final TrackedSubmissions submissions;
    private final TrackedWork work;
    private final TrackedControl control;
    private boolean mustDeclare = true;

    SimTrackedClient(final Simulation simulation, final TrackedQueue queue, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.queue = queue;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        submissions = new TrackedSubmissions(simulation, queue, "c" + id, random);
        work = new TrackedWork(simulation, "c" + id, random);
        control = new TrackedControl(simulation, queue, random);
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection() && !connect()) {
            return;
        }
        if (caller.inFlight() < PIPELINE) {
            sendAny();
            if (random.percent(4)) { // The replies may be lost.
                simulation
                        .queue()
                        .after(random.between(0, simulation.plan().ways.longestRoundTripNs()), caller::hangUp);
            }
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private boolean connect() {
        return simulation.has(Feature.FORWARDING) ? caller.connectTo(caller.anyMember()) : caller.connectToLeader();
    }

    private void sendAny() {
        if (mustDeclare) {
            mustDeclare = false;
            queue.declaration().forEach(command -> send(new JobRequest(command)));
        } else if (random.percent(15)) {
            sendTransaction();
        } else if (work.hasJob() && random.percent(5)) {
            sendPurge();
        } else {
            for (int i = 0; i < REQUESTS_PER_STEP; i++) {
                send(anyRequest());
            }
        }
    }

    private JobRequest anyRequest() {
        if (random.percent(60)) {
            return random.percent(50) ? submissions.next() : work.next();
        }
        return switch (random.below(16)) {
            case 0 -> control.cancel();
            case 1 -> random.percent(50) ? control.delete() : control.newestPage();
            case 2, 3 -> control.retry();
            case 4, 5 -> control.removeMessages();
            case 6 -> control.copy();
            case 7, 8, 9 -> control.nextPage();
            default -> mayTrack() && random.percent(40) ? control.track() : control.lookUp();
        };
    }

    /** A lack of room evicts jobs and their rows, which would hide what XJOBTRACK has done. */
    private boolean mayTrack() {
        return !simulation.writerPlan().hasSmallTable()
                && !simulation.plan().disks.isFinite();
    }

    /** Each change in it adds a message, so that the log shows their order. */
    private void sendTransaction() {
        final List<JobRequest> requests = new ArrayList<>();
        for (int i = 0; i < REQUESTS_PER_STEP; i++) {
            requests.add(
                    switch (random.below(8)) {
                        case 0 -> control.cancel();
                        case 1 -> control.retry();
                        case 2 -> control.lookUp();
                        case 3, 4 -> work.hasJob() ? work.succeed() : submissions.next();
                        default -> submissions.next();
                    });
        }
        send(new JobRequest("MULTI"));
        requests.forEach(this::send);
        send(new JobRequest("EXEC", reply -> {
            simulation.reached(Outcome.TRACKED_TRANSACTION);
            for (int at = 0; at < requests.size(); at++) {
                onReply(requests.get(at), SimWorker.values(reply).get(at));
            }
        }));
    }

    /** It is a transaction, so that the group never stays paused. */
    private void sendPurge() {
        final JobRequest acknowledgment = work.acknowledge();
        send(new JobRequest("MULTI"));
        send(new JobRequest("XGROUP PAUSE " + TrackedQueue.WITH_GROUP));
        send(acknowledgment);
        send(new JobRequest("XGROUP RESUME " + TrackedQueue.WITH_GROUP));
        send(new JobRequest(
                "EXEC", reply -> onReply(acknowledgment, SimWorker.values(reply).get(1))));
    }

    private void send(final JobRequest request) {
        caller.send(request.text(), RequestWording.words(request.text(), null), reply -> onReply(request, reply));
    }

    private void onReply(final JobRequest request, final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            request.onFailure().accept(failure);
            if (failure.text().matches(MISSING_PART)) {
                mustDeclare = true;
            } else if (!isExpected(request, failure) && !caller.redirect(failure)) {
                throw new AssertionError(request.text() + " is told " + failure.text());
            }
        } else if (!reply.equals(new Reply.Simple("QUEUED"))) {
            request.onAnswer().accept(reply);
        }
    }

    private boolean isExpected(final JobRequest request, final Reply.Failure failure) {
        if (failure.text().contains("table-bytes")) {
            return simulation.writerPlan().hasSmallTable() && !request.text().startsWith("XJOBDONE");
        }
        if (failure.text().contains("is a running tracked job")) {
            return request.text().startsWith("XACK") || request.text().equals("EXEC");
        }
        if (failure.text().contains("holds the outcomes")) {
            return request.text().startsWith("XADD") && !request.text().contains("IFLAST");
        }
        return SimGroupClient.isExpected(failure)
                || failure.text().matches("CONFLICT.*|.*ERR this key belongs to.*|EXECABORT.*previous errors.*");
    }
}

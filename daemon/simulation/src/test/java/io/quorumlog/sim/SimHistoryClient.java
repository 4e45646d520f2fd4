package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.HistoriesKeepTheirNewest.GROUP;
import static io.quorumlog.sim.invariant.HistoriesKeepTheirNewest.KEPT;
import static io.quorumlog.sim.invariant.HistoriesKeepTheirNewest.STREAM;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.HistoriesKeepTheirNewest;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.List;

/** Fills a stream with KEEPLAST, while a group comes and goes, like the one that handles a queue's dead letters. */
final class SimHistoryClient {
    private static final int PIPELINE = 4;
    private static final String KEEP_LAST = "XCFGSET " + STREAM + " KEEPLAST " + KEPT;
    private static final String WITH_GROUP = STREAM + " " + GROUP;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final HistoriesKeepTheirNewest invariant;
    private int letters;

    SimHistoryClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        invariant = simulation.invariants().histories();
        invariant.use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        // A lack of room is the subject of other clients.
        if (simulation.isHealed()
                || simulation.plan().disks.isFinite()
                || simulation.writerPlan().hasSmallTable()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection() && !caller.connectToLeader()) {
            return;
        }
        if (caller.inFlight() < PIPELINE) {
            send(anyRequest());
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private String anyRequest() {
        final List<Message> messages = invariant.messages();
        return switch (random.below(12)) {
            case 0, 1 -> KEEP_LAST;
            case 2 -> "XGROUP CREATE " + WITH_GROUP + (random.percent(50) ? " $" : " 0");
            case 3 -> "XGROUP DESTROY " + WITH_GROUP;
            case 4 -> "XREADGROUP GROUP " + GROUP + " c COUNT 2 STREAMS " + STREAM + " >";
            case 5, 6 ->
                "XACK " + WITH_GROUP + " "
                        + (messages.isEmpty() ? "1-0" : messages.get(0).id());
            default -> "XADD " + STREAM + " NOMKSTREAM * 999 letter" + letters++;
        };
    }

    private void send(final String request) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure
                    && !SimGroupClient.isExpected(failure)
                    && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    /** Without its group, the stream must shrink to its limit. */
    void finish() {
        if (letters == 0) {
            return;
        }
        final SimStreamClient client = simulation.streamClientAt(simulation.leader());
        ScheduleLiveness.call(KEEP_LAST, client, simulation);
        ScheduleLiveness.call("XGROUP DESTROY " + WITH_GROUP, client, simulation);
        simulation.await("KEEPLAST does not trim", () -> invariant.messages().size() <= KEPT);
        if (invariant.hasTrimmedWithoutGroup()) {
            simulation.reached(Outcome.HISTORY_TRIMMED_WITHOUT_A_GROUP);
        }
        ScheduleLiveness.call("DEL " + STREAM, client, simulation);
    }
}

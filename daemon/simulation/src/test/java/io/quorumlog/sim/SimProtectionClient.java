package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.ProtectionHolds.OWN;
import static io.quorumlog.sim.invariant.ProtectionHolds.STREAM;

import io.quorumlog.codec.resp.Reply;
import java.util.List;

/** Writes to one stream as its owner and by mistake, while an operator turns its protection on and off. */
final class SimProtectionClient {
    private static final int PIPELINE = 6;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private int messages;

    SimProtectionClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        simulation.invariants().protection().use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        // A lack of room is the subject of other clients.
        if (simulation.isHealed() || simulation.plan().disks.isFinite()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if ((caller.checkConnection() || caller.connectToLeader()) && caller.inFlight() < PIPELINE) {
            anyRequests().forEach(this::send);
        }
    }

    private List<String> anyRequests() {
        return switch (random.below(10)) {
            case 0 -> List.of("XPROTECT " + STREAM + " ON");
            case 1 -> List.of("XPROTECT " + STREAM + " OFF");
            case 2, 3, 4 -> List.of(mistake());
            case 5 -> List.of("MULTI", mistake(), "EXEC");
            default ->
                List.of("MULTI", "XOWN " + STREAM, "XADD " + STREAM + " MAXLEN 8 * 8 " + OWN + messages++, "EXEC");
        };
    }

    private String mistake() {
        return switch (random.below(4)) {
            case 0 -> "DEL " + STREAM;
            case 1 -> "XTRIM " + STREAM + " MAXLEN 1";
            case 2 -> "PEXPIRE " + STREAM + " " + random.between(1, 500);
            default -> "XADD " + STREAM + " MAXLEN 8 * 8 foreign" + messages++;
        };
    }

    private void send(final String request) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                return;
            }
            if (failure.text().contains("is protected")) {
                simulation.reached(Outcome.WRITE_TO_A_PROTECTED_STREAM_REFUSED);
            } else if (!isExpected(failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    private static boolean isExpected(final Reply.Failure failure) {
        return failure.text().matches("ERR (no such key|.* because it expires; .*)");
    }

    /** The checks after this delete all streams. */
    void finish() {
        if (messages == 0) {
            return;
        }
        simulation.await(
                "a write to a protected stream is not answered", () -> !caller.checkConnection() || caller.isIdle());
        final SimStreamClient client = simulation.streamClientAt(simulation.leader());
        if (simulation.invariants().protection().isProtected()) {
            ScheduleLiveness.call("XPROTECT " + STREAM + " OFF", client, simulation);
        }
        ScheduleLiveness.call("DEL " + STREAM, client, simulation);
    }
}

package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.ClientRequest;
import io.quorumlog.sim.invariant.WriterIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A client that appends exactly once. It repeats all unsettled requests in order, on the same connection or a new one, or
 * asks for their OUTCOME. It also repeats old requests, sends plain batches, restarts, and takes over other clients' names.
 */
final class SimWriter {
    private static final long NONE = 0;
    private static final int NAMES = 4;
    private static final long HEALED_STEP_NS = 10_000_000;
    private static final int LINGER_TIMEOUTS = 4;

    private final Simulation simulation;
    private final WriterPlan plan;
    private final int id;
    private final SimRandom random;
    private final SimCaller caller;
    /** In the order of their numbers. */
    private final List<Appends> unsettled = new ArrayList<>();

    private final List<Appends> appended = new ArrayList<>();
    private String name = "";
    private int instance;
    private long writer = NONE;
    private long previousWriter = NONE;
    private long lastSeq;
    private boolean mustRepeat;
    /** Until then it acts as if it had not read a refusal yet; 0 if it does not. */
    private long lingersUntilNs;

    SimWriter(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        plan = simulation.writerPlan();
        caller = new SimCaller(simulation, id, random);
        chooseName();
    }

    /** Takes a step, and schedules the next one. Once the cluster is healed, it only settles its requests. */
    void step() {
        final boolean isHealed = simulation.isHealed();
        if (isHealed && isAnswered()) {
            return;
        }
        simulation
                .queue()
                .after(random.waitNs(isHealed ? HEALED_STEP_NS : simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection()) {
            mustRepeat = true;
            lingersUntilNs = 0;
            if (!caller.connectToLeader()) {
                return;
            }
        }
        if (!isHealed && simulation.queue().nowNs() < lingersUntilNs) {
            continueIfElected();
            return;
        }
        lingersUntilNs = 0;
        if (mustRepeat && caller.isIdle()) {
            mustRepeat = false;
            unsettled.forEach(this::repeat);
        }
        if (isHealed) {
            return;
        }
        if (writer != NONE) {
            work();
        } else if (caller.isIdle()) {
            register();
        }
    }

    boolean isAnswered() {
        return unsettled.isEmpty() && caller.isIdle();
    }

    String waitsFor() {
        return "client " + id + " waits for " + caller.inFlight() + " replies, and to settle " + unsettled;
    }

    private void work() {
        if (random.percent(plan.restartPercent())) {
            if (random.percent(30)) {
                send("WRITEREND " + writer);
            }
            restart();
        } else if (random.percent(10)) {
            sendPlainBatch();
        } else if (unsettled.isEmpty() && !appended.isEmpty() && random.percent(25)) {
            unsettled.add(appended.remove(random.below(appended.size())));
            simulation.reached(Outcome.OLD_NUMBER_REPEATED);
            repeat(unsettled.get(0));
        } else {
            for (int i = random.percent(25) ? plan.burst() : 1; i > 0 && unsettled.size() < plan.burst(); i--) {
                appendNext();
            }
            if (simulation.plan().reconnectMeanNs > 0 && random.percent(10) && simulation.happens(Fault.RECONNECT)) {
                caller.hangUp();
            }
        }
    }

    // Registration.

    private void chooseName() {
        name = random.percent(plan.namedPercent()) ? "name" + random.below(NAMES) : "";
    }

    private void send(final String words) {
        caller.send(words, RequestWording.words(words, null), reply -> {});
    }

    /** As after a crash of its process: requests in flight may still arrive. */
    private void restart() {
        caller.hangUp();
        unsettled.clear();
        previousWriter = writer;
        writer = NONE;
        instance++;
        if (random.percent(30)) {
            chooseName();
        }
    }

    private void register() {
        final String words = name.isEmpty() ? "WRITER" : "WRITER " + name + " " + id + "." + instance;
        caller.send(words, RequestWording.words(words, null), this::onRegistered);
    }

    private void onRegistered(final Reply reply) {
        if (!(reply instanceof Reply.Failure failure)) {
            final List<Reply> values = ((Reply.Array) reply).values();
            writer = ((Reply.Number) values.get(0)).value();
            lastSeq = ((Reply.Number) values.get(1)).value();
            if (WriterIds.history(writer) != WriterIds.history(previousWriter)) {
                appended.clear();
            }
            if (lastSeq > 0) {
                simulation.reached(Outcome.WRITER_RESUMED);
            }
        } else if (failure.code().equals("OOM")) {
            simulation.reached(Outcome.NAME_REFUSED);
            chooseName();
        } else if (!caller.redirect(failure)) {
            throw new AssertionError("client " + id + " is told " + failure.text());
        }
    }

    // Appends.

    private void appendNext() {
        final Appends appends = new Appends(simulation, random, writer, lastSeq);
        lastSeq = appends.lastNumbered().seq();
        unsettled.add(appends);
        append(appends);
    }

    /** The rest of a burst reaches the member after its election, before the refused numbers are repeated. */
    private void continueIfElected() {
        final SimNode node = simulation.node(caller.member());
        if (node.isUp() && node.role() == RoleKind.LEADER) {
            lingersUntilNs = 0;
            simulation.reached(Outcome.BURST_CONTINUED_AFTER_ELECTION);
            appendNext();
        }
    }

    /** Whether it stays on its connection after this refusal, and repeats nothing for a while. */
    private boolean lingers(final Reply.Failure failure) {
        if (!simulation.has(Feature.FAST_FAILOVERS)
                || simulation.isHealed()
                || !Set.of("NOTLEADER", "NOLEADER").contains(failure.code())) {
            return false;
        }
        final SimNode node = simulation.node(caller.member());
        if (lingersUntilNs == 0 && node.isUp() && node.role() != RoleKind.LEADER && random.percent(50)) {
            lingersUntilNs = simulation.queue().nowNs() + LINGER_TIMEOUTS * simulation.plan().electionTimeoutNs;
        }
        return lingersUntilNs != 0;
    }

    private void sendPlainBatch() {
        final Appends batch = new Appends(simulation, random, NONE, 0);
        batch.send(caller, NONE, reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                batch.onAppended(reply);
                simulation.reached(Outcome.BATCH_APPENDED);
            } else if (!failure.code().equals("UNCERTAIN")) {
                batch.onRefused(failure);
            }
        });
    }

    private void repeat(final Appends appends) {
        // OUTCOME gives up all lower numbers too, so only the first request may be asked about.
        if (appends == unsettled.get(0) && random.percent(25)) {
            appends.allowSkipping();
            final String words =
                    "OUTCOME " + writer + " " + appends.lastNumbered().seq();
            caller.send(words, RequestWording.words(words, null), reply -> onOutcome(appends, reply));
        } else {
            append(appends);
        }
    }

    private void append(final Appends appends) {
        appends.send(caller, writer, reply -> {
            if (reply instanceof Reply.Failure failure) {
                onFailure(appends, failure);
            } else {
                appends.onAppended(reply);
                simulation.reached(appends.isBatch() ? Outcome.BATCH_APPENDED_ONCE : Outcome.APPENDED_ONCE);
                onSettled(appends);
            }
        });
    }

    private void onSettled(final Appends appends) {
        unsettled.remove(appends);
        appended.add(appends);
    }

    private void onOutcome(final Appends appends, final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            onFailure(appends, failure);
        } else if (((Reply.Number) reply).value() != 0) {
            simulation.invariants().onReply(appends.lastNumbered(), reply);
            onSettled(appends);
        } else {
            appends.onRefused(reply);
            simulation.reached(Outcome.NUMBER_GIVEN_UP);
            // Until it has seen that the next attempt is SKIPPED, half of the time.
            mustRepeat |= random.percent(50) || !unsettled.remove(appends);
        }
    }

    private void onFailure(final Appends appends, final Reply.Failure failure) {
        final ClientRequest entry = appends.lastNumbered();
        switch (failure.code()) {
            case "SKIPPED", "CONFLICT" -> {
                appends.onRefused(failure);
                if (!appends.mayBeSkipped()) {
                    throw new BrokenInvariant("WriterKeepsOrder", appends + " is told " + failure.text());
                }
                simulation.reached(failure.code().equals("SKIPPED") ? Outcome.NUMBER_SKIPPED : Outcome.CONFLICT);
                unsettled.remove(appends);
            }
            case "TRIMMED" -> {
                simulation.invariants().onFateTrimmed(entry);
                simulation.reached(Outcome.NUMBER_TRIMMED);
                unsettled.remove(appends);
            }
            case "EXPIRED" -> {
                simulation.invariants().onExpired(writer);
                simulation.reached(name.isEmpty() ? Outcome.WRITER_EVICTED : Outcome.WRITER_REPLACED);
                restart();
            }
            default -> {
                mustRepeat = true;
                if (!lingers(failure) && !caller.redirect(failure)) {
                    throw new AssertionError(appends + " is told " + failure.text());
                }
            }
        }
    }
}

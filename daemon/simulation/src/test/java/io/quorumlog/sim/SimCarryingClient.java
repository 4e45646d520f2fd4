package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.ClientPayload;
import io.quorumlog.sim.invariant.ClientRequest;
import io.quorumlog.sim.invariant.CommittedLog;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Appends plain entries between messages that soon become garbage, and sends the commands that carry or delete them. */
@NullMarked
final class SimCarryingClient {
    private static final int PIPELINE = 4;
    private static final int SMALL_BYTES = 40;
    private static final int MOST_IN_A_BURST = 20;
    private static final int PADDING_BYTES = 1_000;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final SimStreamClient producer;
    private final CommittedLog committed;
    /** Some runs have no stream but the internal one. */
    private final int messagePercent;

    private final int commandPercent;
    private final boolean deletes;
    /** Live data must stay well below half of a finite disk. */
    private long bytesLeft;

    SimCarryingClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        producer = new SimStreamClient(simulation, id, false, random.split());
        committed = simulation.invariants().committed();
        messagePercent = random.percent(30) ? 0 : (int) random.between(10, 70);
        final boolean isFinite = simulation.plan().disks.isFinite();
        // The commands would leave nothing to do for compaction, or for the erasure that first uses the table.
        commandPercent = (isFinite || messagePercent == 0) && random.percent(60) ? 0 : (int) random.between(2, 12);
        deletes = random.percent(60);
        bytesLeft = isFinite ? DiskPlan.MIN_DISK_BYTES / 12 : simulation.plan().maxEntryBytes * 12L + 64 * 1024;
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        final boolean maySend = (caller.checkConnection() || caller.connectToLeader()) && caller.inFlight() < PIPELINE;
        if (maySend && random.percent(commandPercent)) {
            command();
        } else if (random.percent(messagePercent)) {
            produce();
        } else if (maySend && bytesLeft > 0) {
            appendAny();
        }
    }

    boolean isAnswered() {
        return caller.isIdle() && producer.isAnswered();
    }

    private void produce() {
        if (!producer.maySend()) {
            return;
        }
        // The pipelining clients know the content of their own streams.
        if (random.percent(4) && !simulation.has(Feature.PIPELINES)) {
            producer.change(simulation.flushAll());
        } else {
            producer.add("garbage", null, Integer.toString(random.below(3)), random.below(PADDING_BYTES));
        }
    }

    private void appendAny() {
        if (random.percent(15)) {
            append((int) random.between(simulation.plan().maxEntryBytes / 2, simulation.plan().maxEntryBytes));
            return;
        }
        for (long left = random.percent(10) ? random.between(2, MOST_IN_A_BURST) : 1; left > 0; left--) {
            append(random.below(SMALL_BYTES));
        }
    }

    private void append(final int bytes) {
        final long number = simulation.nextRequestNumber();
        final byte[] payload = ClientPayload.create(number, bytes, random.source());
        final ClientRequest request =
                new ClientRequest(ClientRequest.Kind.APPEND, number, 0, payload, committed.greatestToldIndex(), 0);
        bytesLeft -= SMALL_BYTES + payload.length;
        simulation.invariants().onRequest(request);
        caller.send(request, RequestWording.words("APPEND", payload), reply -> {
            simulation.invariants().onReply(request, reply);
            if (reply instanceof Reply.Failure failure && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    private void command() {
        final long last = committed.lastIndex();
        final long index = random.percent(40) ? last + 1 : random.between(committed.trimmedBefore(last), last + 1);
        final int choice = random.below(10);
        if (choice < 2 && deletes) {
            // It mostly ends among the carried entries.
            final long most = random.percent(70) ? committed.trimmedBefore(last) : index;
            trim(random.between(committed.plainTrimmedBefore(last), most));
        } else if (choice < 6) {
            send("ERASE TRIM " + index, reply -> {});
        } else {
            send("TRIM " + index + " KEEP", reply -> {});
        }
    }

    private void trim(final long index) {
        final ClientRequest request =
                new ClientRequest(ClientRequest.Kind.TRIM, simulation.nextRequestNumber(), index, null, 0, 0);
        simulation.invariants().onRequest(request);
        send("TRIM " + index, reply -> simulation.invariants().onReply(request, reply));
    }

    private void send(final String command, final Consumer<Reply> onReply) {
        simulation.diskRules().onCommand(command);
        caller.send(command, RequestWording.words(command, null), reply -> {
            onReply.accept(reply);
            if (reply instanceof Reply.Failure failure && !caller.redirect(failure) && !isExpected(failure)) {
                throw new AssertionError(command + " is told " + failure.text());
            }
        });
    }

    private static boolean isExpected(final Reply.Failure failure) {
        return failure.text()
                .matches("TRYAGAIN .*|ERR (the files hold|member \\d+ has no room|index|TRIM with KEEP needs).*");
    }
}

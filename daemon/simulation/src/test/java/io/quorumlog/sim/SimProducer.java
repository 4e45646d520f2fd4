package io.quorumlog.sim;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.CommittedLog;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Fills finite disks with a backlog and a capped stream, and reacts to OOM errors as their text advises. */
final class SimProducer {
    private static final String BACKLOG = "backlog";
    private static final Pattern ADVICE = Pattern.compile("send (TRIM \\d+(?: KEEP)?|COMPACTION \\w+) to release");
    private static final int PADDING_BYTES = 1_500;

    /** What the smallest disk surely has beside the third that it must accept, its reserve, and the room for cleaning. */
    private static final long SPARE_BYTES = DiskPlan.MIN_DISK_BYTES / 6;

    private static final long MEAN_PAUSE_NS = 8_000_000;
    private static final long RETRY_NS = 100_000_000;
    /** Longer than a leader lets a write wait for the cleaner. */
    private static final long PATIENCE_NS = 40_000_000_000L;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimStreamClient client;

    SimProducer(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        client = new SimStreamClient(simulation, id, false, random.split());
    }

    /** Takes a step during the faults, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(MEAN_PAUSE_NS), this::step);
        if (!client.maySend()) {
            return;
        }
        final String refusal = client.takeRefusal();
        if (!refusal.isEmpty() && random.percent(5)) {
            deleteBacklog();
            follow(refusal);
        } else {
            add(random.percent(simulation.plan().disks.backlogPercent()), (int) random.between(0, PADDING_BYTES));
        }
    }

    /**
     * Fills a healed cluster. After a deletion and at most one command, it must accept a third of a disk again. The advice spares
     * plain entries, so it may take further commands while those occupy that space.
     */
    void checkThatWritesResume() {
        fill();
        if (random.percent(30) || simulation.plan().disks.retainBytes() > 0) {
            new PlainAppendsStop(simulation, random).check();
        }
        final String refusal = await(this::deleteBacklog);
        check(refusal.isEmpty(), "a deletion is told " + refusal);

        final long deadlineNs = simulation.queue().nowNs() + PATIENCE_NS;
        String followed = "";
        long bytes = 0;
        while (bytes < DiskPlan.MIN_DISK_BYTES / 3) {
            final String error = await(() -> add(false, PADDING_BYTES));
            final String advice = advice(error);
            if (error.isEmpty()) {
                bytes += PADDING_BYTES;
            } else if (!advice.isEmpty() && (followed.isEmpty() || (!followed.equals(advice) && mayNeedMoreAdvice()))) {
                followed = advice;
                check(await(() -> follow(error)).isEmpty(), "the command is refused that is named by " + error);
            } else {
                checkProgress(deadlineNs, "long after a deletion, XADD is told " + error);
                simulation.pass(RETRY_NS);
            }
        }
        simulation.reached(followed.isEmpty() ? Outcome.RESUMED_AFTER_DELETION : Outcome.RESUMED_AFTER_COMMAND);
        awaitFullFollowers();
    }

    /** Waits for a leader that accepts messages. If the disks are full, it deletes the backlog. */
    void makeRoom() {
        if (!await(() -> add(false, 0)).isEmpty()) {
            checkThatWritesResume();
        }
    }

    /** Adds to the backlog until that is refused, and returns the error. */
    String fill() {
        String refusal = "";
        for (long bytes = 0; refusal.isEmpty(); bytes += PADDING_BYTES) {
            check(bytes < 2 * DiskPlan.MAX_DISK_BYTES, "the backlog is never refused");
            refusal = await(() -> add(true, PADDING_BYTES));
        }
        return refusal;
    }

    /** Plain entries may take the space, or be more than retention allows to carry. */
    private boolean mayNeedMoreAdvice() {
        final CommittedLog log = simulation.invariants().committed();
        final long harmlessBytes = simulation.plan().disks.hasRetention() ? 0 : SPARE_BYTES;
        return plainBytesFrom(log.plainTrimmedBefore(log.lastIndex())) > harmlessBytes;
    }

    private long plainBytesFrom(final long index) {
        final CommittedLog log = simulation.invariants().committed();
        return LongStream.rangeClosed(index, log.lastIndex())
                .mapToObj(log::entry)
                .filter(entry -> entry.kind() == RecordKind.CLIENT)
                .mapToLong(entry -> LogRecord.HEADER_LENGTH + entry.payload().length)
                .sum();
    }

    /** They recover once the leader has deleted files. That may take the command in STATUS, and 45 seconds with a slow reader. */
    private void awaitFullFollowers() {
        final long deadlineNs = simulation.queue().nowNs() + 2 * PATIENCE_NS;
        String command = "";
        while (simulation.members().stream()
                .anyMatch(id -> simulation.node(id).disk().room().isReserveLow())) {
            check(simulation.queue().nowNs() < deadlineNs, "a follower stays full");
            final SimNode leader = simulation.leader();
            final boolean isLate = simulation.queue().nowNs() > deadlineNs - PATIENCE_NS / 2;
            if (leader != null && (command.isEmpty() || (isLate && mayNeedMoreAdvice()))) {
                command = reclaimCommand(leader);
                sendUnlessEmpty(command);
            }
            simulation.pass(RETRY_NS);
        }
    }

    /** Sends the command that the leader's STATUS names, and returns whether there is one. The leader may be null. */
    boolean reclaim(final SimNode leader) {
        final String command = leader == null ? "" : reclaimCommand(leader);
        if (command.isEmpty()) {
            return false;
        }
        client.connectTo(leader);
        sendUnlessEmpty(command);
        return true;
    }

    /** STATUS names no command that deletes plain entries. Where they can't all be carried, the leader's warning advises a TRIM. */
    private String reclaimCommand(final SimNode leader) {
        final String command = leader.reclaimCommand();
        final boolean mayBlock = simulation.plan().disks.hasRetention();
        return command.isEmpty() && mayBlock && plainBytesFrom(firstIndex()) > 0
                ? "TRIM " + (leader.log().commitWatermark() + 1)
                : command;
    }

    private void sendUnlessEmpty(final String command) {
        check(command.isEmpty() || await(() -> send(command)).isEmpty(), command + " is refused");
    }

    private void add(final boolean isBacklog, final int padding) {
        client.add(isBacklog ? BACKLOG : "capped", null, isBacklog ? "1000000" : "8", padding);
    }

    private void deleteBacklog() {
        final StreamsAreLinearizable streams = simulation.invariants().streams();
        final String lastId = streams.stream(streams.now(), BACKLOG).lastId();
        client.change(random.percent(50) ? "DEL " + BACKLOG : "XTRIM " + BACKLOG + " MINID " + lastId);
    }

    private void follow(final String refusal) {
        final String advice = advice(refusal);
        if (!advice.isEmpty()) {
            send(advice);
        }
    }

    /** The command that a refusal names, or an empty string. Where it leaves the index to the user, all carried entries go. */
    private String advice(final String refusal) {
        final Matcher named = ADVICE.matcher(refusal);
        if (named.find()) {
            return named.group(1);
        }
        return refusal.contains("delete the oldest plain entries with TRIM") ? "TRIM " + firstIndex() : "";
    }

    private long firstIndex() {
        final CommittedLog log = simulation.invariants().committed();
        return log.trimmedBefore(log.lastIndex());
    }

    private void send(final String command) {
        simulation.diskRules().onCommand(command);
        client.call(command, reply -> {});
    }

    /** Repeats a request through leader changes. Returns its OOM error, or an empty string if it succeeds. */
    private String await(final Runnable request) {
        awaitReplies();
        final long deadlineNs = simulation.queue().nowNs() + PATIENCE_NS;
        while (true) {
            client.takeRefusal();
            final int before = client.successes();
            if (client.maySend()) {
                request.run();
                awaitReplies();
            }
            final String refusal = client.takeRefusal();
            if (client.successes() > before || !refusal.isEmpty()) {
                return refusal;
            }
            checkProgress(deadlineNs, "no leader accepts a request");
            simulation.pass(RETRY_NS);
            // A random member could be a full follower each time, which cannot forward.
            final SimNode leader = simulation.leader();
            if (leader != null) {
                client.connectTo(leader);
            }
        }
    }

    private void awaitReplies() {
        final long deadlineNs = simulation.queue().nowNs() + PATIENCE_NS;
        while (!client.isAnswered()) {
            check(simulation.queue().nowNs() < deadlineNs, "a request is not answered");
            simulation.pass(MEAN_PAUSE_NS);
        }
    }

    private void checkProgress(final long deadlineNs, final String otherwise) {
        if (simulation.queue().nowNs() >= deadlineNs) {
            simulation.endIfMajorityIsLostToDisks();
            check(false, otherwise);
        }
    }

    private static void check(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new BrokenInvariant("WritesResume", otherwise);
        }
    }
}

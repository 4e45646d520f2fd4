package io.quorumlog.sim;

import io.quorumlog.backup.Batches;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.node.offline.MemoryRestore;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes backups with the requests of the CLI: it continues its chain if it can, and moves to another node after any failure. Each
 * finished backup is restored to its earliest point, to its last one, or to any other that it offers.
 */
final class SimBackup {
    private static final int BACKUPS_PER_RUN = 6;
    private static final long NOT_BEGUN = -1;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller source;
    private final SimCaller holder;
    private final ByteArrayOutputStream chain = new ByteArrayOutputStream();
    private Batches batches = new Batches(0);
    private long firstIndex;
    private long lastIndex;
    private int lastChecksum;
    /** The commit index that this backup must reach. */
    private long endIndex = NOT_BEGUN;

    private long nextBackupNs;

    SimBackup(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        source = new SimCaller(simulation, id, random);
        holder = new SimCaller(simulation, id, random);
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            source.hangUp();
            holder.hangUp();
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().heartbeatNs), this::step);
        holder.checkConnection();
        if (simulation.queue().nowNs() < nextBackupNs
                || !(source.checkConnection() || source.connectTo(source.anyMember()))
                || !source.isIdle()) {
            return;
        }
        if (endIndex == NOT_BEGUN) {
            ask(random.percent(80) ? "RECORDS 0 FRESH" : "RECORDS 0", this::begin);
        } else {
            final long from = batches.nextIndex();
            ask(
                    "RECORDS " + from + (batches.nextOffset() > 0 ? " OFFSET " + batches.nextOffset() : ""),
                    page -> onPage(from, page));
        }
    }

    private void ask(final String request, final Consumer<List<Reply>> onPage) {
        source.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Array page) {
                onPage.accept(page.values());
                return;
            }
            source.hangUp();
            if (((Reply.Failure) reply).code().equals("TRIMMED") && random.percent(50)) {
                simulation.reached(Outcome.BACKUP_OVERTAKEN);
                beginChain();
            }
        });
    }

    private void begin(final List<Reply> head) {
        final long commitIndex = ((Reply.Number) head.get(1)).value();
        if (commitIndex < Math.max(1, lastIndex)) {
            source.hangUp();
            return;
        }
        endIndex = commitIndex;
        resume();
        if (random.percent(25)) {
            beginChain();
        }
        hold("START");
    }

    /** Like the CLI, it does not continue a chain that has only a snapshot, which other members have as an entry. */
    private void resume() {
        batches = new Batches(lastIndex);
        if (lastIndex == firstIndex) {
            beginChain();
        }
    }

    private void beginChain() {
        chain.reset();
        lastIndex = 0;
        batches = new Batches(0);
    }

    private void onPage(final long from, final List<Reply> page) {
        final byte[] bytes = ((Reply.Bulk) page.get(2)).bytes();
        if (bytes.length == 0) {
            source.hangUp();
            return;
        }
        if (from == 0) {
            endIndex = Math.max(endIndex, ((Reply.Number) page.get(1)).value());
        }
        try {
            batches.add(bytes, bytes.length);
            while (lastIndex < endIndex && batches.next()) {
                copyBatch();
            }
            if (lastIndex >= endIndex) {
                finish();
            }
        } catch (final IOException e) {
            if (simulation.plan().flippedBitMeanNs == 0) {
                throw new BrokenInvariant("BackupsRestore", "RECORDS " + from + ": " + e.getMessage());
            }
            source.hangUp();
            resume();
        }
    }

    /** The last entry of the chain is read once more, which shows that the history is the same. */
    private void copyBatch() {
        if (batches.lastIndex() != lastIndex) {
            firstIndex = lastIndex == 0 ? batches.firstIndex() : firstIndex;
            chain.write(batches.array(), batches.offset(), batches.length());
            lastIndex = batches.lastIndex();
            lastChecksum = batches.lastChecksum();
        } else if (batches.lastChecksum() == lastChecksum) {
            simulation.reached(Outcome.BACKUP_CONTINUED);
        } else {
            throw new BrokenInvariant("BackupsRestore", "entry " + lastIndex + " has changed since the last backup");
        }
    }

    private void finish() {
        simulation.reached(Outcome.BACKUP_FINISHED);
        endIndex = NOT_BEGUN;
        nextBackupNs = simulation.queue().nowNs() + random.waitNs(simulation.plan().durationNs / BACKUPS_PER_RUN);
        source.hangUp();
        hold("DONE");
        try {
            restore(new MemoryRestore(chain.toByteArray()));
        } catch (final IOException e) {
            throw new BrokenInvariant("BackupsRestore", "the backup up to " + lastIndex + " fails: " + e.getMessage());
        }
    }

    private void restore(final MemoryRestore backup) throws IOException {
        final List<Long> points = backup.points();
        if (points.isEmpty()) {
            throw new IOException("it has no restore point");
        }
        final int last = points.size() - 1;
        for (final int point : List.of(random.percent(70) ? 0 : last, random.below(last + 1))) {
            simulation.trace(0, "restores", 0, points.get(point), 0, null);
            final ReplicaLog log = backup.restore(points.get(point), simulation.plan().fileBytes);
            simulation.invariants().backups().check(points.get(point), log);
            simulation.reached(log.baseIndex() > 0 ? Outcome.RESTORED_WITH_TRIMMED_LOG : Outcome.BACKUP_RESTORED);
        }
    }

    /** As the CLI does, it goes on if the cluster does not record the hold. */
    private void hold(final String step) {
        final SimNode leader = simulation.leader();
        holder.hangUp();
        if (leader != null && holder.connectTo(leader.id())) {
            final String request = "BACKUP " + step + " " + lastIndex;
            holder.send(request, RequestWording.words(request, null), reply -> {});
        }
    }
}

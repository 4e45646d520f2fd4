package io.quorumlog.sim;

import io.quorumlog.log.ForwardingRecordStream;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A disk whose old records are slow: their reads finish late and in any order, and the cache forgets them again. A read that is
 * not deferred fails the run.
 */
final class SimReads extends ForwardingRecordStream {
    private static final int PAGE_BYTES = 1024;
    /** The write buffer has the records of this many iterations. */
    private static final int RECENT_ITERATIONS = 50;

    private final Simulation simulation;
    private final SimDisk disk;
    private final SimRandom random;
    private final Runnable wakeUp;
    private final DiskReads reads = new DiskReads();
    private final Set<Long> cached = new HashSet<>();
    private final Map<Long, Long> loading = new HashMap<>();
    private final Set<Long> done = new HashSet<>();
    private final ArrayDeque<Long> ends = new ArrayDeque<>();
    private long end = Long.MAX_VALUE;
    private long firstAppended = Long.MAX_VALUE;
    private boolean isInIteration;

    SimReads(final Simulation simulation, final SimDisk disk, final SimRandom random, final Runnable wakeUp) {
        this.simulation = simulation;
        this.disk = disk;
        this.random = random;
        this.wakeUp = wakeUp;
    }

    @Override
    protected RecordStream stream() {
        return disk;
    }

    @Override
    public DiskReads reads() {
        return reads;
    }

    @Override
    public void collectReads() {
        isInIteration = true;
        if (!simulation.isHealed() && random.perMillion(5_000)) {
            cached.clear();
        }
        if (end != Long.MAX_VALUE) {
            ends.add(end);
        }
        if (ends.size() > RECENT_ITERATIONS) {
            firstAppended = ends.remove();
        }
        done.forEach(reads::onFinished);
        done.clear();
    }

    /** Startup and the invariants may wait. */
    void endIteration() {
        isInIteration = false;
    }

    private void access(final long position) {
        final long page = position / PAGE_BYTES;
        if (!isInIteration || position >= firstAppended || cached.contains(page)) {
            return;
        }
        if (!reads.isDeferring()) {
            throw new BrokenInvariant(
                    "LoopNeverWaits",
                    "the event loop waits for the disk in "
                            + StackWalker.getInstance()
                                    .walk(frames -> frames.skip(3)
                                            .limit(16)
                                            .map(StackWalker.StackFrame::getMethodName)
                                            .toList()));
        }
        if (!loading.containsKey(page)) {
            final long number = reads.onStarted();
            loading.put(page, number);
            simulation.reached(Outcome.READ_DEFERRED);
            disk.afterIo(random.betweenByMagnitude(10_000, simulation.isHealed() ? 100_000 : 50_000_000), () -> {
                loading.remove(page);
                cached.add(page);
                done.add(number);
                wakeUp.run();
            });
        }
        throw reads.pending(loading.get(page));
    }

    @Override
    public long append(
            final DirectBuffer header,
            final int headerOffset,
            final int headerLength,
            final DirectBuffer payload,
            final int payloadOffset,
            final int payloadLength) {
        final boolean wasInIteration = isInIteration;
        isInIteration = false; // The invariants see the record now.
        end = disk.append(header, headerOffset, headerLength, payload, payloadOffset, payloadLength);
        isInIteration = wasInIteration;
        firstAppended = Math.min(firstAppended, end);
        // A search for a new entry starts at an earlier one, which the write buffer has too.
        for (long page = end / PAGE_BYTES - 4; page <= end / PAGE_BYTES; page++) {
            cached.add(page);
        }
        return end;
    }

    @Override
    public void wrap(final long position, final UnsafeBuffer view) {
        access(position);
        disk.wrap(position, view);
    }

    @Override
    public void wrapHeader(final long position, final UnsafeBuffer view) {
        access(position);
        disk.wrapHeader(position, view);
    }

    @Override
    public void wrapPart(final long position, final int offset, final int length, final UnsafeBuffer view) {
        access(position);
        disk.wrapPart(position, offset, length, view);
    }

    @Override
    public boolean prepareNextFile() {
        return disk.prepareNextFile();
    }

    @Override
    public boolean isUsingReserve() {
        return disk.isUsingReserve();
    }

    @Override
    public boolean reserveAllows(final byte kind, final int batchBytes) {
        return disk.reserveAllows(kind, batchBytes);
    }
}

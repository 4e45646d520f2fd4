package io.quorumlog.sim;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReserveFloors;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.function.BooleanSupplier;

/** How much room is left on one member's disk, and whether it is reserved where the log writes. */
final class SimRoom implements DiskSpace {
    /** The members' {@code retain-free-bytes}, where it is on. */
    static final long WANTED_FREE_BYTES = 1L << 36;
    /** For what closes a file, and for hard states, beside the largest entry. */
    private static final int OWN_RECORDS_BYTES = 1024;
    /** Enough for a hard state or two. */
    private static final int LITTLE_ROOM_BYTES = 150;

    private static final int UNITS_PER_DISK = 64;

    private final Simulation simulation;
    private final int member;
    private final SimRandom random;
    private final int roomForEntries;
    private final boolean isFinite;
    private final long totalBytes;
    private final ReserveFloors floors;
    /** Counted only on a finite disk. */
    private long storedBytes;

    private long peakBytes;
    /** The largest batch that the member has asked about since it stored an entry. */
    private int offeredBytes;
    /** Nothing more can be reserved; so many bytes are left. */
    private boolean full;

    private long leftBytes;
    private BooleanSupplier isShort = () -> false;
    private boolean wasShort;
    private boolean wasFull;
    private boolean wasNearlyFull;
    /** A flush hangs, and with it what reserves room. */
    private boolean unreserved;
    /** Room was found for the next entry. */
    private boolean promised;
    /** The room for an atomic batch is found once, before its first entry. */
    private boolean isInBatch;

    SimRoom(final Simulation simulation, final int member, final SimRandom random) {
        this.simulation = simulation;
        this.member = member;
        this.random = random;
        roomForEntries = simulation.plan().maxEntryBytes + OWN_RECORDS_BYTES;
        final DiskPlan disks = simulation.plan().disks;
        isFinite = disks.isFinite();
        totalBytes = isFinite ? disks.sizes().get(member - 1) : 10 * WANTED_FREE_BYTES;
        floors = new ReserveFloors(totalBytes / UNITS_PER_DISK);
    }

    /** The log has grown or shrunk. */
    void measure(final RecordStream log) {
        measure(log, false);
    }

    /** @param isMessage whether a producer's message has made it grow; other records may use the reserve */
    void measure(final RecordStream log, final boolean isMessage) {
        if (!isFinite) {
            return;
        }
        final boolean hadSpace = !isUsingReserve();
        storedBytes = log.bytes();
        peakBytes = Math.max(peakBytes, storedBytes);
        wasShort |= freeBytes() < simulation.plan().retainFreeBytes;
        wasNearlyFull |= freeBytes() < totalBytes / 10;
        if (hadSpace && isUsingReserve()) {
            simulation.trace(member, "uses its reserve", 0, 0, 0, null);
            simulation.diskRules().onOutOfSpace(isMessage);
        }
    }

    /** What is not stored yet, with the reserve. */
    private long unusedBytes() {
        return totalBytes - storedBytes;
    }

    boolean reserveAllows(final byte kind, final int batchBytes) {
        offeredBytes = Math.max(offeredBytes, batchBytes);
        return floors.allows(kind, batchBytes, unusedBytes());
    }

    /** Whether the member refuses what its leader offers. */
    boolean isReserveLow() {
        return !floors.allows(RecordKind.CLIENT, offeredBytes, unusedBytes());
    }

    boolean wasHalfFull() {
        return wasFull || peakBytes > totalBytes / 2;
    }

    /** The disk is full: what is reserved is all that there is. */
    void fill() {
        full = true;
        wasFull = true;
        leftBytes = random.between(0, random.percent(30) ? LITTLE_ROOM_BYTES : 2L * roomForEntries);
        simulation.trace(member, "has a full disk", 0, 0, 0, null);
    }

    /** Somebody deletes something. */
    void make() {
        if (full) {
            full = false;
            simulation.trace(member, "has room on its disk", 0, 0, 0, null);
            simulation.node(member).disk().onRoom();
        }
    }

    boolean isFull() {
        return full;
    }

    void isShort(final boolean newlyShort) {
        isShortWhile(() -> newlyShort);
    }

    void isShortWhile(final BooleanSupplier condition) {
        isShort = condition;
        wasShort |= condition.getAsBoolean();
    }

    boolean wasShort() {
        return wasShort || wasFull();
    }

    boolean wasFull() {
        return wasFull || wasNearlyFull;
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public long freeBytes() {
        if (isFinite) {
            return Math.max(0, unusedBytes() - floors.totalBytes());
        }
        return full ? 0 : isShort.getAsBoolean() ? WANTED_FREE_BYTES - 1 : usualFreeBytes();
    }

    /** Gathering needs a disk that is not low. */
    private long usualFreeBytes() {
        return (simulation.has(Feature.GATHERING) ? 8 : 2) * WANTED_FREE_BYTES;
    }

    @Override
    public boolean isDeleting() {
        return false;
    }

    @Override
    public boolean isUsingReserve() {
        return floors.isInUse(unusedBytes());
    }

    /** A flush hangs: what is reserved may be used up meanwhile. */
    void onHang() {
        unreserved = random.percent(simulation.plan().unreservedPercent) && simulation.happens(Fault.UNRESERVED_ROOM);
    }

    void onCrash() {
        isInBatch = false;
    }

    void onHangEnded() {
        unreserved = false;
    }

    /** Whether the next entry finds room, and what closes a file before it. */
    boolean isReserved() {
        promised = !unreserved && unusedBytes() >= roomForEntries && (!full || leftBytes >= roomForEntries);
        return promised;
    }

    /**
     * A record is about to be written. An entry is to wait unless room was found for it.
     *
     * @throws StorageException if there is no room for what can't wait: that ends the process
     */
    void take(final byte kind, final boolean hasMore, final int length) {
        if (RecordKind.isEntry(kind)) {
            if (!promised && !isInBatch && !isOfNewLeader(kind)) {
                throw new BrokenInvariant("RoomIsReserved", "member " + member + " writes where nothing is reserved");
            }
            promised = false;
            isInBatch = hasMore;
            offeredBytes = 0;
        }
        if (leftBytes < length) {
            checkNotFull();
        }
        leftBytes -= length;
    }

    /** Its first entry can't wait; there was room when it campaigned. */
    private boolean isOfNewLeader(final byte kind) {
        final SimNode node = simulation.node(member);
        final boolean isRaise = kind == RecordKind.LEVEL && node.log().nextLevel() < Level.OLDEST;
        return (kind == RecordKind.NO_OP || kind == RecordKind.CLUSTER || isRaise) && node.role() == RoleKind.LEADER;
    }

    /** @throws StorageException if it is full */
    void checkNotFull() {
        if (full) {
            throw new StorageException("member " + member + ": no space left");
        }
    }
}

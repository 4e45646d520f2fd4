package io.quorumlog.sim;

import io.quorumlog.codec.record.Level;
import java.util.StringJoiner;

/**
 * What goes wrong in one run, and how big everything is; all of it drawn from the seed. Swarm testing: each run
 * switches on its own subset of faults, for a fault that never comes alone hides what others would find, and one that
 * always comes lets nothing else happen. 0 means that a fault is off. Means are times between two events of a kind.
 */
final class FaultPlan {
    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int KIB = 1024;
    /** What the clients of all workloads send, if each workload has one client. */
    private static final int MOST_REQUESTS = 500;

    /** What stays broken when everything else is healed, for a while: a majority is sound all the same, and must get on. */
    enum Remainder {
        NOTHING,
        MINORITY_DOWN,
        MINORITY_PAUSED,
        MINORITY_CUT_OFF,
        /** It can send and not receive. */
        MINORITY_DEAF,
        /** It can receive and not send. */
        MINORITY_MUTE,
        /** Two members can't reach each other; every other one reaches both. */
        PAIR_CUT,
        /** {@link Shape#BRIDGE}. */
        BRIDGE,
        /** {@link Shape#RING}; of three members, all. */
        RING
    }

    // The cluster.
    final MembershipPlan membership;
    /** Members and spares; their IDs are 1 to this. */
    final int nodes;

    final long durationNs;
    final long heartbeatNs;
    final long electionTimeoutNs;
    /** How often the usual one a member's election timeout may be. */
    final int mostTimeouts;

    final int maxEntryBytes;
    final int fileBytes;
    /** The flusher reports at once; then no machine loses power, but processes die. */
    final boolean pageCache;

    // Clients.
    final int clients;
    final int pipeline;
    final long requestMeanNs;
    final int payloadBytes;
    final long reconnectMeanNs;
    final int transferPercent;
    final boolean slowReaders;
    /** All clients but one mostly ask LAST. */
    final boolean readers;
    /** Now and then so many appends come at once that a leader gathers them. */
    final boolean crowds;

    // The network between members.
    final long leastDelayNs;
    final long mostDelayNs;
    final boolean reorders;
    /** What is on its way when a connection breaks arrives all the same, perhaps at the next process. */
    final boolean lateFrames;

    final int lossPerMillion;
    final int duplicatesPerMillion;
    final int stallsPerMillion;
    final int damagedEntriesPerMillion;
    final int fullQueuePerMillion;
    final long cutMeanNs;
    final long cutLengthNs;
    final boolean oneWayCuts;
    final boolean partialCuts;
    final boolean shapes;
    /** The leader is cut off or paused until there is another; when the first comes back, that one is, and so on. */
    final long depositionMeanNs;
    /** Percent of the cuts that nobody notices: connections stand, and nothing arrives. */
    final int halfOpenPercent;

    // Processes and machines.
    final long crashMeanNs;
    final long downNs;
    final int crashWithinStepPercent;
    /** Of the crashes that come between two effects of no step. */
    final int crashWithinFlushPercent;

    final boolean crashesOfAll;
    /** Members that are asked to stop, and hand over first. */
    final long stopMeanNs;

    final long pauseMeanNs;
    final long pauseLengthNs;
    final long driftPerMillion;
    final long wallJumpMeanNs;
    /** A wall clock lies by years for a while; never those of so many that a majority's do. */
    final long clockLieMeanNs;

    final long clockLieLengthNs;

    // Disks.
    final DiskPlan disks;
    final long leastFlushNs;
    final long mostFlushNs;
    final int slowFlushPerMillion;
    final long slowFlushNs;
    final long filePreparationNs;
    /** Records that were not flushed survive a crash each by itself, so that holes come before whole ones. */
    final boolean holes;

    final boolean tornRecords;
    final int failingFlushPerMillion;
    /** Members whose disk is empty when they come up again; never so many that a majority is blank. */
    final long wipeMeanNs;

    /** Members whose disk is copied, and later replaced by that copy; never so many that a majority has forgotten. */
    final long copyMeanNs;

    final long fullDiskMeanNs;
    final long fullDiskLengthNs;
    /** Of the slow flushes. */
    final int unreservedPercent;

    /** Bits of flushed records that flip, where the log can show that they had been flushed. */
    final long flippedBitMeanNs;

    // Levels, and what is kept of the log.
    /** The level below {@link Level#OLDEST} of the logs from which the run starts; 0 if it starts from empty disks. */
    final int oldLevel;
    /** The {@code max-level} of all members at first. */
    final int firstMaxLevel;
    /** Members are upgraded, and go back, when they start. */
    final boolean upgrades;

    /** Clients raise the level, whoever is away. */
    final boolean raises;

    final long retainBytes;
    final long retainMs;
    final long retainFreeBytes;
    /** Members start with retention settings that differ from the plan's. */
    final boolean mixedRetention;
    /** Of the requests. */
    final int trimPercent;

    final long shortDiskMeanNs;

    /** No member has a fault before the liveness phase, so the watchdog must end no request. */
    final boolean isCalm;

    // The liveness phase.
    final Remainder remainder;
    /** Whether the leader is among those that stay broken. */
    final boolean leaderStaysBroken;

    /** How far the members are from each other. */
    final Ways ways;

    FaultPlan(final Mix mix, final SimRandom random) {
        final boolean isScripted = mix.has(Feature.OPERATOR_MISTAKES);
        membership = isScripted
                ? OperatorMistakes.NODES
                : mix.has(Feature.MEMBERSHIP_CHANGES)
                        ? MembershipPlan.draw(random)
                        : MembershipPlan.fixed(random.percent(70) ? 3 : 5);
        nodes = membership.nodes();
        disks = mix.has(Feature.FINITE_DISKS) ? DiskPlan.draw(random, nodes) : DiskPlan.UNLIMITED;
        // Finite disks take time to fill, and only the log fills them.
        final boolean isFinite = disks.isFinite();
        // The faults that are left out with changes assume three or more fixed members.
        final boolean isFixed = !membership.changes();
        final boolean hasOutages = mix.has(Feature.LONG_OUTAGES);
        final boolean fast = random.percent(hasOutages ? 85 : 25);
        heartbeatNs = (fast ? 10 : 50) * MILLISECOND;
        electionTimeoutNs = (fast ? 60 : 300) * MILLISECOND;
        durationNs = Math.max(
                random.between(isFixed ? 1_000 : 3_000, 5_000) * MILLISECOND + (isFinite ? 8 * SECOND : 0),
                hasOutages ? 3 * Outages.MAX_TIMEOUTS / 2 * electionTimeoutNs : 0);
        maxEntryBytes = !isFinite && random.percent(mix.has(Feature.CARRYING) ? 35 : 20) ? 100 * KIB : 2 * KIB;
        final int usualFileBytes =
                isFinite ? DiskPlan.FILE_BYTES : 2 * maxEntryBytes + (int) random.betweenByMagnitude(8 * KIB, 64 * KIB);
        pageCache = random.percent(10);

        clients = (int) random.between(1, 4);
        pipeline = random.percent(50) ? (int) random.betweenByMagnitude(1, 32) : 1;
        // A run with many clients or a long duration costs no more than another, unless its clients are slow already.
        final long leastMeanNs = Math.max(4 * MILLISECOND, mix.workloads() * durationNs / MOST_REQUESTS);
        requestMeanNs = random.betweenByMagnitude(leastMeanNs, Math.max(2 * leastMeanNs, 100 * MILLISECOND));
        final int usualPayloadBytes = isScripted
                ? maxEntryBytes
                : (int) random.betweenByMagnitude(8, random.percent(30) ? maxEntryBytes : 200);
        reconnectMeanNs = random.percent(40) ? random.betweenByMagnitude(100 * MILLISECOND, 2 * SECOND) : 0;
        transferPercent = random.percent(30) ? (int) random.between(1, 4) : 0;
        slowReaders = random.percent(15);
        readers = random.percent(40);

        leastDelayNs = random.betweenByMagnitude(20 * MICROSECOND, electionTimeoutNs / 100);
        mostDelayNs = leastDelayNs * random.betweenByMagnitude(1, 20);
        reorders = random.percent(30);
        lateFrames = random.percent(30);
        lossPerMillion = random.percent(40) ? (int) random.betweenByMagnitude(1_000, 200_000) : 0;
        duplicatesPerMillion = random.percent(30) ? (int) random.betweenByMagnitude(1_000, 300_000) : 0;
        damagedEntriesPerMillion = random.percent(15) ? 30_000 : 0;
        fullQueuePerMillion = random.percent(20) ? (int) random.betweenByMagnitude(1_000, 200_000) : 0;
        cutMeanNs = random.percent(60) ? random.betweenByMagnitude(2 * electionTimeoutNs, 4 * SECOND) : 0;
        cutLengthNs = random.betweenByMagnitude(electionTimeoutNs / 4, 6 * electionTimeoutNs);
        oneWayCuts = random.percent(50);
        partialCuts = random.percent(50);
        depositionMeanNs = random.percent(30) ? random.betweenByMagnitude(2 * electionTimeoutNs, 2 * SECOND) : 0;
        halfOpenPercent = random.percent(50) ? (int) random.between(10, 100) : 0;

        crashMeanNs = random.percent(60) ? random.betweenByMagnitude(electionTimeoutNs, 4 * SECOND) : 0;
        downNs = random.betweenByMagnitude(10 * MILLISECOND, 4 * electionTimeoutNs);
        crashWithinStepPercent = random.percent(70) ? (int) random.between(10, 90) : 0;
        crashWithinFlushPercent = random.percent(70) ? (int) random.between(10, 100) : 0;
        crashesOfAll = random.percent(30);
        stopMeanNs = random.percent(20) ? random.betweenByMagnitude(2 * electionTimeoutNs, 4 * SECOND) : 0;
        pauseMeanNs = random.percent(30) ? random.betweenByMagnitude(2 * electionTimeoutNs, 4 * SECOND) : 0;
        pauseLengthNs = random.betweenByMagnitude(electionTimeoutNs / 4, 4 * electionTimeoutNs);
        driftPerMillion = random.percent(30) ? random.between(0, 50_000) : 0;
        wallJumpMeanNs = random.percent(30) ? SECOND : 0;

        leastFlushNs = random.betweenByMagnitude(20 * MICROSECOND, 2 * MILLISECOND);
        mostFlushNs = leastFlushNs * random.betweenByMagnitude(1, 10);
        slowFlushPerMillion = random.percent(30) ? (int) random.betweenByMagnitude(1_000, 50_000) : 0;
        slowFlushNs = random.betweenByMagnitude(electionTimeoutNs / 4, 20 * electionTimeoutNs);
        filePreparationNs = random.percent(50) ? random.betweenByMagnitude(MILLISECOND, electionTimeoutNs) : 0;
        holes = random.percent(60);
        tornRecords = random.percent(50);
        failingFlushPerMillion = random.percent(10) ? 10_000 : 0;

        remainder = Remainder.values()[random.below(Remainder.values().length)];
        leaderStaysBroken = random.percent(60);

        shapes = random.percent(50);
        stallsPerMillion = random.percent(30) ? (int) random.betweenByMagnitude(100, 5_000) : 0;
        fullDiskMeanNs =
                !isFinite && random.percent(20) ? random.betweenByMagnitude(2 * electionTimeoutNs, 4 * SECOND) : 0;
        fullDiskLengthNs = random.betweenByMagnitude(electionTimeoutNs / 4, 6 * electionTimeoutNs);
        unreservedPercent = random.percent(50) ? (int) random.between(10, 90) : 0;
        flippedBitMeanNs = random.percent(20) ? random.betweenByMagnitude(200 * MILLISECOND, 3 * SECOND) : 0;
        wipeMeanNs = random.percent(isFixed ? 30 : 50) ? random.betweenByMagnitude(200 * MILLISECOND, 3 * SECOND) : 0;
        copyMeanNs = random.percent(30) ? random.betweenByMagnitude(100 * MILLISECOND, SECOND) : 0;
        mostTimeouts = !hasOutages && random.percent(15) ? 6 : 1;
        clockLieMeanNs = isFixed && random.percent(20) ? random.betweenByMagnitude(200 * MILLISECOND, 2 * SECOND) : 0;
        clockLieLengthNs = random.betweenByMagnitude(10 * MILLISECOND, 2 * SECOND);
        ways = new Ways(random, nodes, electionTimeoutNs, 2 * mostDelayNs + mostFlushNs);
        final boolean mayBeOld = mix.has(Feature.UPGRADES);
        upgrades = mayBeOld && random.percent(80);
        // The first level has a file format of its own, and the later ones differ mainly for streams.
        final int anyOldLevel = random.percent(mix.usesStreams() ? 20 : 65)
                ? Level.FIRST
                : Level.FIRST + random.below(Level.OLDEST - Level.FIRST);
        firstMaxLevel = mayBeOld && (!upgrades || random.percent(60)) ? Level.OLDEST : Level.NEWEST;
        raises = upgrades && random.percent(50);
        oldLevel = random.percent(50) && mayBeOld ? anyOldLevel : 0;
        final boolean trims = !isFinite && random.percent(80);
        fileBytes = trims && random.percent(80)
                ? 2 * maxEntryBytes + (int) random.betweenByMagnitude(KIB, 8 * KIB)
                : usualFileBytes;
        payloadBytes = trims ? Math.max(usualPayloadBytes, (int) random.between(100, 900)) : usualPayloadBytes;
        // Under a limit on the size, little is carried.
        final boolean limitsSize = trims && (!mix.has(Feature.CARRYING) || random.percent(30));
        retainBytes = limitsSize && !isScripted && random.percent(60)
                ? random.between(2, 6) * fileBytes
                : disks.retainBytes();
        // While a stream has messages, the leader trims 20 times in this period. The members agree on the log
        // only between two trims, so those must be two round trips apart.
        final long leastRetainMs = mix.usesStreams()
                ? 20
                        * Math.min(2 * electionTimeoutNs, 2 * ways.longestRoundTripNs() + 2 * mostDelayNs + mostFlushNs)
                        / MILLISECOND
                : 0;
        retainMs = trims && !isScripted && random.percent(20)
                ? Math.max(leastRetainMs, random.betweenByMagnitude(50, 2_000))
                : 0;
        trimPercent = trims && random.percent(60) ? (int) random.between(1, 4) : 0;
        shortDiskMeanNs = trims && random.percent(20) ? random.betweenByMagnitude(200 * MILLISECOND, 2 * SECOND) : 0;
        crowds = random.percent(15);
        retainFreeBytes = limitsSize || isScripted ? SimRoom.WANTED_FREE_BYTES : disks.retainFreeBytes();
        mixedRetention = isFixed && trims && random.percent(30);
        isCalm = !isScripted && random.percent(4);
    }

    /** The longest election timeout that a member may have. */
    long longestTimeoutNs() {
        return mostTimeouts * electionTimeoutNs;
    }

    /** The faults that are on. */
    @Override
    public String toString() {
        final StringJoiner text = new StringJoiner(" ");
        text.add(membership.toString());
        if (disks.isFinite()) {
            text.add(disks.toString());
        }
        text.add("electionTimeout=" + electionTimeoutNs / MILLISECOND + "ms");
        text.add("delay=" + leastDelayNs / MICROSECOND + ".." + mostDelayNs / MICROSECOND + "us");
        text.add("flush=" + leastFlushNs / MICROSECOND + ".." + mostFlushNs / MICROSECOND + "us");
        text.add("clients=" + clients + "x" + pipeline + (crowds ? "+crowds" : ""));
        text.add("payload=" + payloadBytes);
        addIf(text, "calm", isCalm ? 1 : 0);
        addIf(text, "pageCache", pageCache ? 1 : 0);
        addIf(text, "reconnects", reconnectMeanNs);
        addIf(text, "transfers", transferPercent);
        addIf(text, "slowReaders", slowReaders ? 1 : 0);
        addIf(text, "readers", readers ? 1 : 0);
        addIf(text, "reorders", reorders ? 1 : 0);
        addIf(text, "lateFrames", lateFrames ? 1 : 0);
        addIf(text, "farthest", ways.longestRoundTripNs());
        addIf(text, "loss", lossPerMillion);
        addIf(text, "duplicates", duplicatesPerMillion);
        addIf(text, "stalls", stallsPerMillion);
        addIf(text, "damagedEntries", damagedEntriesPerMillion);
        addIf(text, "fullQueues", fullQueuePerMillion);
        addIf(text, "cuts", cutMeanNs);
        addIf(text, "oneWay", cutMeanNs > 0 && oneWayCuts ? 1 : 0);
        addIf(text, "partial", cutMeanNs > 0 && partialCuts ? 1 : 0);
        addIf(text, "shapes", cutMeanNs > 0 && shapes ? 1 : 0);
        addIf(text, "depositions", depositionMeanNs);
        addIf(text, "halfOpen", halfOpenPercent);
        addIf(text, "crashes", crashMeanNs);
        addIf(text, "withinStep", crashMeanNs > 0 ? crashWithinStepPercent : 0);
        addIf(text, "withinFlush", crashMeanNs > 0 ? crashWithinFlushPercent : 0);
        addIf(text, "ofAll", crashMeanNs > 0 && crashesOfAll ? 1 : 0);
        addIf(text, "stops", stopMeanNs);
        addIf(text, "pauses", pauseMeanNs);
        addIf(text, "drift", driftPerMillion);
        addIf(text, "timeouts", mostTimeouts - 1);
        addIf(text, "wallJumps", wallJumpMeanNs);
        addIf(text, "clockLies", clockLieMeanNs);
        addIf(text, "slowFlushes", slowFlushPerMillion);
        addIf(text, "filePreparation", filePreparationNs);
        addIf(text, "holes", holes ? 1 : 0);
        addIf(text, "wipes", wipeMeanNs);
        addIf(text, "copies", copyMeanNs);
        addIf(text, "flippedBits", flippedBitMeanNs);
        addIf(text, "fullDisks", fullDiskMeanNs);
        addIf(text, "unreserved", slowFlushPerMillion > 0 ? unreservedPercent : 0);
        addIf(text, "torn", tornRecords ? 1 : 0);
        addIf(text, "failingFlushes", failingFlushPerMillion);
        text.add("maxLevel=" + firstMaxLevel + (oldLevel > 0 ? " oldLevel=" + oldLevel : ""));
        addIf(text, "upgrades", upgrades ? 1 : 0);
        addIf(text, "raises", raises ? 1 : 0);
        addIf(text, "file", fileBytes);
        addIf(text, "retainBytes", retainBytes);
        addIf(text, "retainMs", retainMs);
        addIf(text, "mixedRetention", mixedRetention ? 1 : 0);
        addIf(text, "trims", trimPercent);
        addIf(text, "shortDisks", shortDiskMeanNs);
        text.add("then=" + remainder + (leaderStaysBroken ? " with the leader" : ""));
        return text.toString();
    }

    private static void addIf(final StringJoiner text, final String name, final long value) {
        if (value > 0) {
            text.add(
                    value == 1
                            ? name
                            : name + "=" + (value >= MICROSECOND * MICROSECOND ? value / MILLISECOND + "ms" : value));
        }
    }
}

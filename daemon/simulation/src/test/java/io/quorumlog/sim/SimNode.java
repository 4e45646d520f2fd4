package io.quorumlog.sim;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.UsersState;
import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.BatchPart;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.Level;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.KnownPeers;
import io.quorumlog.replica.MemberSettings;
import io.quorumlog.replica.Replica;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.replica.ReplicaEnvironment;
import io.quorumlog.replica.ReplicaHost;
import io.quorumlog.replica.ReplicaSettings;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.ObservedEntry;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.table.Proposer;
import io.quorumlog.transaction.RunningTransactions;
import io.quorumlog.warmup.FakeAddresses;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One member: the production {@link Replica}, {@link ReplicaLog} and {@link Recovery} on a {@link SimDisk}, driven in
 * the order that Replica's Javadoc demands. What comes in waits in an inbox until the next turn, so that inputs come
 * together as they do on a busy loop, and pile up while the process is paused; sockets are then ready in any order, so
 * clients' requests may be read before the news that another leads. A crash may come between any two effects of a turn:
 * then an {@code Error} that nobody knows is thrown from the port, and the objects are never touched again.
 */
final class SimNode implements ReplicaHost {

    /** Of the newest files, a start reads so many. */
    private static final int FILES_READ = 2;

    private static final long LEAST_TURN_DELAY_NS = 1_000;
    private static final long MOST_TURN_DELAY_NS = 30_000;
    private static final long LONGEST_GATHERING_NS = 1_000_000;
    /** More than the largest load of a table takes in the smallest slices. */
    private static final int MOST_IDLE_TURNS = 5_000;

    private static final int NO_CRASH = -1;
    /** As many as nobody needs to hand over. */
    private static final int TRANSFER_TIMEOUTS = 4;

    private static final long MEAN_TO_NOTICE_NS = 20_000_000;

    /** The process ends at this effect. */
    private static final class CrashedHere extends Error {
        private static final long serialVersionUID = 1L;

        CrashedHere() {
            super("crashed", null, false, false);
        }
    }

    private final Simulation simulation;
    private final int id;
    private final SimRandom random;
    private final SimClock clock;
    private final SimDisk disk;
    private ReplicaConfig config;
    private int maxLevel;

    private int timeouts = 1;
    private boolean isAbsent;
    /** A spare runs only after an operator has set it up. */
    private boolean isCommissioned;
    /** Whether it was told that it was removed. It never starts again. */
    private boolean isRetired;
    /** Whether it was set up to bootstrap, although a member that it lists has a cluster. */
    private boolean lacksJoin;

    private final SimClusterSetting clusterSetting;
    private int directoryVersion;

    private Retained retained;
    private KnownPeers knownPeers = KnownPeers.NONE;
    private final RetentionNeedsConsent consent;
    private boolean isFiringTimers;
    private long latestStampMs;
    private NodeIdentity identity;
    private final FrameReader reader;
    private final UnsafeBuffer received;
    private final MemberWatch watch;
    private final SimTransport transport;

    private ReplicaLog log;
    private SimReads slowReads;
    private Replica replica;
    private SimClockLinks clocks;
    private int process;
    private int wipes;
    private int idleTurns;
    private long lastTurnNs;
    private boolean paused;
    private long progressNs;
    private boolean wasLeader;

    private long startOnHungDiskNs;
    private boolean stopping;
    /** Damage was met or found, and the next start is to read everything. */
    private boolean isLogToBeVerified;

    private boolean crashesWithinFlush;
    private int effectsLeft = NO_CRASH;
    private long turnAtNs = Long.MAX_VALUE;
    private boolean isTransferring;
    private long transferBeganNs;
    private long gatheringSinceNs = Long.MAX_VALUE;
    private final ArrayDeque<Runnable> peersInbox = new ArrayDeque<>();
    private final ArrayDeque<Runnable> clientsInbox = new ArrayDeque<>();
    private final boolean[] believedConnected;
    /** By member: what it spoke when it was connected last. */
    private final int[] theirLevels;

    private final int[] greetedWipes;

    private int toldLevel;
    private final List<SimConnection> clients = new ArrayList<>();

    SimNode(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        final FaultPlan plan = simulation.plan();
        final long offsetNs = random.between(-1_000_000_000_000L, 1_000_000_000_000L);
        final long driftPerMillion = random.between(-plan.driftPerMillion, plan.driftPerMillion);
        clock = new SimClock(
                simulation.queue(),
                offsetNs,
                driftPerMillion != 0 && simulation.happens(Fault.DRIFT) ? driftPerMillion : 0,
                random.between(0, 5_000));
        disk = new SimDisk(simulation, id, random.split());
        maxLevel = plan.firstMaxLevel;
        retained = new Retained(plan.retainBytes, plan.retainMs, plan.retainFreeBytes);
        consent = new RetentionNeedsConsent(id);
        clusterSetting = new SimClusterSetting(simulation, id, random);
        isCommissioned = plan.membership.founders().contains(id);
        config = config(1);

        final PeerLimits limits = new PeerLimits(plan.maxEntryBytes);
        reader = new FrameReader(limits);
        received = new UnsafeBuffer(new byte[limits.maxFrameBytes()]);
        watch = new MemberWatch(simulation, id);
        transport = new SimTransport(simulation, this, limits);
        believedConnected = new boolean[plan.nodes + 1];
        theirLevels = new int[plan.nodes + 1];
        greetedWipes = new int[plan.nodes + 1];
    }

    private ReplicaConfig config(final int timeouts) {
        final FaultPlan plan = simulation.plan();
        return new ReplicaConfig(
                id,
                clusterSetting.membership(),
                new FakeAddresses(),
                timeouts * plan.heartbeatNs,
                timeouts * plan.electionTimeoutNs,
                2 * plan.longestTimeoutNs(),
                plan.maxEntryBytes,
                maxLevel,
                retained,
                random.nextLong() | 1,
                random.nextLong(),
                "simulated",
                plan.pageCache ? "page-cache" : "fsync");
    }

    private ReplicaSettings replicaSettings() {
        return new ReplicaSettings(
                simulation.writerPlan().limits(),
                simulation.plan().disks.compaction(),
                simulation.has(Feature.FORWARDING) ? ForwardMode.ON : ForwardMode.OFF,
                false,
                simulation.writerPlan().batchPartBytes());
    }

    // Life and death.

    boolean isUp() {
        return replica != null;
    }

    /** Starts the process on what the disk kept, unless it runs. */
    void start() {
        if (isUp() || !isCommissioned || isRetired || isAbsent && !simulation.isHealed()) {
            return;
        }
        if (disk.room().isFull()) {
            trace("does not start: its disk is full", 0, null);
            simulation.reached(Outcome.FULL_DISK_REFUSED);
            simulation.faults().onDown(id);
            return;
        }
        process++;
        if (process == 1 && id == 1 && simulation.plan().mixedRetention && random.percent(70)) {
            simulation.queue().after(simulation.plan().durationNs / 3, this::beginLongAbsence);
        }
        if (simulation.plan().mostTimeouts > 1 && !simulation.isHealed() && simulation.happens(Fault.CHANGED_TIMEOUT)) {
            timeouts = random.percent(50) ? 1 : simulation.plan().mostTimeouts;
        }
        if (simulation.plan().upgrades && !simulation.isHealed() && simulation.happens(Fault.OTHER_PROGRAM)) {
            maxLevel = random.percent(40) ? Level.OLDEST : Level.NEWEST;
        }
        clusterSetting.onStart();
        if (simulation.plan().mixedRetention && !simulation.isHealed() && simulation.happens(Fault.CHANGED_RETENTION)) {
            final FaultPlan plan = simulation.plan();
            retained = new Retained(
                    plan.retainBytes * generosity(),
                    plan.retainMs * generosity(),
                    plan.retainFreeBytes * Math.min(1, generosity()));
        }

        config = config(timeouts);
        identity = new NodeIdentity(id, config.membership());
        paused = false;
        stopping = false;
        isTransferring = false;
        toldLevel = Level.FIRST;
        spare();
        simulation.defect().onRestart(disk.stream());
        try {
            final RecoveredLog recovered = recover();
            if (recovered == null) {
                return;
            }
            startOnHungDiskNs = disk.hangs() ? simulation.queue().nowNs() : startOnHungDiskNs;
            trace("starts: " + recovered.report().summary(), 0, null);
            simulation.reached(process == 1 ? Outcome.STARTED : Outcome.RESTARTED);
            final String repair = recovered.report().repair();
            if (repair != null && repair.startsWith("torn tail")) {
                simulation.reached(Outcome.TAIL_CUT);
            }
            disk.reopen(recovered);
            slowReads = simulation.has(Feature.DEFERRED_READS)
                    ? new SimReads(simulation, disk, random.split(), () -> clientInput(() -> {}))
                    : null;
            log = new ReplicaLog(slowReads == null ? disk : slowReads, recovered, identity);
            if (log.baseIndex() > 0) {
                simulation.reached(Outcome.BEGAN_LATE);
            }
            if (disk.isLossUnderWay() || disk.isCopied()) {
                disk.finishRepair();
            }
            simulation.invariants().onRestart(id, log.commitWatermark());
            simulation.invariants().member(id).joining(config.membership().isJoining());
            final SimRandom timeouts = random.split();
            replica = new Replica(
                    config,
                    log,
                    transport,
                    bound -> timeouts.between(0, bound - 1),
                    new ReplicaEnvironment(replicaSettings(), this, new SimListener(simulation, this)),
                    simulation.actions(),
                    clock.nowNs());
        } catch (final CrashedHere e) {
            throw new AssertionError("no crash is due in a start", e);
        }
        clocks = new SimClockLinks(simulation, this, replica);
        directoryVersion = directory().version();
        simulation.network().lookForPeers(id);
        wake();
    }

    /** Sets up a spare and starts it. */
    void commission() {
        if (!isCommissioned) {
            isCommissioned = true;
            clusterSetting.onCommissioned();
            start();
        }
    }

    /** Sets up a spare as if it were a founder, and starts it. */
    void startWithoutJoin(final Membership cluster) {
        isCommissioned = true;
        lacksJoin = true;
        clusterSetting.set(cluster);
        start();
    }

    /** Loses its disk, and keeps the settings of a founder. */
    void wipeWithoutJoin() {
        final Membership cluster = clusterSetting.membership();
        wipe();
        lacksJoin = true;
        clusterSetting.set(cluster);
    }

    /** Its machine is down until everything is healed. */
    void goAway() {
        if (isUp()) {
            isAbsent = true;
            crash("its machine fails");
        }
    }

    private void beginLongAbsence() {
        if (!simulation.isHealed() && simulation.happens(Fault.LONG_ABSENCE)) {
            isAbsent = true;
            final boolean forget = random.percent(50) && simulation.happens(Fault.LOST_PEERS_FILE);
            for (int member = 1; member <= simulation.plan().nodes; member++) {
                simulation.node(member).crash("member " + id + " goes down for long");
                if (forget) {
                    simulation.node(member).forgetPeers();
                }
            }
        }
    }

    private void forgetPeers() {
        knownPeers = KnownPeers.NONE;
        consent.onDiskLost();
    }

    /** A factor for a retention setting; 0 turns it off. */
    private int generosity() {
        return random.percent(20) ? 0 : (int) random.between(1, 2);
    }

    /** It writes a TRIM entry as the leader. Only timers trim by the settings. */
    void onTrimWritten(final long firstIndex, final boolean keepsPlain) {
        final DiskPlan disks = simulation.plan().disks;
        final boolean lacksRetention = disks.isFinite() && !disks.hasRetention();
        if (lacksRetention) {
            simulation.diskRules().onTrimWritten(simulation.invariants().member(id), firstIndex);
        }
        final ObservedEntry lastDeleted =
                keepsPlain ? null : simulation.invariants().lastDeletedBy(id, firstIndex);
        if (lastDeleted == null) {
            return;
        }
        if (lastDeleted.index() < log.firstIndex()) {
            simulation.reached(Outcome.CARRIED_ENTRIES_TRIMMED);
        }
        if (!isFiringTimers || lacksRetention) {
            simulation.plainTrims().onDeleted(id, lastDeleted.index());
            return;
        }
        if (disks.isFinite()) {
            simulation.reached(Outcome.RETENTION_FREED_A_FINITE_DISK);
        }
        boolean wasAnyLow = false;
        boolean wasAnyFull = false;
        for (int member = 1; member <= simulation.plan().nodes; member++) {
            wasAnyLow |= simulation.node(member).disk().room().wasShort();
            wasAnyFull |= simulation.node(member).disk().room().wasFull();
        }
        final boolean isFullOfMessages =
                disks.isFinite() && simulation.invariants().committed().isMostlyMessagesFrom(log.baseIndex() + 1);
        consent.onTrim(
                simulation
                        .invariants()
                        .memberships()
                        .of(simulation.invariants().member(id))
                        .voters(),
                retained,
                log,
                lastDeleted.timestampMs(),
                latestStampMs,
                new RetentionNeedsConsent.Disks(wasAnyLow, wasAnyFull, isFullOfMessages));
    }

    /** The time by which it stamps entries. */
    void onStamp(final long stampMs) {
        latestStampMs = Math.max(latestStampMs, stampMs);
    }

    /**
     * Null if the log is damaged, and the process dies over it, or ends: then somebody restores what is damaged, or has
     * the member start on an empty disk.
     */
    private RecoveredLog recover() {
        try {
            final int filesRead = isLogToBeVerified ? Integer.MAX_VALUE : FILES_READ;
            final RecoveredLog recovered = disk.isLossUnderWay()
                    ? Recovery.recoverCut(disk.storedFiles(), identity)
                    : Recovery.recover(disk.storedFiles(), identity, filesRead);
            isLogToBeVerified = false;
            if (recovered.report().unread() > 0) {
                simulation.reached(Outcome.FILES_LEFT_UNREAD);
            }
            disk.deleteBefore(recovered);
            if (disk.isDamaged()) {
                verify(recovered.report().unread());
            }
            if (disk.isLossUnderWay() && simulation.defect().remembersLoss()) {
                return recovered.withLostEntries();
            }
            return disk.isCopied() && simulation.defect().knowsCopies() ? recovered.asCopy() : recovered;
        } catch (final DamagedLogException e) {
            if (!disk.isDamaged()) {
                throw e;
            }
            if (e.lastIntactIndex() > 0 && random.percent(60)) {
                cutOff(e);
                if (random.percent(70) && clusterSetting.membership().equals(config.membership())) {
                    return recover();
                }
                trace("dies before it has written that down", 0, null);
                simulation.faults().onDown(id);
                return null;
            }
            trace("does not start: " + e.getMessage(), 0, null);
            simulation.reached(Outcome.DAMAGE_REFUSED);
            if (random.percent(50)) {
                disk.mend();
            } else {
                loseDisk();
            }
            simulation.faults().onDown(id);
            return null;
        }
    }

    /** What was not read is verified while the member runs: before it comes upon the damage, or not. */
    private void verify(final int files) {
        try {
            Recovery.verify(disk.storedFiles(), files, identity);
        } catch (final DamagedLogException e) {
            trace("has not read what is damaged: " + e.getMessage(), 0, null);
            simulation.reached(Outcome.DAMAGE_UNREAD);
            isLogToBeVerified = random.percent(50);
            return;
        }
        throw new BrokenInvariant("DamageIsNamed", "member " + id + " comes up on a damaged log");
    }

    /** What is damaged is set aside. Should the process die before it has written that down, the next one goes on with it. */
    private void cutOff(final DamagedLogException damage) {
        trace("cuts off what is damaged: " + damage.getMessage(), 0, null);
        simulation.reached(Outcome.DAMAGE_CUT_OFF);
        disk.cutOff(damage.position());
        watch.onLoss();
        clusterSetting.onDataLost();
        wipes++;
    }

    /** The process is gone at once. */
    void crash(final String why) {
        if (!isUp()) {
            return;
        }
        trace("crashes: " + why, 0, null);
        observe();
        die();
    }

    private void die() {
        replica.flushTrace();
        replica = null;
        watch.onEnd();
        turnAtNs = Long.MAX_VALUE;
        peersInbox.clear();
        clientsInbox.clear();
        Arrays.fill(believedConnected, false);
        disk.crash();
        simulation.network().onCrash(id);
        for (final SimConnection client : clients) {
            client.onNodeGone();
        }
        clients.clear();
        simulation.faults().onDown(id);
    }

    /** The process is gone, and its disk with it: it will come up on an empty one. */
    void wipe() {
        trace("loses its disk", 0, null);
        crash("its disk is lost");
        loseDisk();
    }

    /** The process is gone, and then somebody deletes one of its files. */
    void loseFile() {
        crash("a file is deleted");
        disk.loseFile();
    }

    /** The process is gone, and comes up on its disk as it was once. */
    void restoreCopy() {
        trace("has its disk replaced by an older copy", 0, null);
        crash("its disk is replaced");
        disk.restoreCopy();
        watch.onCopy();
        clusterSetting.onDataLost();
        wipes++;
    }

    private void loseDisk() {
        disk.wipe();
        forgetPeers();
        watch.onWipe();
        clusterSetting.onDataLost();
        wipes++;
    }

    /** How often the member forgot what it had promised. */
    int wipes() {
        return wipes;
    }

    /** The process dies when it has had so many more effects. */
    void crashAfterEffects(final int effects) {
        if (isUp()) {
            effectsLeft = effects;
        }
    }

    /** The process dies while the next flush is under way. */
    void crashWithinFlush() {
        crashesWithinFlush = isUp();
    }

    /** Whether it is to die within the flush that begins; once. */
    boolean takeCrashWithinFlush() {
        final boolean crashes = crashesWithinFlush;
        crashesWithinFlush = false;
        return crashes;
    }

    /** Asks the process to hand over and end, as SIGTERM does. */
    void stop() {
        clientInput(() -> {
            trace("is asked to stop", 0, null);
            stopping = true;
            replica.beginShutdown();
        });
    }

    /** Its disk is full. What reserves room comes to know it, and has the process hand over and end. */
    void fillDisk() {
        disk.room().fill();
        simulation.queue().after(random.waitNs(MEAN_TO_NOTICE_NS), () -> {
            if (disk.room().isFull() && isUp() && !stopping) {
                simulation.reached(Outcome.ENDED_ON_FULL_DISK);
                stop();
            }
        });
    }

    /** Everything is as it should be from now on: no crash is to come, and who is down or paused goes on. */
    void heal() {
        spare();
        disk.heal();
        clock.heal();
        resume();
        commission();
        start();
    }

    private void spare() {
        effectsLeft = NO_CRASH;
        crashesWithinFlush = false;
    }

    /** Stops the process, as SIGSTOP does; the disk goes on with what it has begun. */
    void pause() {
        if (isUp() && !paused) {
            trace("pauses", 0, null);
            paused = true;
        }
    }

    void resume() {
        if (isUp() && paused) {
            trace("resumes", 0, null);
            // A leader that is being removed may abort an overdue transfer and start the next one in the same turn.
            isTransferring &= !simulation.plan().membership.changes();
            paused = false;
            progressNs = simulation.queue().nowNs();
            wake();
        }
    }

    /** A network that loses or reorders single frames, as TCP does not, can make forwarding start over without end. */
    void onChannelClosed() {
        final FaultPlan plan = simulation.plan();
        if (!simulation.isHealed() && (plan.lossPerMillion > 0 || plan.reorders || plan.lateFrames)) {
            progressNs = simulation.queue().nowNs();
        }
    }

    /** When it last resumed, found a leader, stepped down or loaded a part of its table; the current time while it is paused. */
    long waitsSinceNs() {
        return paused ? simulation.queue().nowNs() : progressNs;
    }

    long startOnHungDiskNs() {
        return startOnHungDiskNs;
    }

    SimClock clock() {
        return clock;
    }

    SimDisk disk() {
        return disk;
    }

    @Override
    public DiskSpace diskSpace() {
        return disk.room();
    }

    // Inputs.

    /** A frame has arrived; {@code damaged} if the network flipped a bit of it. */
    void onFrame(final int from, final byte[] frame, final boolean damaged) {
        peerInput(() -> readFrame(from, frame, damaged));
    }

    private void readFrame(final int from, final byte[] frame, final boolean damaged) {
        trace(damaged ? "receives damaged from" : "receives from", from, frame);
        received.putBytes(0, frame);
        simulation.defect().onReceive(this, received, frame.length);
        try {
            final int length = reader.frameLength(received, 0, frame.length);
            final PeerMessage message = reader.message(received, 0, length);
            final long lastIndex = log.lastIndex();
            replica.onPeerMessage(from, message);
            if (message instanceof BatchPart && log.lastIndex() > lastIndex) {
                simulation.reached(Outcome.BATCH_ASSEMBLED);
            }
        } catch (final ProtocolException e) {
            if (!damaged) {
                throw e;
            }
            simulation.network().breakConnection(id, from);
        } finally {
            received.setMemory(0, frame.length, (byte) 0xA5); // A view that somebody kept shows nonsense from now on.
        }
    }

    /** A connection to another member stands or is gone. */
    void onConnection(final int other, final boolean up) {
        peerInput(() -> setConnected(other, up));
    }

    private void setConnected(final int other, final boolean up) {
        if (believedConnected[other] != up) {
            trace(up ? "is connected to" : "loses", other, null);
            believedConnected[other] = up;
            simulation.invariants().member(id).connected(other, up);
            progressNs =
                    up && other == replica.sessions().node().ports().consensus().leaderId()
                            ? simulation.queue().nowNs()
                            : progressNs;
            clocks.onConnection(other, up);
            replica.onPeerConnection(other, up);
        }
    }

    /** Another node's handshake says that this one was removed. */
    void onToldOfRemoval(final int reporter) {
        peerInput(() -> replica.onRemoved(reporter));
    }

    /** Does what {@code PeerLinks} does: dials new peers, and tells and disconnects removed ones. */
    private void followDirectory() {
        for (int other = 1; other < believedConnected.length; other++) {
            if (believedConnected[other] && directory().isRemoved(other)) {
                if (simulation.network().reaches(id, other) && random.percent(80)) {
                    simulation.node(other).onToldOfRemoval(id);
                }
                simulation.network().breakConnection(id, other);
                setConnected(other, false);
                wake();
            }
        }
        if (directory().version() != directoryVersion
                && simulation.plan().membership.changes()) {
            directoryVersion = directory().version();
            simulation.network().lookForPeers(id);
        }
    }

    /** A new connection stands; the one before may have gone unnoticed. */
    void onReconnection(final int other, final MemberSettings settings, final int theirWipes) {
        onConnection(other, false);
        peerInput(() -> {
            theirLevels[other] = settings.speaks();
            greetedWipes[other] = theirWipes;
            consent.onGreeting(other, settings);
            simulation
                    .invariants()
                    .onHandshake(
                            id,
                            other,
                            settings.blank() && simulation.node(other).wipes() == theirWipes);
            replica.onPeerGreeting(other, settings);
            if (settings.blank()
                    && role() == RoleKind.LEADER
                    && directory().members().isVoter(other)) {
                simulation.faults().onBlankVoter(this);
            }
        });
        onConnection(other, true);
    }

    /** How many disks another member had lost when it last greeted this one. */
    int greetedWipes(final int other) {
        return greetedWipes[other];
    }

    /** What its handshake says. */
    MemberSettings settings() {
        return replica.settings();
    }

    /** Whether it would have nothing to do with a member that speaks no more than this. */
    boolean refuses(final int level) {
        return replica.levelRefusal(level, level) != null;
    }

    String reclaimCommand() {
        return replica.figures().status().space().releasedBy();
    }

    NodeStatus.Gathering gathering() {
        return replica.figures().status().space().gathering();
    }

    /** The highest level that another member allowed in its last handshake. */
    int levelOf(final int other) {
        return theirLevels[other];
    }

    /** Somebody starts the newer program. */
    void upgrade() {
        maxLevel = Level.NEWEST;
        crash("is upgraded");
    }

    /** The cluster's level has risen, perhaps: who does not speak it can't take part any more. */
    private void refuseOldMembers() {
        if (replica.neededLevel() == toldLevel) {
            return;
        }
        toldLevel = replica.neededLevel();
        for (int other = 1; other < believedConnected.length; other++) {
            if (believedConnected[other] && refuses(theirLevels[other])) {
                simulation.network().breakConnection(id, other);
            }
        }
    }

    boolean believesConnected(final int other) {
        return believedConnected[other];
    }

    /** Another member asks for this one's clock, or tells its own: read in the next turn, for which nobody is woken. */
    void onClockFrame(final int from, final byte[] frame, final boolean isHonest) {
        if (isUp()) {
            peersInbox.add(() -> clocks.onFrame(from, frame, isHonest));
        }
    }

    /** A client's connection has something for this process, if it lives, in its next turn. */
    void clientInput(final Runnable input) {
        if (isUp()) {
            clientsInbox.add(input);
            wake();
        }
    }

    private void peerInput(final Runnable input) {
        if (isUp()) {
            peersInbox.add(input);
            if (!replica.isQuiescent()) {
                wake();
            }
        }
    }

    /** Opens a session; null if nobody listens. */
    Replica accept(final SimConnection client) {
        if (!isUp()) {
            return null;
        }
        clients.add(client);
        return replica;
    }

    void forget(final SimConnection client) {
        clients.remove(client);
    }

    /** A turn is due soon. */
    void wake() {
        turnAt(simulation.queue().nowNs() + random.between(LEAST_TURN_DELAY_NS, MOST_TURN_DELAY_NS));
    }

    private void turnAt(final long timeNs) {
        if (timeNs >= turnAtNs || !isUp()) {
            return;
        }
        turnAtNs = timeNs;
        simulation.queue().at(timeNs, () -> {
            if (turnAtNs == timeNs && isUp() && !paused) {
                turnAtNs = Long.MAX_VALUE;
                turn();
            } else if (turnAtNs == timeNs) {
                turnAtNs = Long.MAX_VALUE;
            }
        });
    }

    // The turn.

    /** Runs a client's requests. A trim that they cause is not the node's own, even if its timers have let them go on. */
    int serve(final IntSupplier requests) {
        final boolean wasFiringTimers = isFiringTimers;
        isFiringTimers = false;
        final int consumed = requests.getAsInt();
        isFiringTimers = wasFiringTimers;
        return consumed;
    }

    private void turn() {
        try {
            isFiringTimers = false;
            clocks.time();
            replica.onDurable(disk.reportedSeq(), disk.flushedSeq());
            final boolean clientsFirst = random.percent(50);
            runAll(clientsFirst ? clientsInbox : peersInbox);
            runAll(clientsFirst ? peersInbox : clientsInbox);
            isFiringTimers = true;
            replica.fireTimers();
            isFiringTimers = false;
            clocks.fireTimers();
            replica.sendPending();
            followDirectory();
            if (!replica.isBatching()) {
                disk.requestFlush(replica.needsDiskFlush());
            }
            replica.answerClients();
            if (slowReads != null) {
                slowReads.endIteration();
            }
        } catch (final CrashedHere e) {
            observe();
            die();
            return;
        } catch (final StorageException e) {
            final boolean damage = e instanceof DamagedLogException;
            if (damage ? !disk.isDamaged() : !disk.room().isFull()) {
                throw e;
            }
            trace("ends: " + e.getMessage(), 0, null);
            simulation.reached(damage ? Outcome.DAMAGE_MET : Outcome.ROOM_USED_UP);
            isLogToBeVerified |= damage;
            observe();
            die();
            return;
        }
        observe();
        watch.onLog(log);
        if (hasStagedBatch()) {
            // The table is ahead of the log until the batch is appended or discarded.
            simulation.reached(Outcome.TRANSACTION_SUSPENDED);
            if (slowReads != null
                    && replica.sessions().node().connections().values().stream().anyMatch(SimNode::holdsTableForDisk)) {
                throw new BrokenInvariant(
                        "OnlyReadersWait", "a transaction holds the table while it waits for the disk");
            }
            simulation.faults().onSuspendedTransaction(this);
        } else {
            watch.onTable(replica.table());
            progressNs = replica.table().isLoading() && !disk.hangs()
                    ? simulation.queue().nowNs()
                    : progressNs;
        }
        watch.onMembership(log.membership(), directory().settled());
        refuseOldMembers();
        checkThatTransfersEnd();
        checkThatGatheringEnds();
        if (isRetired || stopping && replica.isShutdownReady()) {
            crash("stopped");
            return;
        }
        checkThatItSleeps();
        if (replica.deadlineNs() < Long.MAX_VALUE) {
            final long dueNs = clock.simulationTimeNs(replica.deadlineNs());
            turnAt(Math.max(dueNs, simulation.queue().nowNs()) + LEAST_TURN_DELAY_NS);
        }
    }

    /** A node that only waits, for example for its disk, must not keep its event loop running. */
    private void checkThatItSleeps() {
        idleTurns = simulation.queue().nowNs() - lastTurnNs > MOST_TURN_DELAY_NS ? 0 : idleTurns + 1;
        lastTurnNs = simulation.queue().nowNs();
        if (idleTurns > MOST_IDLE_TURNS) {
            throw new BrokenInvariant(
                    "LoopSleeps", "member " + id + " has run " + idleTurns + " iterations in a row without an effect");
        }
    }

    /** A leader gives up after an election timeout a step, by its own clock. */
    private void checkThatTransfersEnd() {
        final long now = clock.nowNs();
        if (!isTransferring || !replica.isTransferring()) {
            transferBeganNs = now;
        } else if (now - transferBeganNs > TRANSFER_TIMEOUTS * config.electionTimeoutNs()) {
            throw new BrokenInvariant(
                    "TransfersEnd", "member " + id + " hands over for " + (now - transferBeganNs) / 1_000_000 + " ms");
        }
        isTransferring = replica.isTransferring();
    }

    /** A leader that holds entries back has a turn due within a millisecond of the first, and holds no vote back. */
    private void checkThatGatheringEnds() {
        if (!replica.isBatching()) {
            gatheringSinceNs = Long.MAX_VALUE;
            return;
        }
        simulation.reached(Outcome.ENTRIES_GATHERED);
        gatheringSinceNs = Math.min(gatheringSinceNs, clock.nowNs());
        final long heldNs = Math.max(clock.nowNs(), replica.deadlineNs()) - gatheringSinceNs;
        if (heldNs > LONGEST_GATHERING_NS || replica.hasUnflushedHardState()) {
            throw new BrokenInvariant("GatheringEnds", "member " + id + " holds records for " + heldNs + " ns");
        }
    }

    private static void runAll(final ArrayDeque<Runnable> inbox) {
        while (!inbox.isEmpty()) {
            inbox.poll().run();
        }
    }

    /** Tells the invariants what it has committed. */
    void observe() {
        watch.onCommit(replica.commitIndex());
    }

    /** A record or a message is about to leave the process: the place to die at, if one is chosen. */
    void onEffect() {
        idleTurns = 0;
        if (effectsLeft == NO_CRASH) {
            return;
        }
        if (effectsLeft-- == 0 && simulation.happens(Fault.CRASH_WITHIN_STEP)) {
            trace("crashes within a step", 0, null);
            throw new CrashedHere();
        }
    }

    // The surroundings.

    @Override
    public boolean isEncrypted(final int member) {
        return false;
    }

    @Override
    public boolean isOnPageCache(final int member) {
        return simulation.plan().pageCache;
    }

    @Override
    public int maxPeers() {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean hasHeapForSessions(final int count) {
        return true;
    }

    @Override
    public void beforeTableGrowth(final long bytes) {}

    @Override
    public void beforeBlankStateEnds(final int leaderId) {}

    @Override
    public boolean isConnected(final int member) {
        return believedConnected[member];
    }

    @Override
    public long clientConnections() {
        return clients.size();
    }

    @Override
    public long flushesTotal() {
        return disk.flushesTotal();
    }

    @Override
    public long epochMicros() {
        return 1_000 * clock.wallClockMs();
    }

    @Override
    public AccessPolicy accessPolicy() {
        return simulation.has(Feature.FORWARDING) ? SimGuest.policyOf(id()) : AccessPolicy.OPEN;
    }

    @Override
    public void onRemoved(final int reporter) {
        if (!simulation.invariants().memberships().committed().removed().contains(id)) {
            throw new BrokenInvariant("ToldTruth", "member " + id + " is told by " + reporter + " that it was removed");
        }
        trace("is told that it was removed by", reporter, null);
        simulation.reached(Outcome.REMOVED_MEMBER_STOPPED);
        isRetired = true;
    }

    @Override
    public KnownPeers knownPeers() {
        return knownPeers;
    }

    @Override
    public void save(final KnownPeers known) {
        knownPeers = known;
    }

    @Override
    public PendingText metrics() {
        return () -> new byte[0];
    }

    void onRole(final RoleKind role, final long term, final int leaderId, final String reason) {
        trace("is " + role + " in term " + term + ": " + reason, leaderId, null);
        progressNs = leaderId != 0 || wasLeader ? simulation.queue().nowNs() : progressNs;
        wasLeader = role == RoleKind.LEADER;
        if (lacksJoin && role != RoleKind.FOLLOWER && log().lastIndex() == 0) {
            throw new BrokenInvariant("NoSecondCluster", "the empty node " + id + " campaigns to bootstrap a cluster");
        }
        if (role != RoleKind.LEADER && hasStagedBatch()) {
            simulation.reached(Outcome.DEPOSED_DURING_TRANSACTION);
        }
        observe(); // What was committed in the role before.
        watch.onRole(role, term);
        watch.onVoteInMemory(replica.votedFor());
    }

    // What others ask.

    int id() {
        return id;
    }

    long commitIndex() {
        return replica.commitIndex();
    }

    private static boolean holdsTableForDisk(final CommandContext client) {
        return RunningTransactions.holdsTable(client) && client.diskWait().isWaiting();
    }

    private boolean hasStagedBatch() {
        if (!isUp()
                || !(simulation.has(Feature.TRANSACTIONS)
                        || simulation.has(Feature.TRACKED_JOBS)
                        || simulation.has(Feature.PIPELINES)
                        || simulation.has(Feature.WORKERS))) {
            return false;
        }
        try {
            final Field proposer = Replica.class.getDeclaredField("proposer");
            proposer.setAccessible(true);
            return ((Proposer) proposer.get(replica)).staged().isOpen();
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isTableReady() {
        return replica.table().isReady();
    }

    RoleKind role() {
        return replica.role();
    }

    long term() {
        return replica.term();
    }

    /** What is seen of it. */
    MemberWatch watch() {
        return watch;
    }

    PeerDirectory directory() {
        return replica.directory();
    }

    ReplicaLog log() {
        return log;
    }

    void trace(final String what, final int peer, final byte[] frame) {
        simulation.trace(id, what, peer, 0, 0, frame);
    }

    /** Simulated disks damage no flushed record. */
    @Override
    public void onDamage(final DamagedLogException damage) {
        throw damage;
    }

    @Override
    public UsersState usersState() {
        return UsersState.NONE;
    }
}

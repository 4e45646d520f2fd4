package io.quorumlog.sim;

import io.quorumlog.codec.record.Level;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.TraceOutput;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.ClientRequest;
import io.quorumlog.sim.invariant.Invariants;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One run: a cluster, its clients and its faults, from one seed and one {@link Mix}.
 *
 * <p>There is one queue of events, ordered by time and then by the order in which they were added, and one source of
 * chance. The <em>safety phase</em> lasts as long as the plan says; anything may happen in it, and the invariants are
 * checked with each observation. The <em>liveness phase</em> has parts, each of a bounded number of election timeouts.
 * If members are blank, they are first brought up to date. Then a majority is healed and a minority is not: the
 * majority must come to serve, and keep its leader. At last everything is healed, and the cluster must come to rest:
 * the same leader still, all logs equal and committed, an append answered, and no request left without an answer. Then
 * the leader dies, and must soon have a successor.
 *
 * <p>Draws nothing from outside: run twice, it does the same to the last byte.
 */
final class Simulation {
    private static final int LIVENESS_TIMEOUTS = 12;
    private static final int SETTLING_TIMEOUTS = 4;
    private static final int OPERATORS = 2;
    private static final int STREAM_CLIENTS = 4;
    private static final int SUCCESSION_TIMEOUTS = 4;
    private static final int SUCCESSION_ROUND_TRIPS = 6;
    private static final long LOOK_NS = 5_000_000;
    private static final long TWO_PASSES_NS = 2_500_000_000L;
    /** Of an election timeout: so long an answer may take where a blank member has to ask others before it votes. */
    private static final double BLANK_SHARE = 0.45;
    /** Of an election timeout: so long an answer may take for members to elect. */
    private static final double SOUND_SHARE = 0.9;

    /** So many events were to be run. */
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Ended() {
            super("ended", null, false, false);
        }
    }

    private final long seed;
    private final Mix mix;
    private final Defect defect;
    private final Omissions omissions;
    private final Tally tally = new Tally();
    private TraceOutput actions;
    private final FaultPlan plan;
    private final EventQueue queue = new EventQueue();
    private final Trace trace = new Trace();
    private final Invariants invariants;
    private final SimNetwork network;
    private final Faults faults;
    private final SimNode[] nodes;
    private final SimClient[] clients;
    private final WriterPlan writerPlan;
    private final List<SimWriter> writers = new ArrayList<>();
    private final List<SimFreshReader> freshReaders = new ArrayList<>();
    private final List<SimStreamClient> streamClients = new ArrayList<>();
    private final List<SimGroupClient> groupClients = new ArrayList<>();
    private final List<SimQueueClient> queueClients = new ArrayList<>();
    private final List<SimKeyClient> keyClients = new ArrayList<>();
    private final List<SimRuleClient> ruleClients = new ArrayList<>();
    private final List<SimTrackedJobs> trackedJobs = new ArrayList<>();
    private final List<SimWorker> workers = new ArrayList<>();
    private final List<SimBacklogClient> backlogClients = new ArrayList<>();
    private final List<SimScheduleClient> scheduleClients = new ArrayList<>();
    private final List<SimTransactionClient> transactionClients = new ArrayList<>();
    private final List<SimSequenceClient> sequenceClients = new ArrayList<>();
    private final List<SimOperator> operators = new ArrayList<>();
    private final MembershipLiveness membershipLiveness;
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimCarryingClient> carriers = new ArrayList<>();
    private final List<SimProtectionClient> protectors = new ArrayList<>();
    private final DiskRules diskRules;
    private final StallRule stalls = new StallRule();
    private final PlainTrimRule plainTrims = new PlainTrimRule();

    private final SimRandom laterClients;
    private int lastClientId;
    private boolean healed;
    private long step;
    private long lastStep = Long.MAX_VALUE;
    private int occurrences;
    private long nextRequestNumber;

    Simulation(final long seed, final Mix mix) {
        this(seed, mix, Defect.NONE, Omissions.NONE);
    }

    /**
     * @param defect a mistake that the run should find
     * @param omissions what does not happen, though the seed says so
     */
    Simulation(final long seed, final Mix mix, final Defect defect, final Omissions omissions) {
        this.seed = seed;
        this.mix = mix;
        this.defect = defect;
        this.omissions = omissions;
        final SimRandom random = new SimRandom(seed);
        plan = new FaultPlan(mix, random.split());
        invariants = new Invariants(plan.nodes, plan.membership.founders());
        network = new SimNetwork(this, random.split());
        faults = new Faults(this, random.split());
        nodes = new SimNode[plan.nodes];
        for (int i = 0; i < nodes.length; i++) {
            nodes[i] = new SimNode(this, i + 1, random.split());
        }
        clients = new SimClient[plan.clients];
        for (int i = 0; i < clients.length; i++) {
            clients[i] = new SimClient(this, i + 1, random.split());
        }
        writerPlan = WriterPlan.draw(mix, plan.maxEntryBytes, random.split());
        if (has(Feature.GATHERING)) {
            // Clocks drift by up to 5%.
            invariants.copies().allowGathering(writerPlan.limits().gatherAfterMs() * 900_000, queue::nowNs);
        }
        int id = clients.length;
        while (writers.size() < writerPlan.writers()) {
            writers.add(new SimWriter(this, ++id, random.split()));
        }
        while (freshReaders.size() < writerPlan.freshReaders()) {
            freshReaders.add(new SimFreshReader(this, ++id, random.split()));
        }
        if (has(Feature.FAST_FAILOVERS)) {
            queue.at(0, new SimFailovers(this, ++id, random.split())::step);
        }
        while (plan.membership.changes() && operators.size() < OPERATORS) {
            operators.add(new SimOperator(this, ++id, random.split()));
        }
        while (has(Feature.STREAMS) && streamClients.size() < STREAM_CLIENTS) {
            streamClients.add(new SimStreamClient(this, ++id, streamClients.size() % 2 == 1, random.split()));
        }
        while (has(Feature.GROUPS) && groupClients.size() < STREAM_CLIENTS) {
            groupClients.add(new SimGroupClient(this, ++id, random.split()));
        }
        while (has(Feature.TRANSACTIONS) && transactionClients.size() < STREAM_CLIENTS) {
            transactionClients.add(new SimTransactionClient(this, ++id, transactionClients.isEmpty(), random.split()));
        }
        while (has(Feature.PIPELINES) && sequenceClients.size() < STREAM_CLIENTS) {
            sequenceClients.add(new SimSequenceClient(this, ++id, random.split()));
        }
        if (has(Feature.FORWARDING) && mix.usesStreams()) {
            queue.at(0, new SimGuest(this, ++id, random.split())::step);
        }
        if (plan.disks.isFinite()) {
            producers.add(new SimProducer(this, ++id, random.split()));
        }
        if (has(Feature.BACKUPS)) {
            queue.at(0, new SimBackup(this, ++id, random.split())::step);
        }
        if (has(Feature.LONG_OUTAGES)) {
            new Outages(this, random.split()).start();
        }
        while (has(Feature.QUEUES) && queueClients.size() < STREAM_CLIENTS) {
            queueClients.add(new SimQueueClient(this, ++id, random.split()));
        }
        while (has(Feature.BACKLOGS) && backlogClients.size() < STREAM_CLIENTS) {
            invariants.backlogs().use(writerPlan.limits().tableBytes());
            backlogClients.add(new SimBacklogClient(this, ++id, random.split()));
        }
        if (has(Feature.QUEUES)) {
            scheduleClients.add(new SimScheduleClient(this, ++id, random.split()));
        }
        if (has(Feature.WORKERS)) {
            queue.at(0, new SimCrashingWorker(this, ++id, random.split())::step);
        }
        while (has(Feature.WORKERS) && workers.size() < STREAM_CLIENTS) {
            workers.add(new SimWorker(this, ++id, random.split()));
        }
        if (has(Feature.KEYED_JOBS)) {
            keyClients.add(new SimKeyClient(this, ++id, random.split()));
        }
        if (has(Feature.RECURRING_MODES)) {
            ruleClients.add(new SimRuleClient(this, ++id, random.split()));
        }
        if (has(Feature.JOB_ACTIONS)) {
            queue.at(0, new SimJobOperator(this, ++id, random.split())::step);
        }
        if (has(Feature.TRACKED_JOBS)) {
            trackedJobs.add(new SimTrackedJobs(this, id + 1, random.split()));
            id += SimTrackedJobs.CLIENTS;
        }
        if (has(Feature.FAILURE_RECORDS)) {
            invariants
                    .failureRecords()
                    .use(writerPlan.limits().tableBytes(), writerPlan.hasSmallTable(), plan.disks.isFinite());
            queue.at(0, new SimFailingWorker(this, ++id, random.split())::step);
        }
        if (has(Feature.CARRYING)) {
            queue.at(0, new SimPlainReader(this, ++id, random.split())::step);
            queue.at(0, new SimPlainReader(this, ++id, random.split())::step);
            carriers.add(new SimCarryingClient(this, ++id, random.split()));
        }
        if (has(Feature.PROTECTION)) {
            protectors.add(new SimProtectionClient(this, ++id, random.split()));
        }
        diskRules = new DiskRules(this);
        lastClientId = id;
        laterClients = random.split();
        membershipLiveness = new MembershipLiveness(this, operators);
    }

    /**
     * Runs to the end.
     *
     * @throws SimulationFailure if anything does not hold
     */
    void run() {
        try {
            if (plan.oldLevel > 0) {
                new OldLogs(this, laterClients.split()).write();
            }
            for (final SimNode node : nodes) {
                queue.at(0, node::start);
            }
            if (has(Feature.OPERATOR_MISTAKES)) {
                beginScript();
                new OperatorMistakes(this, clients[0], new SimCaller(this, ++lastClientId, laterClients.split()))
                        .run(laterClients);
                return;
            }
            if (has(Feature.SILENT_LEADERS)) {
                beginScript();
                new SilentLeaders(this, clients[0], laterClients).run();
                return;
            }
            if (has(Feature.PLAIN_ENTRIES)) {
                Arrays.stream(clients).forEach(SimClient::start);
            }
            producers.forEach(producer -> queue.at(0, producer::step));
            writers.forEach(writer -> queue.at(0, writer::step));
            freshReaders.forEach(reader -> queue.at(0, reader::step));
            streamClients.forEach(client -> queue.at(0, client::step));
            groupClients.forEach(client -> queue.at(0, client::step));
            queueClients.forEach(client -> queue.at(0, client::step));
            ruleClients.forEach(client -> queue.at(0, client::step));
            keyClients.forEach(client -> queue.at(0, client::step));
            workers.forEach(worker -> queue.at(0, worker::step));
            backlogClients.forEach(client -> queue.at(0, client::step));
            scheduleClients.forEach(client -> queue.at(0, client::step));
            transactionClients.forEach(client -> queue.at(0, client::step));
            sequenceClients.forEach(client -> queue.at(0, client::step));
            operators.forEach(operator -> queue.at(0, operator::step));
            carriers.forEach(client -> queue.at(0, client::step));
            protectors.forEach(client -> queue.at(0, client::step));
            trackedJobs.forEach(SimTrackedJobs::start);
            faults.start();
            runUntil(plan.durationNs);
            healed = true;
            for (final SimClient client : clients) {
                client.stop();
            }
            if (!has(Feature.PLAIN_ENTRIES)) {
                clients[0].start(); // It only connects now, for the appends that show liveness.
            }
            faults.keepRemovedMembersAway();
            heal();
            plan.ways.shorten(BLANK_SHARE);
            if (plan.membership.changes() && !finishChanges()) {
                reached(Outcome.MAJORITY_LOST_IN_A_CHANGE);
                return;
            }
            freeSpace();
            comeToBeWhole();
            plan.ways.shorten(SOUND_SHARE);
            stalls.onFault();
            faults.breakMinority();
            comeToServe();
            final SimNode leader = leader();
            final long term = leader.term();
            final boolean othersAreAhead = isAnyMemberAhead(term);
            faults.mend();
            heal();
            comeToRest();
            if (!othersAreAhead && (leader() != leader || leader.term() != term)) {
                throw new BrokenInvariant(
                        "Liveness", "member " + leader.id() + " of term " + term + " was deposed by who came back");
            }
            protectors.forEach(SimProtectionClient::finish);
            ruleClients.forEach(SimRuleClient::finish);
            trackedJobs.forEach(SimTrackedJobs::finish);
            keyClients.forEach(SimKeyClient::checkLiveness);
            if (has(Feature.QUEUES)) {
                ScheduleLiveness.check(this);
                new QueueLiveness(this).check();
            }
            if (has(Feature.BACKLOGS)) {
                new BacklogLiveness(this).check();
            }
            if (has(Feature.GATHERING)) {
                GatheringLiveness.check(this);
            }
            if (has(Feature.CARRYING)) {
                new CarryingLiveness(this).check(laterClients);
            }
            // These scripts write more than a finite disk holds.
            if (has(Feature.STREAMS) && !plan.disks.isFinite()) {
                checkStreams();
            }
            if (has(Feature.FORWARDING)
                    && mix.usesStreams()
                    && !plan.disks.isFinite()
                    && members().size() > 2) {
                new ForwardingFaults(this).run(laterClients);
            }
            if (members().size() > 2) {
                comeToBeSucceeded();
            }
            invariants.atEnd();
            PlainLiveness.check(this);
        } catch (final Ended e) {
            return; // Nothing was found up to there.
        } catch (final Error | RuntimeException e) {
            throw new SimulationFailure(this, trace, e);
        } finally {
            tally.ended(step, queue.nowNs());
        }
    }

    /** A script runs in a healthy cluster, and causes its own faults. */
    private void beginScript() {
        healed = true;
        stalls.onFault();
        plan.ways.shorten(BLANK_SHARE);
    }

    /** Runs up to a number of events; the end is not reached, and not checked, where there are more. */
    void runUntilStep(final long last) {
        lastStep = last;
        run();
    }

    private void runUntil(final long timeNs) {
        queue.at(timeNs, () -> {});
        while (queue.nowNs() < timeNs) {
            runNext();
        }
    }

    /** The request that deletes all streams. */
    String flushAll() {
        return has(Feature.PROTECTION) ? "FLUSHALL FORCE" : "FLUSHALL";
    }

    void pass(final long lengthNs) {
        runUntil(queue.nowNs() + lengthNs);
    }

    private void runNext() {
        if (step == lastStep) {
            throw new Ended();
        }
        step++;
        queue.runNext();
    }

    // Liveness.

    private void heal() {
        trace(0, "everything is healed", 0, 0, 0, null);
        network.heal();
        for (final SimNode node : nodes) {
            if (!faults.isBroken(node.id())) {
                node.heal();
            }
        }
    }

    private void freeSpace() {
        if (has(Feature.UPGRADES) && laterClients.percent(30)) {
            finishUpgrade();
        }
        for (final SimProducer producer : producers) {
            if (has(Feature.WORKERS)) {
                new FollowUpLiveness(this, ++lastClientId, laterClients.split()).check(producer);
            }
            producer.checkThatWritesResume();
        }
    }

    /** The operator upgrades the remaining members, and raises the level. */
    private void finishUpgrade() {
        stalls.onFault();
        if (!plan.disks.isFinite()) { // Otherwise a blank member may lack space until the log is compacted.
            comeToBeWhole();
        }
        for (final SimNode node : nodes) {
            if (node.isUp() && node.settings().speaks() < Level.NEWEST) {
                node.upgrade();
            }
        }
        final SimCaller operator = new SimCaller(this, ++lastClientId, laterClients.split());
        final ClientRequest request =
                new ClientRequest(ClientRequest.Kind.LEVEL, nextRequestNumber(), Level.NEWEST, null, 0, 0);
        invariants.onRequest(request);
        await("the level does not rise", () -> {
            final SimNode leader = leader();
            if (leader != null && operator.isIdle()) {
                operator.hangUp();
                operator.connectTo(leader.id());
                operator.send(request, RequestWording.words("LEVEL " + Level.NEWEST, null), reply -> {});
            }
            return leader != null && leader.log().level() == Level.NEWEST;
        });
        operator.hangUp();
    }

    /** Every step of a change takes bounded time. Returns false if the cluster cannot be expected to continue. */
    private boolean finishChanges() {
        runUntil(queue.nowNs() + plan.electionTimeoutNs); // Requests may still be in flight.
        long progressNs = queue.nowNs();
        long index = 0;
        boolean mayLackSpace = plan.disks.isFinite();
        for (String why = membershipLiveness.unfinishedChange();
                why != null;
                why = membershipLiveness.unfinishedChange()) {
            if (invariants.memberships().committed().index() > index) {
                index = invariants.memberships().committed().index();
                progressNs = queue.nowNs();
            }
            if (isOverdue(progressNs) && membershipLiveness.isMajorityLost()) {
                return false;
            }
            if (isOverdue(progressNs) && mayLackSpace) { // A learner that lacks space is not promoted.
                mayLackSpace = false;
                freeSpace();
                progressNs = queue.nowNs();
            }
            lookAgain(progressNs, why);
        }
        return true;
    }

    /**
     * All are connected, so that who is blank is brought up to date: without that, a minority's failure could leave no
     * majority that counts.
     */
    void comeToBeWhole() {
        final long healedNs = queue.nowNs();
        while (invariants.blankMembers() > 0) {
            lookAgain(healedNs, invariants.blankMembers() + " members are still blank");
        }
    }

    /**
     * A majority is sound and connected, whatever the others do: within bounded time it has a leader that commits, and
     * from then on nobody takes its place (mistakes 11 to 13).
     */
    private void comeToServe() {
        long healedNs = queue.nowNs();
        boolean mayReclaim = plan.disks.isFinite();
        final long servedIndex = invariants.committed().lastClientIndex();
        // What is committed may be what a leader had begun that is cut off since.
        while (invariants.committed().lastClientIndex() == servedIndex
                || soundLeader() == null
                || Arrays.stream(clients).anyMatch(SimClient::awaitsTransfer)
                || queue.nowNs() < healedNs + SETTLING_TIMEOUTS * plan.longestTimeoutNs()) {
            // The sound majority may need a member whose full disk did not matter before.
            if (mayReclaim && isOverdue(healedNs) && !isMajorityLostToDisks()) {
                mayReclaim = false;
                healedNs = producers.get(0).reclaim(soundLeader()) ? queue.nowNs() : healedNs;
            }
            lookAgain(healedNs, "no append is committed by a sound majority");
            if (invariants.committed().lastClientIndex() == servedIndex) {
                probe();
            }
        }
        final SimNode leader = leader();
        final long term = leader.term();
        if (faults.isAnyBroken()) {
            reached(Outcome.SERVED_WITHOUT_MINORITY);
        }
        // A candidate that lost with a later term deposes the leader as soon as the two are connected.
        final boolean othersAreAhead = isAnyMemberAhead(term);
        runUntil(queue.nowNs() + SETTLING_TIMEOUTS * plan.longestTimeoutNs());
        if (othersAreAhead) {
            await("no leader follows the one that was deposed", () -> soundLeader() != null);
        } else if (leader.role() != RoleKind.LEADER || leader.term() != term || leader() != leader) {
            throw new BrokenInvariant(
                    "Liveness",
                    "member " + leader.id() + " led term " + term + " for a sound majority and was deposed");
        }
    }

    /** Everything is mended: within bounded time one leader, equal logs, an append answered, no request without an answer. */
    void comeToRest() {
        long sinceNs = queue.nowNs();
        final SimClient last = clients[0];
        boolean appended = false;
        String unrest = unrest();
        while (unrest != null || !appended || !last.isAnswered()) {
            if (unrest == null && !appended && last.isConnected()) {
                last.append();
                appended = true;
                sinceNs = queue.nowNs(); // Over slow links, the cleaner may have used up most of the time.
            }
            lookAgain(sinceNs, unrest == null ? last.waitsFor() : unrest);
            unrest = unrest();
        }
        if (members().stream().noneMatch(id -> node(id).disk().room().isUsingReserve())) {
            stalls.onRecovered();
        }
    }

    /** With three or more members, a deposed leader may return, and a member may lose its disk and load a trimmed log. */
    private void checkStreams() {
        if (invariants.streams().expired() > 0) {
            reached(Outcome.STREAM_EXPIRED);
        }
        CleanerLiveness.check(this);
        // With forwarding, the deposed leader would repeat its requests.
        if (members().size() > 2 && !has(Feature.FORWARDING) && laterClients.percent(50)) {
            new StreamComeback(this).run();
        }
        final boolean wipes = members().size() > 2 && laterClients.percent(25);
        new StreamLiveness(this).check(wipes);
        if (wipes) {
            final SimNode follower = node(members()
                    .get((members().indexOf(leader().id()) + 1) % members().size()));
            stalls.onFault();
            follower.wipe();
            follower.start();
            comeToBeWhole();
        }
        comeToRest();
    }

    /**
     * The leader's process dies, and all others are sound: another one leads after one election timeout and a few round
     * trips. Chance may have it that the first election finds no winner, so the bound has room for two.
     */
    private void comeToBeSucceeded() {
        final long diedNs = queue.nowNs();
        stalls.onFault();
        faults.takeAway(leader().id());
        final long boundNs = diedNs
                + SUCCESSION_TIMEOUTS * plan.longestTimeoutNs()
                + SUCCESSION_ROUND_TRIPS * plan.ways.longestRoundTripNs();
        while (leader() == null) {
            if (queue.nowNs() > boundNs) {
                throw new BrokenInvariant(
                        "Succession",
                        "no leader " + (queue.nowNs() - diedNs) / 1_000_000 + " ms after the last one died");
            }
            runUntil(queue.nowNs() + LOOK_NS);
        }
    }

    /** Whether a member that is not sound had begun a later term: then it deposes the leader when it comes back. */
    private boolean isAnyMemberAhead(final long term) {
        for (final int id : members()) {
            if (invariants.member(id).term() > term) {
                return true;
            }
        }
        return false;
    }

    /** A client asks the member that should lead by now. */
    private void probe() {
        final SimNode leader = soundLeader();
        if (leader != null) {
            clients[0].appendTo(leader.id());
        }
    }

    /**
     * The member that leads, or null. One that stays broken does not count: answers to what it sent before may keep it in
     * office for a while.
     */
    private SimNode soundLeader() {
        final SimNode leader = leader();
        return leader == null || faults.isBroken(leader.id()) ? null : leader;
    }

    private boolean isOverdue(final long sinceNs) {
        return queue.nowNs() > sinceNs + LIVENESS_TIMEOUTS * (plan.longestTimeoutNs() + plan.ways.longestRoundTripNs());
    }

    /** Runs until something holds that may take two of the leader's passes over its streams. */
    void await(final String otherwise, final BooleanSupplier condition) {
        final long sinceNs = queue.nowNs() + TWO_PASSES_NS;
        while (!condition.getAsBoolean()) {
            lookAgain(sinceNs, otherwise);
        }
    }

    /**
     * A member's disk is full, and only more space could give the rest a majority. That is no fault if another member has lost
     * its disk.
     */
    private boolean isMajorityLostToDisks() {
        final long able = members().stream()
                .map(this::node)
                .filter(node -> !node.isUp()
                        || !(node.log().isBlank() || node.disk().room().isReserveLow()))
                .count();
        return invariants.blankMembers() > 0
                && 2 * able <= members().size()
                && members().stream().anyMatch(id -> node(id).disk().room().isReserveLow());
    }

    /** Without a majority, nothing can be expected but errors and closed connections. */
    void endIfMajorityIsLostToDisks() {
        if (plan.disks.isFinite() && isMajorityLostToDisks()) {
            reached(Outcome.MAJORITY_LOST_TO_DISKS);
            throw new Ended();
        }
    }

    private void lookAgain(final long sinceNs, final String why) {
        if (isOverdue(sinceNs)) {
            endIfMajorityIsLostToDisks();
            throw new BrokenInvariant(
                    "Liveness", LIVENESS_TIMEOUTS + " election timeouts after everything was healed: " + why);
        }
        upgradeWhoMust();
        runUntil(queue.nowNs() + LOOK_NS);
    }

    /**
     * A leader that is raising the level sends nothing more to who does not speak it: somebody has to look after that.
     */
    private void upgradeWhoMust() {
        final SimNode leader = leader();
        for (final SimNode node : nodes) {
            if (leader != null
                    && node.isUp()
                    && node.settings().speaks() < leader.log().nextLevel()) {
                node.upgrade();
            }
        }
    }

    /** Why the cluster is not at rest, or null. */
    private String unrest() {
        final List<SimNode> members = members().stream().map(this::node).toList();
        int leaders = 0;
        long term = 0;
        for (final SimNode node : members) {
            if (!node.isUp()) {
                return "member " + node.id() + " is down";
            }
            leaders += node.role() == RoleKind.LEADER ? 1 : 0;
            term = Math.max(term, node.term());
        }
        if (leaders != 1) {
            return leaders + " leaders";
        }
        for (final SimNode node : members) {
            if (node.term() != term) {
                return "member " + node.id() + " is in term " + node.term() + ", others in " + term;
            }
        }
        for (final SimClient client : clients) {
            if (!client.isAnswered()) {
                return client.waitsFor();
            }
        }
        for (final SimWriter writer : writers) {
            if (!writer.isAnswered()) {
                return writer.waitsFor();
            }
        }
        if (!freshReaders.stream().allMatch(SimFreshReader::isAnswered)) {
            return "a fresh read is not answered";
        }
        if (!groupClients.stream().allMatch(SimGroupClient::isAnswered)
                || !workers.stream().allMatch(SimWorker::isAnswered)
                || !backlogClients.stream().allMatch(SimBacklogClient::isAnswered)
                || !queueClients.stream().allMatch(SimQueueClient::isAnswered)) {
            return "a consumer is not answered";
        }
        if (!scheduleClients.stream().allMatch(SimScheduleClient::isAnswered)
                || !ruleClients.stream().allMatch(SimRuleClient::isAnswered)
                || !keyClients.stream().allMatch(SimKeyClient::isAnswered)) {
            return "a producer of scheduled messages is not answered";
        }
        if (!trackedJobs.stream().allMatch(SimTrackedJobs::isAnswered)) {
            return "a request for a tracked job is not answered";
        }
        if (!transactionClients.stream().allMatch(SimTransactionClient::isAnswered)) {
            return "a transaction is not answered";
        }
        if (!sequenceClients.stream().allMatch(SimSequenceClient::isAnswered)) {
            return "a forwarded request is not answered";
        }
        if (!streamClients.stream().allMatch(SimStreamClient::isAnswered)
                || !carriers.stream().allMatch(SimCarryingClient::isAnswered)) {
            return "a stream command is not answered";
        }
        for (final SimNode node : members) {
            if (!node.isTableReady()) {
                return "the table of member " + node.id() + " is not ready";
            }
        }
        final String removed = membershipLiveness.runningRemovedMember();
        return removed != null ? removed : invariants.difference();
    }

    // What happens.

    /** Whether a fault that is about to happen does: then it is counted. */
    boolean happens(final Fault fault) {
        if (omissions.leavesOut(fault, occurrences++) || (plan.isCalm && StallRule.mayStall(fault))) {
            return false;
        }
        if (StallRule.mayStall(fault)) {
            stalls.onFault();
        }
        tally.count(fault);
        trace(0, fault.text(), 0, 0, 0, (Integer) (occurrences - 1));
        return true;
    }

    /** Something has come about. */
    void reached(final Outcome outcome) {
        tally.count(outcome);
    }

    /** How many faults were about to happen so far. */
    int occurrences() {
        return occurrences;
    }

    /** What has happened so far. */
    Tally tally() {
        return tally;
    }

    // The parts.

    long seed() {
        return seed;
    }

    Mix mix() {
        return mix;
    }

    boolean has(final Feature feature) {
        return mix.has(feature);
    }

    /** How long a client waits for a reply that usually waits for so many election timeouts. */
    long patienceNs(final int timeouts) {
        return has(Feature.LONG_OUTAGES) && !healed ? Long.MAX_VALUE : timeouts * plan.electionTimeoutNs;
    }

    Omissions omissions() {
        return omissions;
    }

    FaultPlan plan() {
        return plan;
    }

    WriterPlan writerPlan() {
        return writerPlan;
    }

    Defect defect() {
        return defect;
    }

    /** Gives all that the members' cores do to this one, in an order of cause and effect; to be called before the run. */
    Simulation actionsTo(final TraceOutput output) {
        actions = output;
        return this;
    }

    /** Takes what the members' cores do; null: nobody does. */
    TraceOutput actions() {
        return actions;
    }

    EventQueue queue() {
        return queue;
    }

    Invariants invariants() {
        return invariants;
    }

    DiskRules diskRules() {
        return diskRules;
    }

    PlainTrimRule plainTrims() {
        return plainTrims;
    }

    StallRule stalls() {
        return stalls;
    }

    SimNetwork network() {
        return network;
    }

    Faults faults() {
        return faults;
    }

    SimNode node(final int id) {
        return nodes[id - 1];
    }

    /** A new client that sends only what it is told to. */
    SimStreamClient streamClientAt(final SimNode node) {
        final SimStreamClient client = new SimStreamClient(this, ++lastClientId, false, laterClients.split());
        client.connectTo(node);
        return client;
    }

    /** A new client without a connection. */
    SimCaller newCaller() {
        return new SimCaller(this, ++lastClientId, laterClients.split());
    }

    SimOperator anyOperator(final SimRandom random) {
        return operators.get(random.below(OPERATORS));
    }

    /** The voters and learners of the newest committed membership. */
    List<Integer> members() {
        return invariants.memberships().committed().members();
    }

    /** A random member, or now and then a node that is not a member yet or no longer. */
    int anyNode(final SimRandom random) {
        if (plan.membership.changes() && !healed && random.percent(15)) {
            return 1 + random.below(plan.nodes);
        }
        final List<Integer> members = members();
        return members.get(random.below(members.size()));
    }

    /** The member that leads, as it believes itself, in the highest term; null if none does. */
    SimNode leader() {
        SimNode leader = null;
        for (final SimNode node : nodes) {
            if (node.isUp() && node.role() == RoleKind.LEADER && (leader == null || node.term() > leader.term())) {
                leader = node;
            }
        }
        return leader;
    }

    /** Whether an OOM error can be justified. A report may arrive late, so the past counts too. */
    boolean mayLackSpace() {
        return Arrays.stream(nodes).anyMatch(node -> node.disk().room().wasHalfFull());
    }

    /** Whether the safety phase is over. */
    boolean isHealed() {
        return healed;
    }

    long nextRequestNumber() {
        return nextRequestNumber++;
    }

    /** Prints all of its trace while it runs. */
    void printTrace(final PrintStream stream) {
        trace.printTo(stream);
    }

    void trace(
            final int member,
            final String what,
            final int peer,
            final long index,
            final long term,
            final Object detail) {
        trace.line(step, queue.nowNs(), member, what, peer, index, term, detail);
    }

    /** Events so far. */
    long steps() {
        return step;
    }

    /** The same for two runs only if they were the same. */
    long traceHash() {
        return trace.hash();
    }
}

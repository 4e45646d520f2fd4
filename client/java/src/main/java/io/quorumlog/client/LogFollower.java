package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.client.internal.Requests;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Feeds a machine's log to a replica's {@link Applier}, completes its proposals, and writes its verdicts and ticks. It runs in one thread. */
@NullMarked
final class LogFollower<M extends StateMachine> {
    /** How long a read waits for messages. A silent leader is noticed only after that. */
    static final long LONGEST_WAIT_MS = Requests.SLICE_MS;

    private final MachineLog log;
    private final ReplicaState<M> replica;
    private final Applier<M> applier;
    private final Proposals proposals;
    private final StateLoader<M> loader;
    private final SnapshotSchedule schedule;
    private final LogContact contact;
    private final TickTimer ticks = new TickTimer();

    /** The log's last message when the state was loaded. Verdicts, marks and ticks from before that would mostly be outdated. */
    private StreamId catchUpTarget = StreamId.NONE;

    /** A state is loaded only once all verdicts are read, so that one load serves any number of refusals. */
    private boolean mayLoad = true;

    private boolean hasGap;
    private long waitMs;

    LogFollower(
            final MachineLog log,
            final ReplicaState<M> replica,
            final Applier<M> applier,
            final Proposals proposals,
            final StateLoader<M> loader,
            final SnapshotSchedule schedule,
            final LogContact contact) {
        this.log = log;
        this.replica = replica;
        this.applier = applier;
        this.proposals = proposals;
        this.loader = loader;
        this.schedule = schedule;
        this.contact = contact;
    }

    void run() throws Exception {
        final Outage outage = new Outage(replica + " can't read its log");
        while (replica.isRunning()) {
            // An interrupt by the application's code would make every later request fail.
            Thread.interrupted();
            try {
                if (mayLoad && applier.state() == null) {
                    load();
                }
                follow();
                outage.onSuccess();
            } catch (QuorumLogException e) {
                // If the state machine has thrown this exception, the replica has stopped already.
                if (!replica.isRunning() || !StreamLink.mayPass(e)) {
                    throw e;
                }
                contact.onFailure(e);
                outage.onFailure(e);
            }
        }
    }

    private void load() throws Exception {
        catchUpTarget = log.bounds().last();
        // A later snapshot would skip this replica's pending proposals, which would then get no result.
        final StreamId shown = replica.position().id();
        final StreamId latest = hasGap || shown.equals(StreamId.NONE) ? catchUpTarget : shown;
        applier.start(loader.load(latest, applier.verdicts().disputed()));
        schedule.onLoad();
        hasGap = false;
        waitMs = 0;
        change(() -> {});
    }

    /** Reads one page, from the state's position if it can be applied, and otherwise ahead of the state, for a verdict. */
    private void follow() throws Exception {
        final boolean applies = mayApply() && !(hasCaughtUp() && awaitsAcceptance());
        final StreamId after = applies ? position() : applier.verdicts().lastRead();
        final long lastSent = proposals.lastNumber();
        final MachineLog.Page page = log.readAfter(after, applier.state() == null ? 0 : waitMs);
        contact.onRead();
        waitMs = LONGEST_WAIT_MS;
        if (!page.follows()) {
            onGap(after, page.bounds());
            return;
        }
        boolean isApplying = applies;
        for (final StreamMessage message : page.messages()) {
            isApplying = take(message.id(), MachineMessage.parse(message), isApplying);
        }
        mayLoad = page.reachesEnd();
        applier.verdicts().forgetBefore(page.bounds().first());
        if (page.reachesEnd()) {
            onEnd(lastSent);
        }
        afterPage(page.bounds());
    }

    private StreamId position() {
        return Objects.requireNonNull(applier.state()).position().id();
    }

    private boolean mayApply() {
        return applier.canApply() && !schedule.isChosen(Objects.requireNonNull(applier.state()));
    }

    private boolean hasCaughtUp() {
        return applier.state() != null && !catchUpTarget.isAfter(position());
    }

    /** A replica that may be wrong writes no verdict, unless its state is about to become that of all replicas. */
    private boolean mayJudge() {
        return replica.view().divergence() == null || schedule.isRequested();
    }

    private boolean awaitsAcceptance() {
        return applier.isTentative() && mayJudge();
    }

    /** Returns whether the message was applied, without which no later one of its page can be. */
    private boolean take(final StreamId id, final MachineMessage message, final boolean applies) throws Exception {
        if (message instanceof MachineMessage.Foreign
                && id.isAfter(applier.verdicts().lastRead())) {
            warnOfForeign(id);
        }
        change(() -> {
            Thread.interrupted();
            applier.read(id, message);
            if (applies && mayApply()) {
                applier.apply(id, message);
            }
        });
        if (message instanceof MachineMessage.Mark mark) {
            schedule.onMark(id, mark, applier.state());
        }
        return applies && applier.state() != null && position().equals(id);
    }

    private void warnOfForeign(final StreamId id) {
        final MachineState<M> state = applier.state();
        if (state != null && !state.hasForeignSinceMark()) {
            StreamLink.LOG.log(WARNING, "all replicas ignore the foreign message " + id + " in " + log.stream);
        }
    }

    /** Runs a step without a concurrent query, and then lets the application see its effects. */
    private void change(final ReplicaState.Work step) throws Exception {
        final Applier.Failure failure = replica.view().failure();
        final boolean hadDiverged = replica.view().divergence() != null;
        final boolean hadMismatch = replica.view().hasMismatch();
        final List<Proposals.Outcome> outcomes = replica.change(step, applier);
        outcomes.forEach(proposals::complete);
        final Applier.View<M> view = replica.view();
        if (view.failure() != null && !view.failure().equals(failure)) {
            StreamLink.LOG.log(
                    WARNING,
                    "apply has thrown for the command " + view.failure().command() + " of " + log.stream
                            + ", so this replica" + " rebuilds its state, and waits for a verdict: "
                            + view.failure().cause());
        }
        final boolean isNewlyDiverged = view.divergence() != null && !hadDiverged;
        if (isNewlyDiverged || (view.hasMismatch() && !hadMismatch)) {
            StreamLink.LOG.log(ERROR, replica.mismatchProblem(view));
        }
        if (isNewlyDiverged) {
            proposals.giveUpAll(replica + " has diverged");
        }
    }

    private void onGap(final StreamId after, final MachineLog.Bounds bounds) throws Exception {
        if (!bounds.hasGapAfter(after)) {
            throw new HistoryChangedException(
                    log.stream + " no longer has message " + after + ", so it was deleted or rolled back");
        }
        StreamLink.LOG.log(
                WARNING, log.stream + " lacks messages after " + after + ", so this replica loads a snapshot");
        change(applier::dropState);
        hasGap = true;
        mayLoad = true;
    }

    /** All verdicts have been read, including those that this replica has written. */
    private void onEnd(final long lastSent) throws Exception {
        final StreamId end = applier.verdicts().lastRead();
        if (replica.position().id().equals(end) || replica.view().divergence() != null) {
            proposals.onCaughtUp(lastSent);
        }
        final boolean isWaiting = !mayApply() || hasCaughtUp();
        final Optional<MachineMessage.Written> verdict = isWaiting && mayJudge() ? applier.verdict() : Optional.empty();
        verdict.ifPresentOrElse(message -> contact.onVerdict(add(message)), () -> contact.onVerdict(ReplyError.NONE));
        if (isWaiting && applier.state() != null) {
            final MachineMessage.Written report = applier.report().orElse(null);
            if (report != null && !add(report).exists()) {
                applier.onReported();
            }
            // Whatever the replica still waits for may never come, and its health says so.
            if (verdict.isEmpty() || contact.isVerdictRefused()) {
                open();
            }
        }
    }

    private void afterPage(final MachineLog.Bounds bounds) throws Exception {
        final MachineState<M> state = applier.state();
        if (state == null || awaitsAcceptance()) {
            return;
        }
        if (hasCaughtUp()) {
            open();
        }
        if (schedule.isChosen(state)) {
            schedule.save(state, !applier.isTentative(), applier.verdicts(), bounds);
            waitMs = 0;
        } else if (hasCaughtUp() && replica.isRunning() && replica.view().failure() == null) {
            schedule.markIfDue(state, bounds);
            tickIfDue(state);
        }
    }

    private void open() throws Exception {
        if (!replica.isOpen()) {
            change(applier::open);
            replica.onOpen(Objects.requireNonNull(applier.state()).bytesLoaded());
        }
    }

    private void tickIfDue(final MachineState<M> state) {
        if (replica.view().machine() == null) {
            return;
        }
        if (ticks.poll(state.tickInterval(), state.ticks(), System.nanoTime())) {
            contact.onTick(add(new MachineMessage.Tick(state.version, state.ticks() + 1)));
        }
        waitMs = ticks.waitMs(LONGEST_WAIT_MS, System.nanoTime());
    }

    private ReplyError add(final MachineMessage.Written message) {
        return log.add(message.fields(), applier.verdicts().lastRead(), null);
    }
}

package io.quorumlog.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a replica applies, what it shows, and which verdict it writes. docs/internals/job-libraries.md states
 * the rules. It contacts no node, so that a model can run it. One thread uses it.
 */
@NullMarked
final class Applier<M extends StateMachine> {
    /**
     * What the replica's callers may see.
     *
     * @param machine null while the state is being loaded, waits for an acceptance, or has diverged
     * @param position how far the replica has shown the log, which never goes back
     * @param failure the command whose verdict the replica needs
     * @param divergence why the replica may be wrong
     * @param hasMismatch whether any two replicas are known to differ
     */
    record View<M>(
            @Nullable M machine,
            MachinePosition position,
            @Nullable Failure failure,
            @Nullable String divergence,
            boolean hasMismatch) {}

    /**
     * A command for which {@code apply} has thrown.
     *
     * @param previous the message before its batch
     * @param tentative the last batch before it that needs an acceptance
     * @param isOwn whether this replica has proposed it, and has not returned its result
     */
    record Failure(CommandId command, Exception cause, StreamId previous, StreamId tentative, boolean isOwn) {}

    private final String replicaId;
    private final int version;

    /** A replay ignores the explicit snapshots up to this message. */
    private final StreamId replayEnd;

    private final List<Proposals.Outcome> outcomes = new ArrayList<>();
    private final Map<CommandId, Exception> causes = new HashMap<>();
    private final Divergence divergence = new Divergence();

    private Verdicts verdicts = new Verdicts(StreamId.NONE);
    private @Nullable MachineState<M> state;
    private @Nullable Failure failure;

    /** The last applied batch of another version. */
    private StreamId tentative = StreamId.NONE;

    /** It is ahead of the verdicts after a load from further back. */
    private StreamId furthestRead = StreamId.NONE;

    /** The mark of the last explicit snapshot that this replica has taken over. */
    private StreamId adopted = StreamId.NONE;

    /** A snapshot already reflects the refusals of its commands, also those that follow its mark. */
    private StreamId newestOrigin = StreamId.NONE;

    private MachinePosition shown = MachinePosition.NONE;

    /** After an adoption, the state differs on purpose from what was shown. */
    private boolean isShownComparable;

    private boolean isOpen;

    Applier(final String replicaId, final int version, final StreamId replayEnd) {
        this.replicaId = replicaId;
        this.version = version;
        this.replayEnd = replayEnd;
    }

    /** Returns null if a state must be loaded. */
    @Nullable
    MachineState<M> state() {
        return state;
    }

    Verdicts verdicts() {
        return verdicts;
    }

    /** Continues with a state that has just been loaded. */
    void start(final MachineState<M> loaded) {
        final StreamId origin = loaded.position().id();
        if (!isOpen || origin.isAfter(furthestRead)) {
            divergence.clear();
        }
        if (origin.isAfter(newestOrigin)) {
            newestOrigin = origin;
        }
        if (loaded.isExplicit()) {
            adopt(origin);
        }
        if (!verdicts.covers(origin)) {
            verdicts = new Verdicts(origin);
            failure = null;
        }
        if (failure != null && origin.isAfter(failure.previous())) {
            failure = null;
        }
        divergence.start(loaded);
        state = loaded;
        tentative = StreamId.NONE;
    }

    /** The old state goes before the next is loaded, so that the heap need not hold both. */
    void dropState() {
        state = null;
        outcomes.clear();
    }

    /** Lets the replica show its state. Until then it has shown nothing that a later message could contradict. */
    void open() {
        isOpen = true;
    }

    /** Returns whether the message after the state's position may be applied. If not, only reading further can help. */
    boolean canApply() {
        return state != null
                && !furthestRead.isAfter(verdicts.lastRead())
                && (failure == null
                        || failure.previous().isAfter(state.position().id()));
    }

    /** Returns whether the state includes commands that can still be refused. */
    boolean isTentative() {
        return !verdicts.isAccepted(tentative);
    }

    /** Takes note of a message, which may be ahead of the state. It skips those that it has read. */
    void read(final StreamId id, final MachineMessage message) throws Exception {
        if (!id.isAfter(verdicts.lastRead())) {
            return;
        }
        final StreamId disputed = verdicts.disputed();
        final Optional<CommandId> refused = verdicts.read(id, message);
        if (id.isAfter(furthestRead)) {
            furthestRead = id;
            refused.ifPresent(this::onRefusal);
            if (message instanceof MachineMessage.Adoption(StreamId mark) && mark.isAfter(replayEnd)) {
                onAdoption(mark);
            } else if (!Objects.equals(disputed, verdicts.disputed())) {
                onDissent();
            }
        }
        stopIfAccepted();
    }

    private void onRefusal(final CommandId command) {
        if (command.batch().isAfter(newestOrigin) && !command.batch().isAfter(shown.id())) {
            divergence.add(shown, "it has shown the command " + command + ", which was refused afterward");
        }
        if (failure != null && !command.batch().isAfter(failure.command().batch())) {
            failure = null;
        }
        if (state != null && !command.batch().isAfter(state.position().id())) {
            dropState();
        }
    }

    private void onAdoption(final StreamId mark) {
        adopt(mark);
        if (state != null && mark.isAfter(state.origin())) {
            dropState();
        }
    }

    private void adopt(final StreamId mark) {
        if (mark.isAfter(adopted)) {
            adopted = mark;
            divergence.clear();
            failure = null;
            isShownComparable = false;
        }
    }

    /** The snapshot that the state has come from may include the disputed results. The log before it has the commands themselves. */
    private void onDissent() {
        final StreamId disputed = verdicts.disputed();
        if (state != null && disputed != null && !state.isExplicit() && !disputed.isAfter(state.origin())) {
            dropState();
        }
    }

    private void stopIfAccepted() throws Exception {
        if (failure != null && verdicts.isAccepted(failure.command().batch())) {
            throw new IllegalStateException(
                    "apply has thrown " + failure.cause() + " for the command " + failure.command()
                            + ", which another version has accepted: deploy that version here too",
                    failure.cause());
        }
    }

    /** Applies the message after the state's position, which must have been read. */
    void apply(final StreamId id, final MachineMessage message) throws Exception {
        final MachineState<M> current = Objects.requireNonNull(state);
        divergence.compare(id, message);
        if (message instanceof MachineMessage.Commands batch && !current.isRepeat(batch)) {
            applyBatch(current, id, batch);
        } else {
            current.apply(id, message, verdicts);
        }
        if (state != null) {
            divergence.remember(current);
            final MachinePosition position = current.position();
            if (isShownComparable && position.id().equals(shown.id()) && !position.equals(shown)) {
                divergence.add(shown, "the last snapshot and the log give other results than those that it has shown");
            }
        }
    }

    private void applyBatch(final MachineState<M> current, final StreamId id, final MachineMessage.Commands batch)
            throws Exception {
        final boolean isOwn = batch.from().equals(replicaId) && id.isAfter(shown.id());
        final List<byte @Nullable []> results;
        try {
            results = current.apply(id, batch, verdicts);
        } catch (MachineState.ApplyException e) {
            failure = new Failure(e.command(), e.thrown(), current.position().id(), tentative, isOwn);
            if (isOwn) {
                causes.put(e.command(), e.thrown());
            }
            dropState();
            stopIfAccepted();
            return;
        }
        if (batch.version() != version && !results.isEmpty()) {
            tentative = id;
        }
        if (isOwn) {
            outcomes.add(new Proposals.Outcome(batch.number(), results, refusalsIn(id, batch, results.size())));
        }
    }

    private Map<Integer, CommandFailedException> refusalsIn(
            final StreamId id, final MachineMessage.Commands batch, final int applied) {
        if (applied == batch.commands().size()) {
            return Map.of();
        }
        final Map<Integer, CommandFailedException> refusals = new HashMap<>();
        for (int index = 0; index < batch.commands().size(); index++) {
            if (verdicts.isRefused(id, index)) {
                refusals.put(index, new CommandFailedException(causes.get(new CommandId(id, index))));
            }
        }
        return Map.copyOf(refusals);
    }

    private boolean mayShow() {
        return isOpen
                && state != null
                && !isTentative()
                && divergence.reason() == null
                && !shown.id().isAfter(state.position().id());
    }

    /** Shows the state if it is final, and returns the outcomes of this replica's batches that it newly includes. */
    List<Proposals.Outcome> show() {
        if (!mayShow()) {
            return List.of();
        }
        shown = Objects.requireNonNull(state).position();
        isShownComparable = true;
        if (outcomes.isEmpty()) {
            return List.of();
        }
        final List<Proposals.Outcome> ready = List.copyOf(outcomes);
        outcomes.clear();
        causes.keySet().removeIf(command -> !command.batch().isAfter(shown.id()));
        return ready;
    }

    /** Call {@link #show} first. */
    View<M> view() {
        final M machine = mayShow() ? Objects.requireNonNull(state).machine : null;
        final boolean hasMismatch = divergence.hasMismatch() || verdicts.disputed() != null;
        return new View<>(machine, shown, failure, divergence.reason(), hasMismatch);
    }

    /** Returns the verdict that this replica needs. Ask only after reading to the log's end, or the same one is written again. */
    Optional<MachineMessage.Written> verdict() {
        final StreamId needed = failure != null ? failure.tentative() : state != null ? tentative : StreamId.NONE;
        if (!verdicts.isAccepted(needed)) {
            return Optional.of(new MachineMessage.Acceptance(version, needed, verdicts.lastRead()));
        }
        // The state before the command is final now, so no replica of this version has shown a success.
        if (failure != null && failure.isOwn()) {
            return Optional.of(new MachineMessage.Refusal(failure.command()));
        }
        return Optional.empty();
    }

    /** Returns the digest that the other replicas must learn, so that they stop trimming, or stop answering. */
    Optional<MachineMessage.Written> report() {
        return divergence.report(verdicts.disputed(), mayShow() ? shown : null);
    }

    void onReported() {
        divergence.onReported();
    }
}

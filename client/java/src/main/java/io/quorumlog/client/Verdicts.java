package io.quorumlog.client;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the messages of a machine's log say about earlier ones. A replica may read ahead of its state for them. The result depends only on
 * the log, so all replicas agree. It is not thread-safe.
 */
@NullMarked
final class Verdicts {
    private final Set<CommandId> refused = new HashSet<>();
    private StreamId origin;
    private StreamId lastRead;
    private StreamId accepted;
    private StreamId lastRefusal = StreamId.NONE;
    private StreamId lastAdoption = StreamId.NONE;
    private @Nullable StreamId disputed;

    /** Starts after a snapshot's mark or the start message. Whatever precedes that is final. */
    Verdicts(final StreamId origin) {
        this.origin = origin;
        lastRead = origin;
        accepted = origin;
    }

    /** Returns a copy that another thread can ask for refusals. */
    Verdicts copyOfRefusals() {
        final Verdicts copy = new Verdicts(origin);
        copy.refused.addAll(refused);
        copy.lastRead = lastRead;
        return copy;
    }

    /** Reads the message that follows {@link #lastRead}, and returns the command that it refuses, if it wins. */
    Optional<CommandId> read(final StreamId id, final MachineMessage message) {
        lastRead = id;
        switch (message) {
            case MachineMessage.Refusal(CommandId command) -> {
                lastRefusal = id;
                // The first verdict wins.
                if (!isAccepted(command.batch()) && refused.add(command)) {
                    return Optional.of(command);
                }
            }
            case MachineMessage.Acceptance acceptance -> {
                // A refusal that the sender has not seen changes the state on which it has tried the later commands.
                if (!lastRefusal.isAfter(acceptance.seen()) && !isAccepted(acceptance.through())) {
                    accepted = acceptance.through();
                }
            }
            case MachineMessage.Adoption _ -> {
                lastAdoption = id;
                disputed = null;
            }
            case MachineMessage.DigestReport report
            when report.isDissent() -> dispute(report.position().id());
            default -> {}
        }
        return Optional.empty();
    }

    /** A dissent from before an adoption is about a state that nobody has any more. */
    private void dispute(final StreamId position) {
        if (!lastAdoption.isAfter(position) && (disputed == null || disputed.isAfter(position))) {
            disputed = position;
        }
    }

    StreamId lastRead() {
        return lastRead;
    }

    /** Returns whether no further command up to this message can be refused. */
    boolean isAccepted(final StreamId message) {
        return !message.isAfter(accepted);
    }

    boolean isRefused(final StreamId batch, final int index) {
        return !refused.isEmpty() && refused.contains(new CommandId(batch, index));
    }

    /** Returns the earliest message at which a replica has reported other results than the log's, or null. */
    @Nullable
    StreamId disputed() {
        return disputed;
    }

    /** Returns whether a state that starts at this message can use these verdicts. */
    boolean covers(final StreamId start) {
        return !origin.isAfter(start) && !start.isAfter(lastRead);
    }

    /** Forgets the commands that the log no longer has. */
    void forgetBefore(final StreamId first) {
        if (first.isAfter(origin)) {
            origin = first;
            refused.removeIf(command -> first.isAfter(command.batch()));
        }
    }
}

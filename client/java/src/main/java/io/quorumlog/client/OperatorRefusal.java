package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/** Writes the refusal that a failed command's proposer has not written. */
@NullMarked
final class OperatorRefusal {
    private final MachineLog log;
    private final CommandId command;
    private final Verdicts verdicts = new Verdicts(StreamId.NONE);

    /** A replica sends a digest only for what it has shown. */
    private boolean isShown;

    OperatorRefusal(final MachineLog log, final CommandId command) {
        this.log = log;
        this.command = command;
    }

    /** Returns once the refusal has won. */
    void write(final long endNs) {
        final boolean exists = log.message(command.batch()).orElse(null) instanceof MachineMessage.Commands batch
                && Integer.compareUnsigned(command.index(), batch.commands().size()) < 0;
        if (!exists) {
            throw new IllegalArgumentException(log.stream + " has no command " + command
                    + ": copy it from the health or the log of a waiting replica");
        }
        verdicts.read(command.batch(), new MachineMessage.Foreign());
        final ReplyError error = StreamLink.repeat(this::attempt, endNs);
        if (error.isTransient()) {
            throw new UncertainException("the refusal may or may not be written, so try again: " + error.text());
        }
        error.check();
    }

    /** Each attempt reads the log first, because an earlier one may have won, or a replica may have applied the command. */
    private ReplyError attempt() {
        while (!isRefused()) {
            if (isShown || verdicts.isAccepted(command.batch())) {
                throw new IllegalStateException(
                        "the command " + command + " can't be refused, because a replica has applied it:"
                                + " deploy that replica's version everywhere");
            }
            final ReplyError error = log.add(new MachineMessage.Refusal(command).fields(), command.batch(), null);
            if (error.exists()) {
                return error;
            }
        }
        return ReplyError.NONE;
    }

    private boolean isRefused() {
        log.forEach(verdicts.lastRead(), log.bounds().last(), (id, message) -> {
            verdicts.read(id, message);
            final MachinePosition digest = message.digest();
            isShown |= digest != null && !command.batch().isAfter(digest.id());
        });
        return verdicts.isRefused(command.batch(), command.index());
    }
}

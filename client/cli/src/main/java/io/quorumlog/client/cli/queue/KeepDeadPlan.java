package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.queue.QueueCreation.require;
import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.GroupReader.Policy;
import io.quorumlog.client.streams.StreamSettings;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code queue create --keep-dead}: plans KEEPLAST on a queue's dead-letter stream. */
final class KeepDeadPlan {
    static final String OPTION = "--keep-dead";

    private KeepDeadPlan() {}

    /** Empty if the stream has that setting already. */
    static Optional<byte[][]> command(final QuorumLogClient client, final Policy policy, final byte[] value) {
        final Long wanted = count(value);
        require(policy.deadLetters() != null, OPTION + " needs a dead-letter stream, so add --attempts N");
        final byte[] letters = Objects.requireNonNull(policy.deadLetters());
        final StreamSettings old = StreamSettings.of(client, letters);
        if (Objects.equals(old.keepLast(), wanted)) {
            return Optional.empty();
        }
        require(
                old.scheduleTarget() == null && old.keyField() == null,
                "the dead-letter stream '" + escaped(letters) + "' is a schedule, so " + OPTION
                        + " would delete messages that wait for their time");
        return Optional.of(words("XCFGSET", letters, "KEEPLAST", wanted == null ? "OFF" : wanted));
    }

    /** Null means off. */
    private static @Nullable Long count(final byte[] value) {
        if (Words.text(value).equalsIgnoreCase("off")) {
            return null;
        }
        final long count = Words.number(Words.text(value));
        if (count < 0 || count > Integer.MAX_VALUE) {
            throw new CommandFailure(
                    "nothing was sent: " + OPTION + " needs off, or a number of dead letters from 0 to "
                            + Integer.MAX_VALUE + ", not '" + escaped(value) + "'",
                    Options.WRONG);
        }
        return count;
    }
}

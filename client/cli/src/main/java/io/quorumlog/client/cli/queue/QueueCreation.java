package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.streams.StreamReplies.array;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.RetentionWarning;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.StreamSettings;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.stream.Collectors;

/** {@code queue create}: sends XQUEUE SET, and prints the commands that the leader has run for it. */
final class QueueCreation {
    private static final int MAX_ATTEMPTS = 3;
    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

    private QueueCreation() {}

    static void run(final Session session, final byte[] stream, final Arguments options, final ReplyPrinter printer) {
        final List<Reply> reply = send(session.client(), QueueFlags.request(session, stream, options));
        final List<Reply> commands = array(StreamReplies.value(reply, "commands"), 0);
        if (commands.isEmpty()) {
            session.errors().line("nothing was changed, because the queue has these settings already");
            return;
        }
        commands.forEach(command -> printer.line(typed(command)));
        if (!StreamSettings.of(session.client(), stream).trimsAcknowledged()) {
            session.errors()
                    .line("the stream existed, so it keeps finished jobs; to remove them, add "
                            + QueueFlags.TRIM_ACKED);
        }
        RetentionWarning.check(stream, session);
    }

    /** XQUEUE is idempotent, so it is repeated if its outcome is unknown. */
    private static List<Reply> send(final QuorumLogClient client, final byte[][] request) {
        for (int attempt = 1; ; attempt++) {
            final Reply reply = client.transaction(List.<byte[][]>of(request));
            if (!(reply instanceof Reply.Failure failure)) {
                return array(array(reply, 1).get(0), 0);
            }
            if (!failure.code().equals("UNCERTAIN") || attempt == MAX_ATTEMPTS) {
                throw new CommandFailure(inWords(failure));
            }
        }
    }

    private static String inWords(final Reply.Failure failure) {
        if (failure.code().equals("UNCERTAIN")) {
            return failure.text() + "; the queue may or may not have changed, so run the command again";
        }
        return failure.text().replace(ABORTED, "");
    }

    private static String typed(final Reply command) {
        return array(command, 1).stream()
                .map(word -> quoted(StreamReplies.bytes(word)))
                .collect(Collectors.joining(" "));
    }

    /** As redis-cli and this client read a word. */
    private static String quoted(final byte[] word) {
        final String text = escaped(word);
        return text.matches("[^\\s\"'\\\\]+") ? text : '"' + text.replace("\"", "\\\"") + '"';
    }
}

package io.quorumlog.transaction;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.auth.AuthState;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Prerequisite;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The commands that one attempt runs before the transaction's only request. The client gets none of their replies.
 *
 * @param handler the handler that has planned them, and that must also answer the request
 */
record Prerequisites(Command command, Handler handler, List<Prerequisite> commands) {
    List<DirectBuffer> requests() {
        return commands.stream().map(each -> encode(each.words())).toList();
    }

    private static DirectBuffer encode(final List<String> words) {
        final StringBuilder text = new StringBuilder("*" + words.size() + "\r\n");
        for (final String word : words) {
            text.append("$" + word.length() + "\r\n" + word + "\r\n");
        }
        return new UnsafeBuffer(text.toString().getBytes(ISO_8859_1));
    }

    /** Repeats for the planned commands what the client's own node has checked only for a read. Returns the error, or null. */
    @Nullable
    String denial(final Request request, final CommandContext context) {
        if (commands.isEmpty()) {
            return null;
        }
        if (context.node().isReadOnly) {
            return Errors.READ_ONLY;
        }
        return context.call().isRestrictedOnlyByOrigin(handler, request)
                ? AuthState.noPermission(command) + " with a change, because this node gives the user fewer rights than"
                        + " the leader does; install the same users file on all members"
                : null;
    }

    /** Makes the refusal of a planned command name the command that the client has sent, and adds the remedy. */
    String explain(final int position, final String error) {
        if (position >= commands.size() || !error.startsWith("NOPERM")) {
            return error;
        }
        final Prerequisite refused = commands.get(position);
        final String planned =
                AuthState.noPermission(Command.valueOf(refused.words().get(0)));
        return error.replace(planned, AuthState.noPermission(command)) + "; " + refused.remedy();
    }
}

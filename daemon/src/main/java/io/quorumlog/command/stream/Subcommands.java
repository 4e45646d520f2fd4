package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import java.util.Locale;

/** The help and the errors of XGROUP and XINFO. */
final class Subcommands {
    private Subcommands() {}

    static String unknown(final Request request) {
        return "ERR unknown subcommand '" + request.echo(1) + "'. Try " + request.command() + " HELP.";
    }

    static String wrongCount(final Request request) {
        return "ERR wrong number of arguments for '" + request.command().lowerCaseName() + "|"
                + request.echo(1).toLowerCase(Locale.ROOT) + "' command";
    }

    static String wrongOptions(final Request request) {
        return "ERR unknown subcommand or wrong number of arguments for '" + request.echo(1) + "'. Try "
                + request.command() + " HELP.";
    }

    static Outcome help(final String text, final Request request, final CommandContext context) {
        if (request.argumentCount() != 2) {
            return context.fail(wrongCount(request));
        }
        final Outcome turn = context.replyTurn();
        if (turn == Outcome.TAKEN) {
            context.replies().arrayHeader((int) text.lines().count());
            text.lines().forEach(line -> context.replies().simpleString(line.getBytes(US_ASCII)));
        }
        return turn;
    }
}

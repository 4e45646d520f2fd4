package io.quorumlog.command.compat;

import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import java.util.List;
import java.util.function.Predicate;

/** CLIENT KILL, with an address or with filters. */
final class ClientKill {
    private final ArgumentCursor arguments;
    private Predicate<CommandContext> matches = _ -> true;
    private boolean skipsCaller;

    private ClientKill(final ArgumentCursor arguments) {
        this.arguments = arguments;
    }

    /** The other connections may use the node's result meanwhile, so this takes a new one. */
    static Result kill(final ArgumentCursor arguments, final CommandContext context) {
        final boolean isByAddress = arguments.remaining() == 1;
        final ClientKill filter = new ClientKill(arguments);
        arguments.require(arguments.hasNext(), "ERR wrong number of arguments for 'client|kill' command");
        filter.skipsCaller = !isByAddress;
        if (isByAddress) {
            filter.parseAddress();
        }
        while (arguments.hasNext()) {
            filter.parseOption();
        }
        if (arguments.error() != null) {
            return context.node().newResult().error(arguments.error());
        }
        final List<CommandContext> killed = context.node().connections().values().stream()
                .filter(other -> ClientCommand.isVisible(other, context) && filter.matches.test(other))
                .filter(other -> !filter.skipsCaller || other.connectionId() != context.connectionId())
                .toList();
        for (final CommandContext other : killed) {
            if (other.connectionId() == context.connectionId()) {
                other.closing().quit();
            } else {
                other.closing().kill();
            }
        }
        final Result result = context.node().newResult();
        return !isByAddress
                ? result.integer(killed.size())
                : killed.isEmpty() ? result.error("ERR No such client") : result.ok();
    }

    private void parseAddress() {
        final String address = text();
        matches = matches.and(other -> other.auth().address().equals(address));
    }

    private String text() {
        return arguments.request().echo(arguments.skip());
    }

    private void parseOption() {
        if (arguments.accept(Keyword.ID, 1)) {
            final long id = arguments.atLeast(1, "ERR client-id should be greater than 0");
            matches = matches.and(other -> other.connectionId() == id);
        } else if (arguments.accept(Keyword.ADDR, 1)) {
            parseAddress();
        } else if (arguments.accept(Keyword.TYPE, 1)) {
            final String type = ClientCommand.type(arguments);
            matches = matches.and(other -> ClientCommand.typeOf(other).equals(type));
        } else if (arguments.accept(Keyword.USER, 1)) {
            final String user = text();
            matches = matches.and(other -> ClientCommand.userOf(other).equals(user));
        } else if (arguments.accept(Keyword.MAXAGE, 1)) {
            final long seconds = arguments.atLeast(1, "ERR maxage should be greater than 0");
            matches = matches.and(other -> ClientCommand.ageSeconds(other) >= seconds);
        } else if (arguments.accept(Keyword.SKIPME, 1)) {
            final String answer = text();
            skipsCaller = answer.equalsIgnoreCase("yes");
            arguments.require(skipsCaller || answer.equalsIgnoreCase("no"), Errors.SYNTAX);
        } else {
            arguments.fail(Errors.SYNTAX + ", expected ID, ADDR, TYPE, USER, MAXAGE or SKIPME, each with a value");
        }
    }
}

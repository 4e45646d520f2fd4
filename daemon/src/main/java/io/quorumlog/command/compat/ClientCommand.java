package io.quorumlog.command.compat;

import io.quorumlog.auth.AuthState;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.Subcommands;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/** CLIENT. An admin sees, unblocks and kills all connections of this node, and any other user only their own. */
public final class ClientCommand {
    private static final String NO_CACHING =
            "ERR client-side caching is not supported, because no invalidations are sent; turn it off in the library";

    private ClientCommand() {}

    public static Result client(final Request request, final CommandContext context, final Result result) {
        final ArgumentCursor arguments = context.node().arguments(request, 2);
        return switch (Subcommands.name(request)) {
            case "SETINFO" -> result.ok();
            case "SETNAME" -> {
                context.profile().setName(arguments.hasNext() ? request.echo(2) : "");
                yield result.ok();
            }
            case "GETNAME" ->
                result.reply(
                        context.profile().name().isEmpty()
                                ? Replies::nullBulk
                                : replies -> replies.bulk(context.profile().name()));
            case "ID" -> result.integer(context.connectionId());
            case "INFO" -> result.reply(replies -> replies.bulk(describe(context)));
            case "RIGHTS" -> rights(request, context.auth(), result);
            case "LIST" -> list(arguments, context, result);
            case "UNBLOCK" -> unblock(arguments, context);
            case "KILL" -> ClientKill.kill(arguments, context);
            case "NO-EVICT", "NO-TOUCH" -> {
                // Nothing is ever evicted, neither a client nor a stream.
                final boolean isValid =
                        arguments.remaining() == 1 && (arguments.accept(Keyword.ON) || arguments.accept(Keyword.OFF));
                yield isValid ? result.ok() : result.error(Errors.SYNTAX);
            }
            case "TRACKING" -> tracking(arguments, result);
            case "CACHING" -> result.error(NO_CACHING);
            default -> result.error("ERR unknown subcommand '" + request.echo(1) + "' for 'client'");
        };
    }

    /** Lists what this connection may do on a stream, so that a tool need not try it. */
    private static Result rights(final Request request, final AuthState auth, final Result result) {
        if (request.argumentCount() != 3) {
            return result.error("ERR wrong number of arguments for 'client|rights' command");
        }
        final List<StreamRule> rules = auth.rights();
        final List<StreamRight> held = Arrays.stream(StreamRight.values())
                .filter(right -> rules != null
                        ? StreamAccess.allows(rules, right, request.argumentBytes(2))
                        : right == StreamRight.READ || auth.permission() != Permission.READ)
                .toList();
        return result.reply(replies -> {
            replies.arrayHeader(held.size());
            held.forEach(right -> replies.bulk(right.text()));
        });
    }

    /** With OPTIN, a client caches only after CLIENT CACHING, which is refused. */
    private static Result tracking(final ArgumentCursor arguments, final Result result) {
        final boolean isOn = arguments.accept(Keyword.ON);
        arguments.require(isOn || arguments.accept(Keyword.OFF), Errors.SYNTAX);
        boolean caches = isOn;
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.OPTIN)) {
                caches = false;
            } else if (arguments.accept(Keyword.REDIRECT, 1)) {
                arguments.integer();
            } else {
                arguments.require(arguments.accept(Keyword.NOLOOP), NO_CACHING);
            }
        }
        arguments.require(!caches, NO_CACHING);
        return arguments.error() == null ? result.ok() : result.error(arguments.error());
    }

    /** Reads the argument of TYPE. */
    static String type(final ArgumentCursor arguments) {
        final String type = arguments.request().echo(arguments.skip()).toLowerCase(Locale.ROOT);
        arguments.require(
                Set.of("normal", "pubsub", "master", "replica", "slave").contains(type),
                "ERR Unknown client type '" + type + "'");
        return type;
    }

    static String typeOf(final CommandContext client) {
        return client.profile().isSubscriber() ? "pubsub" : "normal";
    }

    static String userOf(final CommandContext client) {
        return Objects.requireNonNullElse(client.auth().user(), "default");
    }

    static long ageSeconds(final CommandContext client) {
        return TimeUnit.NANOSECONDS.toSeconds(
                client.consensus().nowNs() - client.profile().openedNs());
    }

    static boolean isVisible(final CommandContext other, final CommandContext context) {
        return context.auth().permission() == Permission.ADMIN
                || (Objects.equals(other.auth().user(), context.auth().user())
                        && other.auth().permission() == context.auth().permission());
    }

    private static Result list(final ArgumentCursor arguments, final CommandContext context, final Result result) {
        final Set<Long> ids = new HashSet<>();
        final String type = arguments.accept(Keyword.TYPE, 1) ? type(arguments) : "";
        arguments.require(!arguments.hasNext() || arguments.accept(Keyword.ID, 1), Errors.SYNTAX);
        while (arguments.hasNext()) {
            ids.add(arguments.integer("ERR Invalid client ID"));
        }
        if (arguments.error() != null) {
            return result.error(arguments.error());
        }
        final ReplyPlan lines = context.call().newPlan();
        for (final CommandContext other : context.node().connections().values()) {
            if (isVisible(other, context)
                    && (ids.isEmpty() || ids.contains(other.connectionId()))
                    && (type.isEmpty() || type.equals(typeOf(other)))) {
                final byte[] line = describe(other).getBytes(StandardCharsets.UTF_8);
                lines.replies.bytes(new UnsafeBuffer(line), 0, line.length);
            }
        }
        final ReplyPlan plan = context.call().newPlan();
        plan.replies.bulkHeader(lines.bytes());
        plan.addAll(lines).replies.crLf();
        return result.plan(plan);
    }

    private static String describe(final CommandContext client) {
        final long nowNs = client.consensus().nowNs();
        final String flags = (client.profile().isSubscriber() ? "P" : "")
                + (client.isInTransaction() ? "x" : "")
                + (client.isBlocked() ? "b" : "");
        final Command last = client.profile().lastCommand();
        return "id=" + client.connectionId() + " addr=" + client.auth().address() + " name="
                + client.profile().name().replace(' ', '_')
                + " age=" + ageSeconds(client) + " idle="
                + TimeUnit.NANOSECONDS.toSeconds(nowNs - client.profile().lastRequestNs())
                + " flags=" + (flags.isEmpty() ? "N" : flags) + " db=0 cmd="
                + (last == null ? "NULL" : last.lowerCaseName())
                + " user="
                + userOf(client).replace(' ', '_') + " resp="
                + (client.replies().isResp3() ? 3 : 2)
                + " sub="
                + (client.profile().isSubscriber() ? Subscriptions.of(client).channelCount() : 0)
                + " psub="
                + (client.profile().isSubscriber() ? Subscriptions.of(client).patternCount() : 0)
                + " multi=" + (client.isInTransaction() ? client.transaction().queued() : -1)
                // Libraries parse these figures of Redis' buffers.
                + " qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 omem=0 tot-mem=0 password="
                + client.auth().passwordInUse() + "\n";
    }

    /** The other connection uses the node's result meanwhile, so this takes a new one. */
    private static Result unblock(final ArgumentCursor arguments, final CommandContext context) {
        arguments.require(arguments.hasNext(), "ERR wrong number of arguments for 'client|unblock' command");
        final CommandContext other =
                arguments.hasNext() ? context.node().connections().get(arguments.integer()) : null;
        final boolean fails = !arguments.accept(Keyword.TIMEOUT) && arguments.accept(Keyword.ERROR);
        arguments.require(!arguments.hasNext(), "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        if (arguments.error() != null) {
            return context.node().newResult().error(arguments.error());
        }
        final boolean isUnblocked = other != null && isVisible(other, context) && other.unblock(fails);
        return context.node().newResult().integer(isUnblocked ? 1 : 0);
    }
}

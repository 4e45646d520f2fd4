package io.quorumlog.session;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.admin.ControlCommands;
import io.quorumlog.command.admin.EventsCommand;
import io.quorumlog.command.admin.MembershipCommand;
import io.quorumlog.command.admin.MetricsCommand;
import io.quorumlog.command.admin.StatusCommands;
import io.quorumlog.command.admin.TransferCommand;
import io.quorumlog.command.compat.ConnectionCommands;
import io.quorumlog.command.compat.HelloCommand;
import io.quorumlog.command.compat.SentinelCommands;
import io.quorumlog.command.compat.Subscriptions;
import io.quorumlog.command.log.AppendCommands;
import io.quorumlog.command.log.ReadCommand;
import io.quorumlog.command.stream.AckCommand;
import io.quorumlog.command.stream.AddCommand;
import io.quorumlog.command.stream.ClaimCommands;
import io.quorumlog.command.stream.ConfigCommand;
import io.quorumlog.command.stream.DeleteCommands;
import io.quorumlog.command.stream.EditCommands;
import io.quorumlog.command.stream.ExpiryCommands;
import io.quorumlog.command.stream.GroupCommand;
import io.quorumlog.command.stream.GroupRead;
import io.quorumlog.command.stream.InfoCommand;
import io.quorumlog.command.stream.KeyCommands;
import io.quorumlog.command.stream.PendingCommand;
import io.quorumlog.command.stream.RangeCommands;
import io.quorumlog.command.stream.StreamWatch;
import io.quorumlog.command.stream.TransactionConditions;
import io.quorumlog.command.stream.WaitCommand;
import io.quorumlog.command.transaction.TransactionCommands;
import io.quorumlog.command.writer.AppendOnceCommands;
import io.quorumlog.command.writer.WriterCommands;
import java.util.concurrent.TimeUnit;

/** Applies the checks that all commands share, and calls the handler. */
final class CommandDispatcher {
    private CommandDispatcher() {}

    /** @param command null if the request names none */
    static Outcome dispatch(final Command command, final Request request, final CommandContext context) {
        final boolean isQueued =
                context.isInTransaction() && command != null && !command.is(CommandFlag.ALLOWED_IN_MULTI);
        if (command != null
                && (isQueued || command.is(CommandFlag.PIPELINED))
                && refusal(command, request, context) == null) {
            return isQueued ? TransactionCommands.queue(command, request, context) : run(command, request, context);
        }
        // All other commands wait for earlier replies, so that a read after an append sees the entry.
        final Outcome turn = context.replyTurn();
        if (turn != Outcome.TAKEN) {
            return turn;
        }
        final String refusal = refusal(command, request, context);
        if (refusal != null) {
            onRefused(command, context);
            return context.fail(refusal);
        }
        final Outcome outcome = run(command, request, context);
        if (outcome == Outcome.TAKEN) {
            context.onSent(command);
        }
        return outcome;
    }

    /** A request gets an error without reaching its handler. The command is null if it names none. */
    static void onRefused(final Command command, final CommandContext context) {
        if (command == Command.WATCH) {
            context.transaction().watched().onRefused();
        }
    }

    /** The error for a request that may not run, whatever its arguments say; null if it may. */
    static String refusal(final Command command, final Request request, final CommandContext context) {
        if (context.isInTransaction() && (command == null || !command.is(CommandFlag.ALLOWED_IN_MULTI))) {
            final String refusal = TransactionCommands.refusal(command, context);
            if (refusal != null) {
                return refusal;
            }
        }
        if (context.isResp2Subscriber() && (command == null || !command.is(CommandFlag.ALLOWED_WHEN_SUBSCRIBED))) {
            return Subscriptions.RESTRICTED;
        }
        if (command == null) {
            return Errors.unknownCommand(request);
        }
        return command.takes(request.argumentCount())
                ? context.auth().refusal(command, request.argumentCount())
                : Errors.wrongNumberOfArguments(command);
    }

    /** Starts the reply to a request whose text is too long to buffer. */
    static void beginLongText(final Request request, final CommandContext context, final LongText text) {
        final String refusal = refusal(request.command(), request, context);
        if (refusal == null && !context.isInTransaction()) {
            ConnectionCommands.beginEcho(context);
            text.answer(request.argumentLength(1));
        } else {
            context.fail(refusal != null ? refusal : TransactionCommands.LONG_TEXT);
            text.skip(request.argumentLength(1));
        }
    }

    /** Whether a library uses the connection to discover the leader, and not because this node is the leader. */
    static boolean isForDiscovery(final CommandContext context) {
        return context.hasSent(Command.SENTINEL) || context.isSubscriber();
    }

    private static Outcome run(final Command command, final Request request, final CommandContext context) {
        return switch (command) {
            case APPEND -> AppendCommands.append(request, context);
            case APPENDIF -> AppendCommands.appendIf(request, context);
            case LAST -> AppendCommands.last(request, context);
            case WRITER -> WriterCommands.writer(request, context);
            case APPENDONCE -> AppendOnceCommands.appendOnce(request, context);
            case APPENDIFONCE -> AppendOnceCommands.appendIfOnce(request, context);
            case OUTCOME -> WriterCommands.outcome(request, context);
            case WRITEREND -> WriterCommands.end(request, context);
            case WRITERS -> WriterCommands.list(request, context);
            case READ -> ReadCommand.read(request, context);
            case TAIL -> ReadCommand.tail(request, context);
            case XADD -> AddCommand.xadd(request, context);
            case XRANGE -> RangeCommands.xrange(request, false, context);
            case XREVRANGE -> RangeCommands.xrange(request, true, context);
            case XREAD -> StreamWatch.xread(request, context);
            case XLEN -> RangeCommands.xlen(request, context);
            case XTRIM -> EditCommands.xtrim(request, context);
            case XSETID -> EditCommands.xsetid(request, context);
            case XCFGSET -> ConfigCommand.xcfgset(request, context);
            case XDEL -> DeleteCommands.xdel(request, context);
            case XINFO -> InfoCommand.xinfo(request, context);
            case XGROUP -> GroupCommand.xgroup(request, context);
            case XREADGROUP -> GroupRead.xreadgroup(request, context);
            case XACK -> AckCommand.xack(request, context);
            case XPENDING -> PendingCommand.xpending(request, context);
            case XCLAIM -> ClaimCommands.xclaim(request, context);
            case XAUTOCLAIM -> ClaimCommands.xautoclaim(request, context);
            case DEL, UNLINK -> DeleteCommands.del(request, context);
            case FLUSHDB, FLUSHALL -> KeyCommands.flush(request, context);
            case EXISTS -> KeyCommands.exists(request, context);
            case TYPE -> KeyCommands.type(request, context);
            case SCAN -> KeyCommands.scan(request, context);
            case DBSIZE -> KeyCommands.dbsize(request, context);
            case EXPIRE -> ExpiryCommands.expire(request, TimeUnit.SECONDS, context);
            case PEXPIRE -> ExpiryCommands.expire(request, TimeUnit.MILLISECONDS, context);
            case TTL -> ExpiryCommands.ttl(request, TimeUnit.SECONDS, context);
            case PTTL -> ExpiryCommands.ttl(request, TimeUnit.MILLISECONDS, context);
            case PERSIST -> ExpiryCommands.persist(request, context);
            case STATUS -> StatusCommands.status(request, context);
            case INFO -> StatusCommands.info(request, context);
            case LEADER -> StatusCommands.leader(context);
            case MEMBERS -> StatusCommands.members(context);
            case HELP -> StatusCommands.help(context);
            case METRICS -> MetricsCommand.metrics(context);
            case EVENTS -> EventsCommand.events(request, context);
            case TRANSFER -> TransferCommand.transfer(request, context);
            case TRIM -> ControlCommands.trim(request, context);
            case ADD -> MembershipCommand.add(request, context);
            case REMOVE -> MembershipCommand.remove(request, context);
            case REPLACE -> MembershipCommand.replace(request, context);
            case LEVEL -> ControlCommands.level(request, context);
            case PING -> ConnectionCommands.ping(request, context);
            case ECHO -> ConnectionCommands.echo(request, context);
            case AUTH -> ConnectionCommands.auth(request, context);
            case CLIENT -> ConnectionCommands.client(request, context);
            case SELECT -> ConnectionCommands.select(request, context);
            case COMMAND -> ConnectionCommands.command(context);
            case QUIT -> ConnectionCommands.quit(context);
            case HELLO -> HelloCommand.hello(request, context);
            case MULTI -> TransactionCommands.multi(context);
            case EXEC -> TransactionCommands.exec(request, context, CommandDispatcher::run);
            case DISCARD -> TransactionCommands.discard(context);
            case WATCH -> TransactionConditions.watch(request, context);
            case UNWATCH -> TransactionConditions.unwatch(context);
            case WAIT -> WaitCommand.run(request, false, context);
            case WAITAOF -> WaitCommand.run(request, true, context);
            case SENTINEL -> SentinelCommands.sentinel(request, context);
            case ROLE -> SentinelCommands.role(context);
            case SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE, PUNSUBSCRIBE ->
                Subscriptions.of(context).change(command, request);
        };
    }
}

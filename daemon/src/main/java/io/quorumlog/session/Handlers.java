package io.quorumlog.session;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Handler;
import io.quorumlog.command.NodeContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Result;
import io.quorumlog.command.Route;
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
import io.quorumlog.command.stream.ClaimCommand;
import io.quorumlog.command.stream.ConfigCommand;
import io.quorumlog.command.stream.DeleteCommand;
import io.quorumlog.command.stream.ExpiryCommands;
import io.quorumlog.command.stream.GroupCommand;
import io.quorumlog.command.stream.InfoCommand;
import io.quorumlog.command.stream.KeyCommands;
import io.quorumlog.command.stream.PendingCommand;
import io.quorumlog.command.stream.RangeCommand;
import io.quorumlog.command.stream.ScanCommand;
import io.quorumlog.command.stream.SetIdCommand;
import io.quorumlog.command.stream.TrimCommand;
import io.quorumlog.command.stream.WaitCommand;
import io.quorumlog.command.stream.XRead;
import io.quorumlog.command.stream.XReadGroup;
import io.quorumlog.command.transaction.TransactionCommands;
import io.quorumlog.command.writer.AppendOnceCommands;
import io.quorumlog.command.writer.WriterCommands;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/** The handler of each command. Those that must not allocate are shared by all connections of a node. */
@NullMarked
final class Handlers {
    /** A command that concerns only its connection or this node, and writes its reply by itself. */
    private interface OfConnection extends Handler {
        Outcome run(Request request, CommandContext context);

        @Override
        default Route route(final Request request) {
            return Route.LOCAL;
        }

        @Override
        default Result apply(final Request request, final CommandContext context, final Result result) {
            final Outcome outcome = run(request, context);
            // EXEC has used the result for its own commands.
            return context.node().newResult().outcome(outcome);
        }
    }

    private final Handler appendIf = new AppendCommands.AppendIf();
    private final Handler last = new AppendCommands.Last();
    private final Handler appendOnce = new AppendOnceCommands();
    private final Handler add = new AddCommand();
    private final Handler acknowledge = new AckCommand();
    private final Handler trim = new TrimCommand();
    private final Handler read;
    private final Handler exec;

    Handlers(final NodeContext node) {
        read = new ReadCommand.Start(node.readOptions());
        final BiFunction<Command, CommandContext, Handler> all = this::of;
        exec = (OfConnection) (request, context) -> TransactionCommands.exec(context, all);
    }

    Handler of(final Command command, final CommandContext connection) {
        return switch (command) {
            case APPEND -> AppendCommands::append;
            case APPENDIF -> appendIf;
            case LAST -> last;
            case APPENDONCE, APPENDIFONCE -> appendOnce;
            case WRITER, WRITEREND, OUTCOME -> new WriterCommands();
            case READ, TAIL -> read;
            case XADD -> add;
            case XACK -> acknowledge;
            case XTRIM -> trim;
            case XDEL -> new DeleteCommand();
            case XSETID -> new SetIdCommand();
            case XCFGSET -> new ConfigCommand();
            case XRANGE, XREVRANGE -> new RangeCommand();
            case XREAD -> new XRead(connection);
            case XREADGROUP -> new XReadGroup(connection);
            case XINFO -> new InfoCommand();
            case XGROUP -> new GroupCommand();
            case XPENDING -> new PendingCommand();
            case XCLAIM, XAUTOCLAIM -> new ClaimCommand(command == Command.XAUTOCLAIM, connection.streams());
            case XLEN -> KeyCommands::xlen;
            case DEL, UNLINK -> KeyCommands::del;
            case EXISTS -> KeyCommands::exists;
            case TYPE -> KeyCommands::type;
            case DBSIZE -> KeyCommands::dbsize;
            case FLUSHDB, FLUSHALL -> new KeyCommands.Flush();
            case SCAN -> new ScanCommand();
            case EXPIRE, PEXPIRE -> new ExpiryCommands(connection.streams().nowMs());
            case TTL, PTTL -> ExpiryCommands::ttl;
            case PERSIST -> ExpiryCommands::persist;
            case WATCH -> new KeyCommands.Watch();
            case UNWATCH -> KeyCommands::unwatch;
            case WAIT, WAITAOF -> new WaitCommand(connection.consensus().flushedIndex() >= 0);
            case TRIM, LEVEL -> new ControlCommands();
            case TRANSFER -> new TransferCommand.Start();
            case ADD, REMOVE, REPLACE -> new MembershipCommand.Start();
            case PING, ECHO -> ConnectionCommands::ping;
            case SELECT -> ConnectionCommands::select;
            case EXEC -> exec;
            case MULTI -> (OfConnection) (request, context) -> TransactionCommands.multi(context);
            case DISCARD -> (OfConnection) (request, context) -> TransactionCommands.discard(context);
            case WRITERS -> (OfConnection) WriterCommands::list;
            case STATUS -> (OfConnection) StatusCommands::status;
            case INFO -> (OfConnection) StatusCommands::info;
            case LEADER -> (OfConnection) (request, context) -> StatusCommands.leader(context);
            case MEMBERS -> (OfConnection) (request, context) -> StatusCommands.members(context);
            case HELP -> (OfConnection) (request, context) -> StatusCommands.help(context);
            case METRICS -> (OfConnection) (request, context) -> MetricsCommand.metrics(context);
            case EVENTS -> (OfConnection) EventsCommand::events;
            case AUTH -> (OfConnection) ConnectionCommands::auth;
            case CLIENT -> (OfConnection) ConnectionCommands::client;
            case COMMAND -> (OfConnection) (request, context) -> ConnectionCommands.command(context);
            case QUIT -> (OfConnection) (request, context) -> ConnectionCommands.quit(context);
            case HELLO -> (OfConnection) HelloCommand::hello;
            case SENTINEL -> (OfConnection) SentinelCommands::sentinel;
            case ROLE -> (OfConnection) (request, context) -> SentinelCommands.role(context);
            case SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE, PUNSUBSCRIBE ->
                (OfConnection) (request, context) -> Subscriptions.of(context).change(command, request);
        };
    }
}

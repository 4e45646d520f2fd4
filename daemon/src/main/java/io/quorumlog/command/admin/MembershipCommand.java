package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.text.Addresses;
import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.status.LevelMessages;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * ADD, REMOVE and REPLACE. Obstacles such as an earlier change usually pass quickly, so the command retries for a few
 * election timeouts before it reports one.
 */
public final class MembershipCommand implements ActiveCommand {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final CommandContext context;
    private final Command command;
    private final ChangeRequest request;
    private final long giveUpNs;
    private long retryNs;
    /** The index of the appended entry; 0 until then. */
    private long index;

    private long term;
    private boolean isOver;

    private MembershipCommand(final CommandContext context, final Command command, final ChangeRequest request) {
        this.command = command;
        this.context = context;
        this.request = request;
        retryNs = context.log().nowNs();
        giveUpNs = retryNs + context.node().transferTimeoutNs();
    }

    public static Outcome add(final Request request, final CommandContext context) {
        return start("ADD", request, 0, 1, context);
    }

    public static Outcome remove(final Request request, final CommandContext context) {
        return start("REMOVE", request, 1, 0, context);
    }

    public static Outcome replace(final Request request, final CommandContext context) {
        return start("REPLACE", request, 1, 2, context);
    }

    /** {@code oldAt} and {@code newAt} are the positions of the IDs, or 0. The addresses follow the new ID. */
    private static Outcome start(
            final String name, final Request request, final int oldAt, final int newAt, final CommandContext context) {
        for (int i = 1; i < request.argumentCount(); i++) {
            if (i == oldAt || i == newAt) {
                final long id = request.argumentAsLong(i);
                if (id < 1 || id > MembersEntry.MAX_ID) {
                    return context.fail(Errors.notInRange("id", request, i, 1, MembersEntry.MAX_ID));
                }
            } else if (request.argumentLength(i) > Addresses.MAX_LENGTH || !Addresses.isValid(text(request, i))) {
                return context.fail("ERR '" + request.echo(i) + "' is not a valid address: use host:port, with a name,"
                        + " an IPv4 address or an IPv6 address in [brackets]");
            }
        }
        final ReplicatedLog log = context.log();
        if (!log.isLeader()) {
            return context.redirect();
        }
        if (!log.knowsWhatIsCommitted()) {
            return Outcome.AFTER_FIRST_COMMIT;
        }
        if (log.nextLevel() < Level.MEMBERSHIP) {
            return context.fail(LevelMessages.tooLow(log.status(), name, Level.MEMBERSHIP));
        }
        final MembersEntry.Member added = newAt == 0
                ? null
                : new MembersEntry.Member(
                        (int) request.argumentAsLong(newAt),
                        true,
                        0,
                        text(request, newAt + 1),
                        text(request, newAt + 2));
        final int removedId = oldAt == 0 ? 0 : (int) request.argumentAsLong(oldAt);
        return context.continueWith(
                new MembershipCommand(context, request.command(), new ChangeRequest(removedId, added)));
    }

    private static String text(final Request request, final int argument) {
        return new String(request.argumentBytes(argument), StandardCharsets.US_ASCII);
    }

    @Override
    public void resume() {
        final ReplicatedLog log = context.log();
        if (index != 0) {
            awaitCommit(log);
        } else if (!log.isLeader()) {
            // After a transfer, wait until the new leader is known.
            if (log.leaderId() != 0 || log.nowNs() >= giveUpNs) {
                context.replies().notLeader(log);
                isOver = true;
            }
        } else if (log.nowNs() >= retryNs) {
            attempt(log);
        }
        if (log.nowNs() >= retryNs) {
            retryNs = log.nowNs() + RETRY_NS;
        }
    }

    private void attempt(final ReplicatedLog log) {
        final String denial = context.auth().refusal(command, 1);
        if (denial != null) {
            fail(denial);
            return;
        }
        final ChangeResult result = log.changeMembers(request);
        if (result instanceof ChangeResult.Appended appended) {
            index = appended.index();
            term = log.term();
            context.audit(request.text());
        } else if (result instanceof ChangeResult.Unchanged unchanged) {
            succeed(unchanged.index());
        } else if (result instanceof ChangeResult.Refused refused) {
            fail("ERR " + refused.reason());
        } else if (result instanceof ChangeResult.Delayed delayed && log.nowNs() >= giveUpNs) {
            fail("ERR " + delayed.reason());
        }
    }

    /** A leader that cannot commit steps down, so this needs no deadline. */
    private void awaitCommit(final ReplicatedLog log) {
        if (log.term() == term && log.commitIndex() >= index) {
            succeed(index);
        } else if (log.term() != term || !log.isLeader()) {
            fail("UNCERTAIN leadership was lost before this was committed: it may or may not take effect;"
                    + " it is safe to retry");
        }
    }

    private void succeed(final long committedIndex) {
        context.replies().integer(committedIndex);
        isOver = true;
    }

    private void fail(final String error) {
        context.replies().error(error);
        isOver = true;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public long deadlineNs() {
        return retryNs;
    }
}

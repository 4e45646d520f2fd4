package io.quorumlog.session;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;

/**
 * TRIM and LEVEL. For both, the leader appends an entry of the cluster's own, so that they count on all members. They are
 * rare, and allocate.
 */
final class ClusterCommands {
    /** What has become of a request. */
    enum Outcome {
        /** It is answered, or will be once its entry is committed. */
        TAKEN,
        NOT_LEADER,
        /** It is to be run again later. */
        NOT_NOW
    }

    private final ReplicatedLog log;
    private final Replies replies;
    private final PendingReplies pending;
    private final Login login;

    /** @param pending takes what waits for its commit; it has room whenever a request is run */
    ClusterCommands(final ReplicatedLog log, final Replies replies, final PendingReplies pending, final Login login) {
        this.log = log;
        this.replies = replies;
        this.pending = pending;
        this.login = login;
    }

    Outcome run(final Command command, final Request request) {
        if (command == Command.LEVEL && request.argumentCount() == 1) {
            final NodeStatus status = log.status();
            replies.arrayHeader(2);
            replies.integer(status.level().now());
            replies.integer(LevelWords.spokenByConnected(status));
            return Outcome.TAKEN;
        }
        if (!log.isLeader()) {
            return Outcome.NOT_LEADER;
        }
        if (!log.knowsWhatIsCommitted()) {
            return Outcome.NOT_NOW;
        }
        return command == Command.TRIM ? trim(request) : raiseLevel(request);
    }

    private Outcome trim(final Request request) {
        if (log.level() < Level.RETENTION) {
            return refuse(LevelWords.tooLow(log.status(), "TRIM", Level.RETENTION));
        }
        final long index = request.argumentAsLong(1);
        final long most = log.commitIndex() + 1;
        if (index < 1 || index > most) {
            return refuse(Refusals.notInRange("index", request, 1, 1, most));
        }
        if (index <= log.firstIndex()) {
            replies.integer(log.firstIndex());
            return Outcome.TAKEN;
        }
        final long entry = log.trim(index);
        if (entry > 0) {
            pending.addTrim(entry, log.term());
            login.sign("TRIM " + index);
        }
        return outcome(entry);
    }

    private Outcome raiseLevel(final Request request) {
        final long level = request.argumentAsLong(1);
        if (level < 1) {
            return refuse(Refusals.notInRange("level", request, 1, 1, Level.NEWEST));
        }
        final NodeStatus status = log.status();
        if (level == status.level().now()) {
            replies.integer(status.level().index());
            return Outcome.TAKEN;
        }
        final String refusal = LevelWords.refusal(status, level);
        if (refusal != null) {
            return refuse(refusal);
        }
        final long entry = log.raiseLevel((int) level);
        if (entry > 0) {
            pending.addLevel(entry, log.term());
            login.sign("LEVEL " + level);
        }
        return outcome(entry);
    }

    private Outcome refuse(final String error) {
        replies.error(error);
        return Outcome.TAKEN;
    }

    private static Outcome outcome(final long entry) {
        return entry == ReplicatedLog.NOT_LEADER
                ? Outcome.NOT_LEADER
                : entry == ReplicatedLog.NOT_NOW ? Outcome.NOT_NOW : Outcome.TAKEN;
    }
}

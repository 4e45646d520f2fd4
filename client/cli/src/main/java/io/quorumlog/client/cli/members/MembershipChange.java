package io.quorumlog.client.cli.members;

import io.quorumlog.client.HistoryChangedException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.cli.members.Progress.Stage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A membership change that the cluster has committed and finishes by itself. The factory methods send the command, and
 * {@link #await} watches the rest.
 *
 * <p>The factory methods follow leader changes and repeat a command whose outcome is unknown. They throw the library's
 * exceptions: a {@code ServerErrorException} with the leader's reason, an {@link UnavailableException} if there is no
 * leader, and an {@link UncertainException} if the change may or may not take effect.
 */
public final class MembershipChange {
    private static final int NOBODY = 0;
    private static final int MOST_ATTEMPTS = 5;
    private static final long POLL_MS = 100;
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(2);

    /** A disk at its retention limit is low on space for a moment before each trim. */
    private static final long BLOCKED_NS = TimeUnit.SECONDS.toNanos(2);

    /** The change will not finish by itself: another command has overridden it, or the new member is unfit. */
    public static final class CancelledException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CancelledException(String message) {
            super(message);
        }
    }

    private final QuorumLogClient client;
    private final int joining;
    private final int leaving;
    private final long index;

    private MembershipChange(QuorumLogClient client, int joining, int leaving, LongSupplier command) {
        this.client = client;
        this.joining = joining;
        this.leaving = leaving;
        this.index = repeated(command);
    }

    public static MembershipChange add(QuorumLogClient client, int id, String peerAddress, String clientAddress) {
        return new MembershipChange(client, id, NOBODY, () -> client.addMember(id, peerAddress, clientAddress));
    }

    public static MembershipChange remove(QuorumLogClient client, int id) {
        return new MembershipChange(client, NOBODY, id, () -> client.removeMember(id));
    }

    public static MembershipChange replace(
            QuorumLogClient client, int oldId, int newId, String peerAddress, String clientAddress) {
        return new MembershipChange(
                client, newId, oldId, () -> client.replaceMember(oldId, newId, peerAddress, clientAddress));
    }

    private static long repeated(LongSupplier command) {
        UncertainException uncertain = null;
        for (int attempt = 1; ; attempt++) {
            try {
                return command.getAsLong();
            } catch (UncertainException e) {
                if (attempt == MOST_ATTEMPTS || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                uncertain = e;
            } catch (UnavailableException e) {
                throw uncertain == null ? e : uncertain; // The earlier attempt may still take effect.
            }
        }
    }

    /** The index of the membership entry. */
    public long index() {
        return index;
    }

    /** Like {@link #await(Consumer, Runnable)}, without a check. */
    public MemberList await(Consumer<Progress> report) throws InterruptedException {
        return await(report, () -> {});
    }

    /**
     * Waits, without a time limit, until the new member votes and the old one is removed. The change continues if the
     * wait ends early.
     *
     * @param report gets each new stage, including {@code DONE}, and news within a stage every two seconds.
     * @param check runs before each query, and may throw to end the wait.
     * @throws CancelledException if the change will not finish.
     */
    public MemberList await(Consumer<Progress> report, Runnable check) throws InterruptedException {
        Progress reported = null;
        long reportedNs = 0;
        long unblockedNs = System.nanoTime();
        while (true) {
            check.run();
            MemberList members = members().orElse(null);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Progress progress =
                    members == null ? new Progress(Stage.NO_LEADER, "waiting for a leader") : progress(members);
            boolean isBlocked = progress.stage() == Stage.BLOCKED;
            unblockedNs = isBlocked ? unblockedNs : System.nanoTime();
            if (progress.stage() == Stage.CANCELLED || (isBlocked && System.nanoTime() - unblockedNs >= BLOCKED_NS)) {
                throw new CancelledException(progress.text());
            }
            boolean isNews = reported == null
                    || reported.stage() != progress.stage()
                    || (!reported.equals(progress) && System.nanoTime() - reportedNs >= REPORT_NS);
            if (isNews && !isBlocked) {
                report.accept(progress);
                reported = progress;
                reportedNs = System.nanoTime();
            }
            if (members != null && progress.stage() == Stage.DONE) {
                return members;
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** The members now; empty if no leader that knows of this change answers within the client's timeout. */
    public Optional<MemberList> members() {
        try {
            Map<String, String> status = client.status();
            if (!isCurrent(status)) {
                client.last(); // finds the leader, which the client then asks first
                status = client.status();
            }
            return isCurrent(status) ? Optional.of(new MemberList(status)) : Optional.empty();
        } catch (HistoryChangedException e) {
            throw e;
        } catch (UnavailableException e) {
            return Optional.empty();
        }
    }

    /** A deposed leader may not know yet that it is, and lacks the change. */
    private boolean isCurrent(Map<String, String> status) {
        return "leader".equals(status.get("role")) && new MemberList(status).number("membership_index") >= index;
    }

    private Progress progress(MemberList members) {
        if (joining == NOBODY) {
            return new Progress(Stage.DONE, "member " + leaving + " is removed");
        }
        String member = "member " + joining;
        boolean isCommitted = members.number("commit_index") >= members.number("membership_index");
        if (!members.has(joining)) {
            return isCommitted
                    ? new Progress(Stage.CANCELLED, member + " was removed by another command")
                    : new Progress(Stage.REMOVING, member + " is being removed by another command");
        }
        if (!members.isVoter(joining)) {
            return ofLearner(members, member);
        }
        if (leaving == NOBODY) {
            return isCommitted ? new Progress(Stage.DONE, member + " votes") : promoting(member);
        }
        if (isCommitted && !members.has(leaving)) {
            return new Progress(Stage.DONE, member + " votes, and member " + leaving + " is removed");
        }
        if (isCommitted && !members.isBeingReplaced(leaving)) {
            return new Progress(
                    Stage.CANCELLED,
                    member + " votes, but does not replace member " + leaving + "; run remove " + leaving);
        }
        return new Progress(Stage.REMOVING, member + " has caught up; removing member " + leaving);
    }

    private Progress ofLearner(MemberList members, String member) {
        String obstacle = members.field(joining, "promotion_blocked");
        if (!obstacle.isEmpty()) {
            return new Progress(
                    Stage.BLOCKED,
                    member + " stays a learner, because " + explain(obstacle, members) + ", or undo with remove "
                            + joining);
        }
        if (!members.field(joining, "connected").equals("yes")) {
            return new Progress(
                    Stage.NOT_CONNECTED,
                    member + " is not connected yet; start it with join=true; undo with remove " + joining);
        }
        long match = members.matchIndex(joining);
        long commit = members.number("commit_index");
        if (match >= commit) {
            return promoting(member);
        }
        long trimmed = Math.max(0, members.number("first_index") - 1);
        long percent = 100 * Math.max(0, match - trimmed) / Math.max(1, commit - trimmed);
        return new Progress(
                Stage.CATCHING_UP,
                member + " is catching up: entry " + match + " of " + commit + " (" + percent + "%)");
    }

    private static String explain(String obstacle, MemberList members) {
        long free = members.number("effective_retain_free_bytes");
        return switch (obstacle) {
            case "disk" ->
                "its disk is too small for the log of " + members.number("log_bytes") + " bytes"
                        + (free > 0 ? " plus retain-free-bytes=" + free : "") + ": give it more disk space";
            case "addresses" -> "its own cluster setting gives it other addresses: repeat the command with those";
            default -> "of its " + obstacle + ": see its log output";
        };
    }

    private static Progress promoting(String member) {
        return new Progress(Stage.PROMOTING, member + " has caught up; waiting for its promotion");
    }
}

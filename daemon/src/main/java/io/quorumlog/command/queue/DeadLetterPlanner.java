package io.quorumlog.command.queue;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.stream.CountLimit;
import io.quorumlog.stream.StreamSettings;
import io.quorumlog.stream.group.Groups;
import java.util.List;
import java.util.Objects;

/** Plans the options that need a group's dead-letter stream. */
record DeadLetterPlanner(Declaration wanted, StoredQueues stored, Plan plan) {
    /** Takes the policy that the group will have. */
    void planDeadLetters(final String group, final GroupPolicy policy) {
        if (wanted.has(Option.TRACKED) && stored.tracking(wanted.queue) == null) {
            requireDeadLetters(Option.TRACKED, policy);
        }
        if (wanted.has(Option.ONDEAD)) {
            checkOnDead(group, policy);
            planOnDead(Names.ON_DEAD_PREFIX + group, policy.number(Option.REDELIVER));
        }
        if (wanted.has(Option.KEEPLAST)) {
            planKeptLetters(policy, stored.group(wanted.queue, group) == null);
        }
    }

    private void requireDeadLetters(final Option cause, final GroupPolicy policy) {
        plan.require(
                policy.deadLetters != null,
                "CONFLICT " + cause.word() + " needs a dead-letter stream, which the queue "
                        + Names.quoted(wanted.queue) + " lacks; run " + plan.queueCreate() + " with --attempts N");
    }

    private void checkOnDead(final String group, final GroupPolicy policy) {
        final String letters = Names.deadLetters(wanted.queue);
        final int longest = Groups.MAX_NAME_LENGTH - Names.ON_DEAD_PREFIX.length();
        plan.require(
                group.length() <= longest, "ERR with ONDEAD, a group's name can have at most " + longest + " bytes");
        requireDeadLetters(Option.ONDEAD, policy);
        final String actual = Objects.requireNonNullElse(policy.deadLetters, letters);
        final String redirect = String.join(" ", policy.command(wanted.queue, group, letters));
        plan.require(
                actual.equals(letters),
                "CONFLICT ONDEAD needs the dead letters in " + Names.quoted(letters) + ", but the queue "
                        + Names.quoted(wanted.queue) + " sends them to " + Names.quoted(actual)
                        + "; to change that, run: " + Names.shown(redirect));
        plan.requireSight(stored.maySee(letters), StreamRight.CONSUME, letters, Option.ONDEAD);
        plan.require(
                stored.kept(letters, CountLimit.Kind.TRIMACKED) == null,
                "CONFLICT the stream " + Names.quoted(letters) + " has TRIMACKED, so ONDEAD would delete its dead"
                        + " letters; run: xcfgset " + Names.shown(letters) + " trimacked off");
    }

    /** The group gets no dead-letter stream of its own, so that a handler neither trims nor copies a letter. */
    private void planOnDead(final String name, final long queueTimeoutMs) {
        final String letters = Names.deadLetters(wanted.queue);
        final Groups group = stored.group(letters, name);
        if (group == null) {
            plan.add(Option.ONDEAD, "XGROUP", "CREATE", letters, name, wanted.value(Option.ONDEAD, "$"), "MKSTREAM");
        }
        final GroupPolicy policy = new GroupPolicy(group);
        if (!policy.has(Option.REDELIVER)) {
            final long usualMs = Long.parseLong(GroupPolicy.DEFAULT_TIMEOUT_MS);
            policy.set(Option.REDELIVER, queueTimeoutMs == 0 ? usualMs : Math.min(usualMs, queueTimeoutMs));
            policy.set(Option.BACKOFF, GroupPolicy.DEFAULT_BACKOFF_MS);
            plan.add(List.of(Option.ONDEAD), policy.command(letters, name));
        }
    }

    private void planKeptLetters(final GroupPolicy policy, final boolean isNewGroup) {
        if (wanted.mode == Mode.SET) {
            requireDeadLetters(Option.KEEPLAST, policy);
        }
        final String letters = Objects.requireNonNullElse(policy.deadLetters, Names.deadLetters(wanted.queue));
        if (!stored.maySee(letters)) {
            final boolean maySkip = !isNewGroup && !wanted.overwrites(Option.KEEPLAST);
            plan.requireSight(maySkip, StreamRight.MANAGE, letters, Option.KEEPLAST);
            return;
        }
        final String old = stored.kept(letters, CountLimit.Kind.KEEPLAST);
        final boolean isFirst = isNewGroup && old == null;
        final String next = isFirst ? wanted.value(Option.KEEPLAST) : wanted.resolve(Option.KEEPLAST, old);
        if (!isFirst) {
            plan.report(Option.KEEPLAST, old, next);
        }
        if (!Objects.equals(old, next)) {
            final StreamSettings settings = stored.settings(letters);
            plan.require(
                    settings.schedule() == null && settings.keyField() == null,
                    "CONFLICT the dead-letter stream " + Names.quoted(letters)
                            + " is a schedule, so KEEPLAST would delete messages that wait for their time");
            plan.add(Option.KEEPLAST, "XCFGSET", letters, "KEEPLAST", Objects.requireNonNullElse(next, "OFF"));
        }
    }
}

package io.quorumlog.command.queue;

import static io.quorumlog.command.queue.Option.BACKOFF;
import static io.quorumlog.command.queue.Option.MAXDELIVER;
import static io.quorumlog.command.queue.Option.MAXPENDING;
import static io.quorumlog.command.queue.Option.MINDELIVER;
import static io.quorumlog.command.queue.Option.ORDERBY;
import static io.quorumlog.command.queue.Option.REDELIVER;
import static io.quorumlog.command.queue.Option.UNORDERED;

import io.quorumlog.command.stream.PolicyOptions;
import java.util.List;
import java.util.Objects;

/** Computes a group's next policy from its stored one and a declaration. */
final class PolicyMerge {
    private static final List<Option> OF_RETRIES = List.of(REDELIVER, BACKOFF, MAXDELIVER);

    private final Declaration wanted;
    private final Plan plan;
    private final GroupPolicy old;
    private final boolean isNewGroup;
    private final GroupPolicy next = new GroupPolicy(null);

    PolicyMerge(final Declaration wanted, final Plan plan, final GroupPolicy old, final boolean isNewGroup) {
        this.wanted = wanted;
        this.plan = plan;
        this.old = old;
        this.isNewGroup = isNewGroup;
    }

    GroupPolicy merge() {
        mergeOrder();
        checkOrder();
        final boolean getsDefaults = getsDefaults();
        if (getsDefaults) {
            setFirstRetries();
        } else {
            mergeRetries();
        }
        fitBackoff(wanted.has(BACKOFF) && (getsDefaults || wanted.overwrites(BACKOFF)));
        if (next.has(MAXDELIVER)) {
            next.deadLetters = Objects.requireNonNullElse(old.deadLetters, Names.deadLetters(wanted.queue));
        }
        return next;
    }

    private void mergeOrder() {
        next.set(ORDERBY, wanted.resolve(ORDERBY, old.get(ORDERBY)));
        // The limit that ORDERBY implies is nobody's choice, so a declared one replaces it, and it ends with the order.
        final boolean isImplied = old.has(ORDERBY) && old.number(MAXPENDING) == PolicyOptions.DEFAULT_ORDERED_PENDING;
        final String oldLimit =
                isImplied && (wanted.has(MAXPENDING) || !next.has(ORDERBY)) ? null : old.get(MAXPENDING);
        next.set(MAXPENDING, wanted.resolve(MAXPENDING, oldLimit));
        if (old.has(ORDERBY) && next.has(ORDERBY) && !next.has(MAXPENDING)) {
            next.set(MAXPENDING, PolicyOptions.DEFAULT_ORDERED_PENDING);
        }
        // UNORDERED says how a limit counts, so it is added and removed together with the limit.
        final boolean followsLimit = isNewGroup || next.has(MAXPENDING) == (oldLimit == null);
        next.set(UNORDERED, followsLimit ? wanted.value(UNORDERED) : wanted.resolve(UNORDERED, old.get(UNORDERED)));
    }

    private void checkOrder() {
        final String queue = "CONFLICT the queue " + Names.quoted(wanted.queue);
        final String remedy = "; change the declaration, or run " + plan.queueCreate() + " with ";
        final String field = Objects.requireNonNullElse(next.get(ORDERBY), "");
        final String declared = wanted.value(ORDERBY, field);
        plan.require(
                field.equals(declared),
                queue + " has ORDERBY " + Names.quoted(field) + ", not " + Names.quoted(declared) + remedy
                        + "--order-by");
        plan.require(
                !next.has(ORDERBY) || !next.has(UNORDERED),
                queue + " can't have ORDERBY together with UNORDERED" + remedy + "--strict-order on");
        plan.require(
                next.has(MAXPENDING) || !next.has(UNORDERED), "ERR UNORDERED needs MAXPENDING; add --max-in-flight");

        final boolean declaresStrictOrder =
                wanted.mode != Mode.SET && "1".equals(wanted.value(MAXPENDING)) && !wanted.has(UNORDERED);
        plan.require(
                !declaresStrictOrder || (next.number(MAXPENDING) == 1 && !next.has(UNORDERED)),
                queue + " has MAXPENDING " + next.get(MAXPENDING) + (next.has(UNORDERED) ? " UNORDERED" : "")
                        + ", so it lacks the declared strict order" + remedy + "--max-in-flight 1 --strict-order on");
    }

    /** A group that has no policy stays so, unless the declaration gives it a part of one. */
    private boolean getsDefaults() {
        final boolean getsPolicy = isNewGroup
                || wanted.mode == Mode.SET
                || isLimited()
                || OF_RETRIES.stream().anyMatch(wanted::overwrites);
        return old.isOff() && getsPolicy;
    }

    private boolean isLimited() {
        return next.has(MAXPENDING) || next.has(ORDERBY);
    }

    private void setFirstRetries() {
        next.set(REDELIVER, wanted.value(REDELIVER, GroupPolicy.DEFAULT_TIMEOUT_MS));
        next.set(BACKOFF, wanted.value(BACKOFF, GroupPolicy.DEFAULT_BACKOFF_MS));
        next.set(MAXDELIVER, wanted.value(MAXDELIVER, GroupPolicy.DEFAULT_ATTEMPTS));
        if (!wanted.has(MAXDELIVER)) {
            raiseAttempts();
        }
    }

    private void mergeRetries() {
        OF_RETRIES.forEach(option -> next.set(option, wanted.resolve(option, old.get(option))));
        if (!next.has(REDELIVER) && (isLimited() || next.has(BACKOFF))) {
            next.set(REDELIVER, wanted.value(REDELIVER, GroupPolicy.DEFAULT_TIMEOUT_MS));
        }
        if (wanted.mode == Mode.OPEN && next.has(MAXDELIVER)) {
            raiseAttempts();
        }
    }

    private void raiseAttempts() {
        next.set(MAXDELIVER, Math.max(next.number(MAXDELIVER), Long.parseLong(wanted.value(MINDELIVER, "0"))));
    }

    /** A declared backoff below the timeout was probably meant as the first delay. Any other follows the timeout. */
    private void fitBackoff(final boolean isDeclared) {
        final long timeoutMs = next.number(REDELIVER);
        if (next.has(BACKOFF) && next.number(BACKOFF) < timeoutMs) {
            plan.require(
                    !isDeclared,
                    "ERR the queue " + Names.quoted(wanted.queue) + " can't have a backoff of " + next.get(BACKOFF)
                            + " ms, which is below its timeout of " + timeoutMs
                            + " ms; backoff is the longest delay, so set the first one in a worker's retry policy");
            next.set(BACKOFF, timeoutMs);
        }
    }
}

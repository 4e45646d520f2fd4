package io.quorumlog.command.queue;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.stream.group.Groups;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Chooses the group that a declaration is about, and plans that group, its policy and its rate. */
record GroupPlanner(Declaration wanted, StoredQueues stored, Plan plan) {
    /** Returns null if the declaration leaves the groups alone. */
    @Nullable
    String choose() {
        final String named = wanted.value(Option.GROUP);
        final List<String> candidates = named == null ? stored.groupNames(wanted.queue) : List.of(named);
        final boolean isClear = candidates.size() < 2;
        if (!needsGroup() && !wanted.hasGuarantee() && !(isClear && stored.may(StreamRight.READ, wanted.queue))) {
            return null;
        }
        if (isClear) {
            return candidates.isEmpty() ? Names.DEFAULT_GROUP : candidates.get(0);
        }
        // A further group on the stream must not break the producers that declare a guarantee.
        plan.require(
                !needsGroup() && candidates.contains(Names.DEFAULT_GROUP),
                "ERR the queue " + Names.quoted(wanted.queue) + " has " + candidates.size()
                        + " consumer groups; name one of them, in the CLI with --group");
        return Names.DEFAULT_GROUP;
    }

    /** Whether the request is more than a producer's declaration of an existing queue. */
    private boolean needsGroup() {
        return !wanted.isPlainDeclaration()
                || !stored.exists(wanted.queue)
                || wanted.has(Option.ONDEAD)
                || (wanted.has(Option.TRACKED) && stored.tracking(wanted.queue) == null);
    }

    /** Returns the policy that the group will have. */
    GroupPolicy planGroup(final String name) {
        plan.require(
                wanted.mode == Mode.OPEN || !name.startsWith(Names.ON_DEAD_PREFIX),
                "ERR the group " + Names.quoted(name) + " is reserved for handlers of dead jobs; create it by adding"
                        + " --on-dead to its queue, or change it with xgroup policy");
        final Groups group = stored.group(wanted.queue, name);
        final boolean isNew = group == null;
        if (isNew) {
            plan.require(
                    wanted.mode != Mode.OPEN,
                    "NOGROUP the queue " + Names.quoted(wanted.queue) + " lacks the consumer group "
                            + Names.quoted(name) + "; declare it");
            plan.add(List.of(), List.of("XGROUP", "CREATE", wanted.queue, name, "0", "MKSTREAM"));
        }
        final GroupPolicy policy = planPolicy(name, new GroupPolicy(group), isNew);
        planRate(name, group);
        return policy;
    }

    private GroupPolicy planPolicy(final String name, final GroupPolicy old, final boolean isNew) {
        final GroupPolicy next = new PolicyMerge(wanted, plan, old, isNew).merge();
        final List<Option> changed = GroupPolicy.OPTIONS.stream()
                .filter(option -> !Objects.equals(old.get(option), next.get(option)))
                .toList();
        if (!changed.isEmpty()) {
            plan.add(isNew ? List.of() : changed, next.command(wanted.queue, name));
        }
        if (!isNew) {
            GroupPolicy.OPTIONS.forEach(option -> plan.report(option, old.get(option), next.get(option)));
        }
        return next;
    }

    private void planRate(final String name, final @Nullable Groups group) {
        String oldLimit = null;
        String oldSpanMs = null;
        if (group != null && group.rate().limit() > 0) {
            oldLimit = Long.toString(group.rate().limit());
            oldSpanMs = Long.toString(group.rate().spanMs());
        }
        final String limit = wanted.resolve(Option.RATE, oldLimit);
        final String spanMs = limit == null ? null : wanted.resolve(Option.RATE_MS, oldSpanMs);
        if (group != null) {
            plan.report(Option.RATE, oldLimit, limit);
            plan.report(Option.RATE_MS, oldSpanMs, spanMs);
        }
        if (Objects.equals(limit, oldLimit) && Objects.equals(spanMs, oldSpanMs)) {
            return;
        }
        if (limit == null || spanMs == null) {
            plan.add(Option.RATE, "XGROUP", "RATE", wanted.queue, name, "OFF");
        } else {
            plan.add(Option.RATE, "XGROUP", "RATE", wanted.queue, name, limit, spanMs);
        }
    }
}

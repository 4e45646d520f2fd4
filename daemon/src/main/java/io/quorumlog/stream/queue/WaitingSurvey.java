package io.quorumlog.stream.queue;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.WarningLimit;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.KeyQueues;
import io.quorumlog.stream.group.PendingCounts;
import io.quorumlog.stream.index.StreamRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sums up the paused groups and the messages that wait for their ORDERBY key, and warns of the keys that hold up a group. It names a
 * key by the ID of its first message, because a key may be personal data.
 */
public final class WaitingSurvey {
    /** A key holds up a group that can look no further ahead if it has one of this many pending messages. */
    private static final int HOLDING_SHARE = 10;

    private static final Comparator<GroupLags.WaitingGroup> WORST_FIRST = Comparator.comparing(
                    GroupLags.WaitingGroup::isHeldUp)
            .thenComparingLong(GroupLags.WaitingGroup::keyMessages)
            .thenComparingLong(GroupLags.WaitingGroup::messages)
            .reversed();

    private final List<GroupLags.WaitingGroup> worst = new ArrayList<>();
    private final WarningLimit warningLimit = new WarningLimit(TimeUnit.MINUTES.toNanos(10));
    private final Consumer<String> warnings;
    private long messages;
    private int heldUpGroups;
    private final List<GroupLags.PausedGroup> longestPauses = new ArrayList<>();
    private int pausedGroups;

    WaitingSurvey(final Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Adds the selected group, and returns how many of its messages it has visited. */
    long add(final Streams streams, final long nowNs) {
        final GroupRow group = streams.groups().row();
        final boolean isAtLimit = new DeliveryGate(streams).isAtTableLimit();
        if (!isAtLimit && group.waiting == 0) {
            return 0;
        }
        final KeyQueues.Queue longest = !isAtLimit
                ? null
                : streams.groups().queues().longest(1).stream()
                        .filter(queue -> queue.length() * HOLDING_SHARE >= group.pending())
                        .findFirst()
                        .orElse(null);
        final byte[] name = group.name();
        final GroupLags.WaitingGroup found = new GroupLags.WaitingGroup(
                GroupLags.text(streams.row().name(), streams.row().nameLength()),
                GroupLags.text(name, name.length),
                group.waiting,
                longest == null ? "" : longest.first().toString(),
                longest == null ? 0 : longest.length() - 1,
                longest != null || (isAtLimit && isHeldUpByRetries(streams.groups())));
        warnOfMissingField(found, streams.groups(), nowNs);
        if (longest != null && warningLimit.allows(group.number, nowNs)) {
            warnings.accept(
                    describe(found) + " is held up: " + found.keyMessages() + " messages wait for the key of message "
                            + longest.first() + ", and table-bytes="
                            + streams.tableLimitText()
                            + " has no room to look past them, so later messages with other keys wait too."
                            + " Run 'waiting' in the CLI to see who has that message, or raise the setting on all members");
        }
        if (found.isHeldUp() && longest == null && warningLimit.allows(group.number, nowNs)) {
            warnings.accept(
                    describe(found) + " is held up: its " + group.pending()
                            + " pending messages have used its share of table-bytes=" + streams.tableLimitText()
                            + ", so new messages wait until those are finished. Fix what makes them fail, or raise the setting on all members");
        }
        worst.add(found);
        worst.sort(WORST_FIRST);
        worst.subList(Math.min(worst.size(), GroupLags.MAX_WAITING_LISTED), worst.size())
                .clear();
        messages += group.waiting;
        heldUpGroups += found.isHeldUp() ? 1 : 0;
        return isAtLimit ? group.queued : 0;
    }

    /** At its limit, an ordered group still works normally unless half of its keys wait for a retry. */
    private static boolean isHeldUpByRetries(final Groups groups) {
        final GroupRow group = groups.row();
        return !group.policy().isOrdered() || 2 * new PendingCounts(groups).retrying >= group.pending() - group.waiting;
    }

    void addPaused(final StreamRow stream, final GroupRow group) {
        final byte[] name = group.name();
        pausedGroups++;
        longestPauses.add(new GroupLags.PausedGroup(
                GroupLags.text(stream.name(), stream.nameLength()),
                GroupLags.text(name, name.length),
                group.pausedSinceMs()));
        longestPauses.sort(Comparator.comparingLong(GroupLags.PausedGroup::sinceMs));
        if (longestPauses.size() > GroupLags.MAX_WAITING_LISTED) {
            longestPauses.remove(GroupLags.MAX_WAITING_LISTED);
        }
    }

    private void warnOfMissingField(final GroupLags.WaitingGroup found, final Groups groups, final long nowNs) {
        if (groups.queues().first(KeyQueues.NO_KEY) != null
                && groups.queues().next(KeyQueues.NO_KEY) != null
                && warningLimit.allows(-groups.row().number, nowNs)) {
            final byte[] field = Objects.requireNonNull(groups.orderField());
            warnings.accept(describe(found) + " has messages that lack the ORDERBY field '"
                    + GroupLags.text(field, field.length)
                    + "', so they share one key and run one at a time. Add the field to them, or correct the policy");
        }
    }

    private static String describe(final GroupLags.WaitingGroup group) {
        return "group '" + group.name() + "' of stream '" + group.stream() + "'";
    }

    /** Returns the result, and starts again. */
    GroupLags.Waiting take() {
        final GroupLags.Waiting result = worst.isEmpty() && pausedGroups == 0
                ? GroupLags.Waiting.NONE
                : new GroupLags.Waiting(
                        messages,
                        heldUpGroups,
                        List.copyOf(worst),
                        new GroupLags.Pauses(pausedGroups, List.copyOf(longestPauses)));
        longestPauses.clear();
        pausedGroups = 0;
        worst.clear();
        messages = 0;
        heldUpGroups = 0;
        return result;
    }
}

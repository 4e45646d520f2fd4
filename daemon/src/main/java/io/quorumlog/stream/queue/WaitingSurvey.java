package io.quorumlog.stream.queue;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.KeyQueues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Sums up the messages that wait for their ORDERBY key, and finds the keys that hold up a group. */
public final class WaitingSurvey {
    /** A key holds up a full group if it has one of this many pending messages. */
    private static final int HOLDING_SHARE = 10;

    private static final int MAX_KEY_BYTES = 64;
    private static final Comparator<GroupLags.WaitingGroup> WORST_FIRST = Comparator.comparingLong(
                    GroupLags.WaitingGroup::keyMessages)
            .thenComparingLong(GroupLags.WaitingGroup::messages)
            .reversed();

    private final List<GroupLags.WaitingGroup> worst = new ArrayList<>();
    private long messages;
    private int heldUpGroups;

    /** Adds the selected group. It reads the log before it changes anything. */
    public void add(final Streams streams) {
        final GroupRow group = streams.groups().row();
        final KeyQueues.Queue longest = group.room() > 0
                ? null
                : streams.groups().queues().longest(1).stream()
                        .filter(queue -> queue.length() * HOLDING_SHARE >= group.pending())
                        .findFirst()
                        .orElse(null);
        final byte[] key = longest == null ? null : new MessageKeys(streams).shown(longest);
        final byte[] name = group.name();
        worst.add(new GroupLags.WaitingGroup(
                GroupLags.text(streams.row().name(), streams.row().nameLength()),
                GroupLags.text(name, name.length),
                group.waiting,
                key == null ? "" : GroupLags.text(key, Math.min(key.length, MAX_KEY_BYTES)),
                longest == null ? 0 : longest.length() - 1));
        worst.sort(WORST_FIRST);
        worst.subList(Math.min(worst.size(), GroupLags.MAX_WAITING_LISTED), worst.size())
                .clear();
        messages += group.waiting;
        heldUpGroups += longest == null ? 0 : 1;
    }

    /** Returns the result, and starts again. */
    public GroupLags.Waiting take() {
        final GroupLags.Waiting result = worst.isEmpty()
                ? GroupLags.Waiting.NONE
                : new GroupLags.Waiting(messages, heldUpGroups, List.copyOf(worst));
        worst.clear();
        messages = 0;
        heldUpGroups = 0;
        return result;
    }
}

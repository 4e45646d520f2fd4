package io.quorumlog.command.queue;

import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A group's policy, by the options of XQUEUE. */
final class GroupPolicy {
    static final List<Option> OPTIONS = List.of(
            Option.REDELIVER, Option.BACKOFF, Option.MAXPENDING, Option.ORDERBY, Option.MAXDELIVER, Option.UNORDERED);

    static final String DEFAULT_TIMEOUT_MS = "30000";
    static final String DEFAULT_BACKOFF_MS = "600000";
    static final String DEFAULT_ATTEMPTS = "5";

    @Nullable
    String deadLetters;

    private final Map<Option, String> values = new EnumMap<>(Option.class);

    /** Copies the policy of the selected group. A missing group has none. */
    GroupPolicy(final @Nullable Groups group) {
        if (group == null) {
            return;
        }
        final Policy policy = group.row().policy();
        final byte[] field = group.orderField();
        final byte[] target = group.deadLetterStream();
        set(Option.REDELIVER, policy.redeliverMs());
        set(Option.BACKOFF, policy.backoffMs());
        set(Option.MAXPENDING, policy.maxPending());
        set(Option.ORDERBY, field == null ? null : Names.of(field));
        set(Option.MAXDELIVER, policy.maxDeliveries());
        set(Option.UNORDERED, policy.allowsOvertaking() ? 1 : 0);
        deadLetters = target == null ? null : Names.of(target);
    }

    boolean isOff() {
        return values.isEmpty();
    }

    boolean has(final Option option) {
        return values.containsKey(option);
    }

    @Nullable
    String get(final Option option) {
        return values.get(option);
    }

    /** Returns 0 if the option is off. */
    long number(final Option option) {
        return Long.parseLong(values.getOrDefault(option, "0"));
    }

    void set(final Option option, final @Nullable String value) {
        if (value == null) {
            values.remove(option);
        } else {
            values.put(option, value);
        }
    }

    /** Turns the option off for 0. */
    void set(final Option option, final long number) {
        set(option, number == 0 ? null : Long.toString(number));
    }

    /** XGROUP POLICY replaces the whole policy, so the command includes what stays. */
    List<String> command(final String stream, final String group) {
        return command(stream, group, deadLetters);
    }

    List<String> command(final String stream, final String group, final @Nullable String target) {
        final List<String> words = new ArrayList<>(List.of("XGROUP", "POLICY", stream, group));
        values.forEach((option, value) -> {
            words.add(option.word());
            if (option != Option.UNORDERED) {
                words.add(value);
            }
            if (option == Option.MAXDELIVER && target != null) {
                words.addAll(List.of("DEADLETTER", target));
            }
        });
        return words;
    }
}

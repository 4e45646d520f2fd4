package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.optional;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Copies a stream's settings and the policies of its groups from another cluster. */
final class PolicyCopy {
    private PolicyCopy() {}

    /** Of XCFGSET. They are empty if the stream is gone. */
    static List<Reply> settings(final RemoteStream source) throws IOException {
        return settingsIn(source.server().attempt("XINFO", "CONFIG", source.key()), source.server());
    }

    /** The same, from the reply to XINFO CONFIG. */
    static List<Reply> settingsIn(final Reply settings, final Server server) throws IOException {
        if (StreamReplies.isNoStream(settings)) {
            return List.of();
        }
        return StreamReplies.array(server.checked(settings, "XINFO"), 0);
    }

    static boolean isSchedule(final RemoteStream stream) throws IOException {
        return optional(settings(stream), "schedule-field") != null;
    }

    /** Version 0.5 stores it also with SCHEDULE, where it would delete messages before they are due. */
    static long maxAgeMs(final List<Reply> settings) {
        return optional(settings, "schedule-field") == null && optional(settings, "maxage") instanceof Reply.Number age
                ? age.value()
                : 0;
    }

    /** Returns the commands that give the target the policies, pauses and rate limits of the source's groups, and MAXAGE. */
    static List<List<Object>> policies(final RemoteStream source, final String prefix) throws IOException {
        final List<Reply> settings = settings(source);
        final List<List<Object>> commands = new ArrayList<>();
        if (maxAgeMs(settings) > 0) {
            commands.add(List.of("XCFGSET", prefix + source.key(), "MAXAGE", maxAgeMs(settings)));
        }
        for (final RemoteStream.Group group : settings.isEmpty() ? List.<RemoteStream.Group>of() : source.groups(0)) {
            final GroupCounts state = state(source, group.name());
            if (state.rate().isOn()) {
                commands.add(List.of(
                        "XGROUP",
                        "RATE",
                        prefix + source.key(),
                        group.name(),
                        state.rate().messages(),
                        state.rate().spanMs()));
            }
            if (state.isPaused()) {
                commands.add(List.of("XGROUP", "PAUSE", prefix + source.key(), group.name()));
            }
            final List<Reply> policy = source.server().list("XINFO", "CONFIG", source.key(), group.name());
            final List<Object> words = new ArrayList<>();
            for (int i = 0; i < policy.size(); i += 2) {
                if (policy.get(i + 1) instanceof Reply.Bulk name) {
                    words.addAll(List.of(
                            policy.get(i),
                            (Server.text(policy.get(i)).equals("deadletter") ? prefix : "") + Server.text(name)));
                } else if (policy.get(i + 1) instanceof Reply.Number number && number.value() > 0) {
                    words.addAll(List.of(policy.get(i), number.value()));
                }
            }
            if (!words.isEmpty()) {
                words.addAll(0, List.of("XGROUP", "POLICY", prefix + source.key(), group.name()));
                commands.add(words);
            }
        }
        return commands;
    }

    /** The number of pending messages that wait for the end of an XNACK DELAY or a BACKOFF. */
    static long delayedRetries(final RemoteStream source) throws IOException {
        long count = 0;
        for (final String group : source.groupNames()) {
            final Pages rows = source.pendingWithTimes(group);
            for (List<Reply> row = rows.next(); !row.isEmpty(); row = rows.next()) {
                count += RetryTimes.delayMs(row) > 0 ? 1 : 0;
            }
        }
        return count;
    }

    /** A word of one of these commands. */
    static String text(final Object word) {
        return word instanceof Reply.Bulk bulk ? Server.text(bulk) : word.toString();
    }

    private static GroupCounts state(final RemoteStream source, final String group) throws IOException {
        return GroupCounts.of(source.server().call("XINFO", "WAITING", source.key(), group, "FULL"));
    }

    /** The same for TRIMACKED, KEEPLAST and SCHEDULE, which start to change the target at once, and for its protection. */
    static List<List<Object>> queueSettings(final RemoteStream source, final String prefix) throws IOException {
        final List<Reply> settings = settings(source);
        final List<List<Object>> commands = new ArrayList<>();
        if (optional(settings, "trimacked") instanceof Reply.Number kept) {
            commands.add(List.of("XCFGSET", prefix + source.key(), "TRIMACKED", kept.value()));
        }
        if (optional(settings, "keeplast") instanceof Reply.Number kept) {
            commands.add(List.of("XCFGSET", prefix + source.key(), "KEEPLAST", kept.value()));
        }
        final Reply timeField = optional(settings, "schedule-field");
        final Reply keyField = optional(settings, "replaceby");
        if (timeField != null || keyField != null) {
            // They are one command, because a rule without its key would count as an error.
            final List<Object> words = new ArrayList<>(List.of("XCFGSET", prefix + source.key(), "SCHEDULE"));
            words.addAll(
                    timeField == null
                            ? List.of("OFF")
                            : List.of(timeField, prefix + Server.text(value(settings, "schedule-target"))));
            words.addAll(keyField == null ? List.of() : List.of("REPLACEBY", keyField));
            commands.add(words);
        }
        // A protected stream expires only if it is an unfinished upload, and XPROTECT would refuse that.
        if (isProtected(settings) && source.ttlMs() == -1) {
            commands.add(List.of("XPROTECT", prefix + source.key(), "ON"));
        }
        return commands;
    }

    private static boolean isProtected(final List<Reply> settings) {
        return optional(settings, "protected") != null;
    }

    /** Takes back the protection that an interrupted run has copied. The next run that finishes copies it again. */
    static void unprotectCopy(final RemoteStream source, final RemoteStream copy) throws IOException {
        if (source.server().clusterId == null || copy.server().clusterId == null || !isProtected(settings(copy))) {
            return;
        }
        final List<Reply> original = settings(source);
        if (original.isEmpty() || isProtected(original)) {
            copy.server().call("XPROTECT", copy.key(), "OFF");
        }
    }
}

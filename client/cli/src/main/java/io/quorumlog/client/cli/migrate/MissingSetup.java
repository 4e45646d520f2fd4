package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the skipped streams whose messages would never be delivered as on the source, and the commands that correct this. The copy does not
 * run them, because other clients use those streams.
 */
final class MissingSetup {
    private final String prefix;
    private final Map<String, List<String>> commandsByStream = new TreeMap<>();

    MissingSetup(final String prefix) {
        this.prefix = prefix;
    }

    /** @param isBegun whether an earlier run has copied its messages, so that none of the target's groups has the source's position */
    void check(final StreamCopy stream, final boolean isBegun) throws IOException {
        final RemoteStream source = stream.source();
        final RemoteStream target = stream.target();
        if (target.counters() == null) {
            return;
        }
        final List<String> commands = new ArrayList<>();
        final List<String> groups = target.groupNames();
        for (final Map.Entry<String, MessageId> group : source.finishedUpTo().entrySet()) {
            final boolean exists = groups.contains(group.getKey());
            if (isBegun || !exists) {
                commands.add(line(List.of(
                        "XGROUP", exists ? "SETID" : "CREATE", target.key(), group.getKey(), group.getValue())));
            }
        }
        // A stream that was never deleted may have changed its other settings on purpose.
        if (source.server().clusterId != null
                && target.server().clusterId != null
                && (isBegun
                        || !commands.isEmpty()
                        || (PolicyCopy.isSchedule(source) && !PolicyCopy.isSchedule(target)))) {
            commands.addAll(settings(source, prefix));
            commands.removeAll(settings(target, ""));
        }
        if (!commands.isEmpty()) {
            commandsByStream.put(target.key(), commands);
        }
    }

    private static List<String> settings(final RemoteStream stream, final String prefix) throws IOException {
        final List<List<Object>> commands = new ArrayList<>(PolicyCopy.policies(stream, prefix));
        commands.addAll(PolicyCopy.queueSettings(stream, prefix));
        return commands.stream().map(MissingSetup::line).toList();
    }

    /** The words are quoted for a shell. */
    private static String line(final List<Object> words) {
        return words.stream()
                .map(PolicyCopy::text)
                .map(word -> word.matches("[\\w:.-]+") ? word : Server.shown(word.replace("'", "'\\''")))
                .collect(Collectors.joining(" ", "  ", ""));
    }

    /** The lines for the summary, because an error has only one. */
    List<String> summary() {
        final List<String> lines = new ArrayList<>();
        commandsByStream.forEach((stream, commands) -> {
            lines.add("not copied: the groups or settings of " + Server.shown(stream) + ", which these commands add:");
            lines.addAll(commands);
        });
        return lines;
    }

    List<String> errors() {
        if (commandsByStream.isEmpty()) {
            return List.of();
        }
        return List.of("these skipped streams lack groups or settings of the source: "
                + Findings.ofNames(commandsByStream.keySet())
                + ". Run the summary's commands once on the target, and then leave those streams out with --match. A group"
                + " then gets all messages after the ID in its command, even those that were finished or postponed");
    }
}

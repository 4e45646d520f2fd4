package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.optional;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue of the source that has the setting JOBS.
 *
 * @param deadLetters null if its group is gone, or has lost its DEADLETTER
 */
record SourceQueue(
        String name,
        String group,
        String schedule,
        @Nullable String deadLetters,
        String outcomes,
        long maxAgeMs) {
    /** It asks all streams, because a copy may include a queue's dead letters or outcomes, but not its own stream. */
    static List<SourceQueue> findAll(final Server source) throws IOException {
        final Map<String, List<Reply>> tracked = new TreeMap<>();
        for (final String name : source.streams("*")) {
            source.sendUnchecked(
                    reply -> {
                        if (reply instanceof Reply.Failure failure
                                && failure.code().equals("NOPERM")) {
                            return; // The user may be limited to the streams of the copy.
                        }
                        final List<Reply> settings = PolicyCopy.settingsIn(reply, source);
                        if (optional(settings, "jobs-group") != null) {
                            tracked.put(name, settings);
                        }
                    },
                    "XINFO",
                    "CONFIG",
                    name);
        }
        source.drain();
        final List<SourceQueue> queues = new ArrayList<>();
        for (final Map.Entry<String, List<Reply>> queue : tracked.entrySet()) {
            queues.add(of(source, queue.getKey(), queue.getValue()));
        }
        return queues;
    }

    private static SourceQueue of(final Server source, final String name, final List<Reply> settings)
            throws IOException {
        final String group = Server.text(value(settings, "jobs-group"));
        final boolean hasGroup = new RemoteStream(source, name).groupNames().contains(group);
        final List<Reply> policy = hasGroup ? source.list("XINFO", "CONFIG", name, group) : List.of();
        return new SourceQueue(
                name,
                group,
                Server.text(value(settings, "jobs-schedule")),
                optional(policy, "deadletter") instanceof Reply.Bulk stream ? Server.text(stream) : null,
                Server.text(value(settings, "jobs-outcomes")),
                number(value(settings, "jobs-maxage")));
    }

    List<String> streams() {
        return Stream.of(name, schedule, deadLetters, outcomes)
                .filter(Objects::nonNull)
                .toList();
    }
}

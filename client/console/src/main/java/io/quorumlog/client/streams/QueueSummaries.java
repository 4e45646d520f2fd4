package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the jobs of many consumer groups, with a few round trips for each page of streams. */
public final class QueueSummaries {
    /** Dead letters must be read page by page, so several streams are read at once. */
    private static final int DEAD_LETTER_READERS = 8;

    /** The jobs of one group. */
    public static final class Summary {
        public final byte[] stream;
        public final GroupReader.Group group;
        public GroupCounts counts = GroupCounts.NONE;
        public long delayed;

        /** Null unless the group's jobs can be tracked. */
        public byte @Nullable [] outcomes;

        /** Null if the user may not read them. */
        public DeadLetterCounts.@Nullable Count deadLetters = DeadLetterCounts.Count.NONE;

        /** The KEEPLAST of its dead-letter stream. Null if there is none, or if the user may not read it. */
        public @Nullable Long keptLetters;

        /** Of its on-dead group. Null if it has none, or if the user may not read that. */
        public @Nullable GroupCounts onDead;

        private Summary(final byte[] stream, final GroupReader.Group group) {
            this.stream = stream;
            this.group = group;
        }

        public GroupName name() {
            return new GroupName(stream, group.name());
        }
    }

    private final QuorumLogClient client;
    private final DeadLetterCounts deadLetters = new DeadLetterCounts(Long.MAX_VALUE);

    /** The scheduled messages, by their target. */
    private final Map<byte[], Long> delayed = new TreeMap<>(Arrays::compareUnsigned);

    private final Map<byte[], StreamSettings.Jobs> tracked = new TreeMap<>(Arrays::compareUnsigned);

    private final Map<byte[], Long> keepLast = new TreeMap<>(Arrays::compareUnsigned);

    private QueueSummaries(final QuorumLogClient client) {
        this.client = client;
    }

    /** Visits the groups of the streams that match a pattern. An on-dead group is part of its queue, if it has one. */
    public static void forEach(final QuorumLogClient client, final byte[] pattern, final Consumer<Summary> visitor) {
        final QueueSummaries reader = new QueueSummaries(client);
        StreamNames.forEachPage(client, new byte[] {'*'}, reader::readSettings);
        StreamNames.forEachPage(client, pattern, streams -> reader.read(streams).forEach(visitor));
    }

    private void readSettings(final List<byte[]> streams) {
        final List<Reply> settings = Pipelines.ask(client, streams, stream -> words("XINFO", "CONFIG", stream));
        final List<Reply> lengths = Pipelines.ask(client, streams, stream -> words("XLEN", stream));
        for (int i = 0; i < streams.size(); i++) {
            final StreamSettings ofStream = StreamSettings.of(settings.get(i));
            if (ofStream.jobs() != null) {
                tracked.put(streams.get(i), ofStream.jobs());
            }
            if (ofStream.keepLast() != null) {
                keepLast.put(streams.get(i), ofStream.keepLast());
            }
            final byte[] target = ofStream.scheduleTarget();
            if (target != null) {
                delayed.merge(target, StreamReplies.number(lengths.get(i)), Long::sum);
            }
        }
    }

    private List<Summary> read(final List<byte[]> streams) {
        final List<Summary> all = groups(streams);
        all.removeAll(partsOfQueues(all));
        final List<Reply> counts =
                Pipelines.ask(client, all, each -> words("XINFO", "WAITING", each.stream, each.group.name(), "FULL"));
        final List<Reply> policies =
                Pipelines.ask(client, all, each -> words("XINFO", "CONFIG", each.stream, each.group.name()));
        final Map<byte[], List<Summary>> byTarget = new TreeMap<>(Arrays::compareUnsigned);
        final List<Summary> mayHaveOnDead = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            final Summary summary = all.get(i);
            summary.counts = GroupCounts.of(counts.get(i));
            summary.delayed = delayed.getOrDefault(summary.stream, 0L);
            final StreamSettings.Jobs jobs = tracked.get(summary.stream);
            if (jobs != null && Arrays.equals(jobs.group(), summary.group.name())) {
                summary.outcomes = jobs.outcomes();
            }
            final GroupReader.Policy policy = GroupReader.Policy.of(policies.get(i));
            if (summary.name().feedsOnDead(policy)) {
                mayHaveOnDead.add(summary);
            }
            final byte[] target = policy.deadLetters();
            if (target != null) {
                summary.keptLetters = keepLast.get(target);
                byTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(summary);
            }
        }
        countDeadLetters(byTarget);
        countOnDead(mayHaveOnDead);
        return all;
    }

    private List<Summary> groups(final List<byte[]> streams) {
        final List<Summary> all = new ArrayList<>();
        final Iterator<byte[]> names = streams.iterator();
        for (final Reply reply : Pipelines.ask(client, streams, stream -> words("XINFO", "GROUPS", stream))) {
            final byte[] stream = names.next();
            if (!StreamReplies.isNoStream(reply)) {
                GroupReader.groupsOf(reply).forEach(group -> all.add(new Summary(stream, group)));
            }
        }
        return all;
    }

    /** The on-dead groups whose queue exists. That may be on another page. */
    private List<Summary> partsOfQueues(final List<Summary> all) {
        final List<Summary> candidates =
                all.stream().filter(each -> each.name().queue() != null).toList();
        final List<GroupName> queues = candidates.stream()
                .map(each -> Objects.requireNonNull(each.name().queue()))
                .toList();
        final List<Reply> policies =
                Pipelines.ask(client, queues, queue -> words("XINFO", "CONFIG", queue.stream(), queue.group()));
        final List<Summary> parts = new ArrayList<>();
        for (int i = 0; i < queues.size(); i++) {
            final Reply policy = policies.get(i);
            if (!isMissing(policy) && queues.get(i).feedsOnDead(GroupReader.Policy.of(policy))) {
                parts.add(candidates.get(i));
            }
        }
        return parts;
    }

    private void countOnDead(final List<Summary> queues) {
        final List<GroupName> names =
                queues.stream().map(queue -> queue.name().onDead()).toList();
        final List<Reply> counts =
                Pipelines.ask(client, names, name -> words("XINFO", "WAITING", name.stream(), name.group(), "FULL"));
        for (int i = 0; i < queues.size(); i++) {
            queues.get(i).onDead = isMissing(counts.get(i)) ? null : GroupCounts.of(counts.get(i));
        }
    }

    /** Whether the group does not exist, as far as the user may see. */
    private static boolean isMissing(final Reply reply) {
        return reply instanceof Reply.Failure failure && failure.code().matches("ERR|NOGROUP|NOPERM");
    }

    private void countDeadLetters(final Map<byte[], List<Summary>> byTarget) {
        final List<byte[]> targets = List.copyOf(byTarget.keySet());
        final Iterator<Reply> lengths =
                Pipelines.ask(client, targets, target -> words("XLEN", target)).iterator();
        final ExecutorService readers = Executors.newFixedThreadPool(DEAD_LETTER_READERS);
        try {
            final List<CompletableFuture<Void>> reads = new ArrayList<>();
            byTarget.forEach((target, groups) -> {
                if (!lengths.next().equals(new Reply.Number(0))) {
                    reads.add(CompletableFuture.runAsync(() -> countIn(target, groups), readers));
                }
            });
            reads.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            readers.shutdownNow();
        }
    }

    private void countIn(final byte[] target, final List<Summary> groups) {
        final DeadLetterCounts.Counter counter = deadLetters.in(client, target);
        for (final Summary summary : groups) {
            summary.deadLetters = counter.of(summary.stream, summary.group.name());
        }
    }
}

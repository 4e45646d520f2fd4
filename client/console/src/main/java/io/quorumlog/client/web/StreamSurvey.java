package io.quorumlog.client.web;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.DeadLetterCounts;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.StreamSettings;
import io.quorumlog.client.streams.Waiting;
import io.quorumlog.codec.resp.Reply;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the figures of all streams and groups. It advances only while pages ask, and pauses longer the more streams there are. Thread-safe. */
@NullMarked
final class StreamSurvey {
    private static final long SLICE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Few enough that the replies fit into memory if each has a large message. */
    private static final int READS_AT_ONCE = 8;

    private static final int DEAD_LETTERS_EXAMINED = 1000;
    private static final int IDLE_JOBS_EXAMINED = 100;

    /** A stream's figures. They do not change once it is in a {@link Result}. */
    static final class Row {
        final byte[] name;
        long length;
        List<GroupState> groups = List.of();
        Waiting.Schedule schedule = Waiting.Schedule.NONE;
        byte @Nullable [] scheduleTarget;
        StreamSettings.@Nullable Jobs jobs;

        Row(byte[] name) {
            this.name = name;
        }

        long lag() {
            return groups.stream().mapToLong(state -> state.group.lag()).max().orElse(0);
        }

        long pending() {
            return groups.stream().mapToLong(state -> state.group.pending()).sum();
        }

        long ageMs() {
            return groups.stream()
                    .mapToLong(state -> state.ageMs)
                    .max()
                    .orElse(schedule.isOverdue() ? schedule.overdueMs() : 0);
        }
    }

    /** The streams by name, and the groups in trouble by age. It is incomplete during the first pass. */
    record Result(List<Row> streams, List<GroupState> inTrouble, boolean isComplete, long atMs) {
        List<byte[]> schedulesOf(final byte[] target) {
            return streams.stream()
                    .filter(row -> Arrays.equals(row.scheduleTarget, target))
                    .map(row -> row.name)
                    .toList();
        }

        @Nullable
        GroupState onDeadOf(final GroupState queue) {
            return queue.name().feedsOnDead(queue.policy) ? find(queue.name().onDead()) : null;
        }

        /** Whether it is an on-dead group whose queue exists. */
        boolean isPartOfQueue(final GroupState state) {
            final GroupName name = state.name().queue();
            final GroupState queue = name == null ? null : find(name);
            return queue != null && onDeadOf(queue) != null;
        }

        private @Nullable GroupState find(final GroupName name) {
            final Comparator<Row> byName = Comparator.comparing(row -> row.name, Arrays::compareUnsigned);
            final int at = Collections.binarySearch(streams, new Row(name.stream()), byName);
            if (at < 0) {
                return null;
            }
            return streams.get(at).groups.stream()
                    .filter(state -> Arrays.equals(state.group.name(), name.group()))
                    .findFirst()
                    .orElse(null);
        }

        /** The scheduled messages that will move to a stream. */
        long delayedFor(final byte[] target) {
            return streams.stream()
                    .filter(row -> Arrays.equals(row.scheduleTarget, target))
                    .mapToLong(row -> row.length)
                    .sum();
        }
    }

    private final Supplier<QuorumLogClient> client;
    private final LagHistory history;
    private final DeadLetterCounts deadLetters = new DeadLetterCounts(DEAD_LETTERS_EXAMINED);
    private final ReentrantLock lock = new ReentrantLock();
    private final TreeMap<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);
    private volatile Result result = new Result(List.of(), List.of(), false, 0);
    private String cursor = StreamNames.START;
    private long startedMs;
    private long workNs;
    private long nextPassNs = System.nanoTime();

    StreamSurvey(Supplier<QuorumLogClient> client, LagHistory history) {
        this.client = client;
        this.history = history;
    }

    Result advance() {
        if (lock.tryLock()) {
            try {
                if (System.nanoTime() - nextPassNs >= 0) {
                    runSlice(client.get());
                }
            } finally {
                lock.unlock();
            }
        }
        return result;
    }

    private void runSlice(QuorumLogClient log) {
        StreamReplies.checked(log.command("DBSIZE")); // Waiting for a leader does not count as work.
        long beganNs = System.nanoTime();
        startedMs = rows.isEmpty() ? System.currentTimeMillis() : startedMs;
        StreamNames page;
        do {
            page = StreamNames.scan(log, cursor, new byte[] {'*'}, StreamNames.MAX_COUNT);
            List<Row> found = page.names().stream().map(Row::new).toList();
            ask(
                    log,
                    found,
                    StreamNames.MAX_COUNT,
                    row -> words("XLEN", row.name),
                    (row, reply) -> row.length = number(reply));
            ask(
                    log,
                    found,
                    StreamNames.MAX_COUNT,
                    row -> words("XINFO", "GROUPS", row.name),
                    (row, reply) -> row.groups = GroupReader.groupsOf(reply).stream()
                            .map(group -> new GroupState(row.name, group))
                            .toList());
            ask(
                    log,
                    found.stream()
                            .filter(row -> row.groups.isEmpty() && row.length > 0)
                            .toList(),
                    StreamNames.MAX_COUNT,
                    row -> words("XINFO", "WAITING", row.name),
                    (row, reply) -> row.schedule = Waiting.Schedule.of(reply));
            ask(
                    log,
                    found.stream()
                            .filter(row -> row.schedule.messages() > 0 || !row.groups.isEmpty())
                            .toList(),
                    StreamNames.MAX_COUNT,
                    row -> words("XINFO", "CONFIG", row.name),
                    (row, reply) -> {
                        final StreamSettings settings = StreamSettings.of(reply);
                        row.scheduleTarget = settings.scheduleTarget();
                        row.jobs = settings.jobs();
                    });
            examine(log, found.stream().flatMap(row -> row.groups.stream()).toList());
            found.forEach(row -> rows.put(row.name, row));
            cursor = page.next();
        } while (!page.isLast() && System.nanoTime() - beganNs < SLICE_NS);
        workNs += System.nanoTime() - beganNs;
        if (page.isLast() || !result.isComplete()) {
            publish(page.isLast());
        }
        if (page.isLast()) {
            nextPassNs = System.nanoTime()
                    + (rows.size() > StreamNames.MAX_COUNT ? 9 * workNs : Math.min(9 * workNs, SLICE_NS));
            workNs = 0;
            rows.clear();
        }
    }

    private void publish(boolean isComplete) {
        List<GroupState> groups = rows.values().stream()
                .flatMap(row -> row.groups.stream())
                .sorted(Comparator.comparingLong(state -> -state.ageMs))
                .toList();
        groups.stream().limit(isComplete ? LagHistory.MAX_GROUPS / 2 : 0).forEach(history::record);
        result = new Result(
                List.copyOf(rows.values()),
                groups.stream().filter(state -> !state.troubles().isEmpty()).toList(),
                isComplete,
                startedMs);
    }

    /** Adds what XINFO GROUPS does not say. */
    void examine(QuorumLogClient log, List<GroupState> groups) {
        ask(
                log,
                groups,
                StreamNames.MAX_COUNT,
                state -> words("XINFO", "CONFIG", state.stream, state.group.name()),
                (state, reply) -> state.policy = GroupReader.Policy.of(reply));
        ask(
                log,
                groups,
                READS_AT_ONCE,
                state -> words("XINFO", "WAITING", state.stream, state.group.name(), "FULL"),
                (state, reply) -> {
                    state.waiting = Waiting.Group.of(reply);
                    state.counts = GroupCounts.of(reply);
                });
        ask(
                log,
                groups.stream()
                        .filter(state -> state.hasLiveWorker && state.counts.ready() + state.counts.retrying() > 0)
                        .toList(),
                READS_AT_ONCE,
                state -> words("XINFO", "CONSUMERS", state.stream, state.group.name()),
                (state, reply) -> state.hasLiveWorker =
                        GroupReader.consumersOf(reply).stream().anyMatch(GroupReader.Consumer::isLive));
        final List<GroupState> withDeadLetters = groups.stream()
                .filter(state -> state.policy.deadLetters() != null)
                .toList();
        withDeadLetters.forEach(state -> state.deadLetters = null);
        ask(
                log,
                withDeadLetters,
                StreamNames.MAX_COUNT,
                state -> words("XLEN", Objects.requireNonNull(state.policy.deadLetters())),
                (state, reply) -> state.deadLetters = number(reply) == 0
                        ? DeadLetterCounts.Count.NONE
                        : deadLetters.of(
                                log,
                                Objects.requireNonNull(state.policy.deadLetters()),
                                state.stream,
                                state.group.name()));
        ask(
                log,
                groups.stream().filter(state -> state.group.pending() > 0).toList(),
                StreamNames.MAX_COUNT,
                StreamSurvey::oldestPending,
                (state, reply) -> state.onOldestPending(PendingJob.listOf(reply)));
        ask(
                log,
                groups.stream().filter(state -> state.group.lag() > 0).toList(),
                READS_AT_ONCE,
                state -> words("XRANGE", state.stream, "(" + state.group.lastDeliveredId(), "+", "COUNT", 1),
                (state, reply) -> StreamReplies.messages(reply).forEach(first -> state.onOldestUnread(first.id())));
    }

    /** Jobs that wait for their DELAY or their key are neither old nor stuck. */
    private static byte[][] oldestPending(final GroupState state) {
        final int count = state.counts.retrying() > state.counts.delayedRetries() ? IDLE_JOBS_EXAMINED : 1;
        return words(
                "XINFO",
                "PENDING",
                state.stream,
                state.group.name(),
                "-",
                count,
                PendingJob.IN_FLIGHT,
                PendingJob.READY,
                PendingJob.RETRYING,
                PendingJob.EXHAUSTED);
    }

    /** Pipelines a request per item. One that was deleted meanwhile, that the user may not read, or whose reply is too long, must not hide the others. */
    private static <T> void ask(
            QuorumLogClient log, List<T> items, int atOnce, Function<T, byte[][]> request, BiConsumer<T, Reply> taker) {
        for (int done = 0; done < items.size(); ) {
            for (Reply reply : log.commandsOnce(items.subList(done, Math.min(items.size(), done + atOnce)).stream()
                    .map(request)
                    .toList())) {
                if (!(reply instanceof Reply.Failure failure
                        && Set.of("ERR", "NOGROUP", "NOPERM").contains(failure.code()))) {
                    taker.accept(items.get(done), reply);
                }
                done++;
            }
        }
    }
}

package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamNames.quoted;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.ScheduledJobs;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Searches a queue, its schedules, dead letters and outcomes once, with bounded memory. It reads them in the order in which jobs move, so a
 * job that advances meanwhile may be found twice, but is not missed.
 */
public final class JobSearch {
    private static final int BATCH_JOBS = 100;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int DEAD_IDS_IN_MEMORY = 100_000;

    private final QueueReader queue;
    private final JobFilter filter;
    private final TrackedMatches matches;
    private final Set<JobState> unfinished = EnumSet.noneOf(JobState.class);
    private final Set<String> gaps = new TreeSet<>();
    private final DeadOriginals deadOriginals = new DeadOriginals(DEAD_IDS_IN_MEMORY, this::visitDeadOriginals);

    /** Counts the jobs that do not match, but might if their errors were known. */
    private final Map<JobState, Long> unknownErrors = new EnumMap<>(JobState.class);

    /** Matches from the queue's stream, which may turn out to be pending. */
    private final List<Job> candidates = new ArrayList<>();

    private BooleanSupplier mayContinue = () -> true;
    private Supplier<List<byte[]>> schedules;
    private long examined;
    private long batchJobs;
    private long batchBytes;

    public JobSearch(final QueueReader queue, final JobFilter filter, final Consumer<Job> onMatch) {
        this.queue = queue;
        this.filter = filter;
        matches = new TrackedMatches(queue, filter, this::isMatch, onMatch);
        schedules = queue::schedules;
        filter.states.stream().filter(queue::has).forEach(unfinished::add);
    }

    /** Saves it from looking through all streams for the queue's schedules. */
    public void useSchedules(final List<byte[]> known) {
        schedules = () -> known;
    }

    /** Asks before each message whether to continue, and returns false if it was stopped. */
    public boolean run(final BooleanSupplier condition) {
        mayContinue = condition;
        try {
            if (filter.reference == null) {
                scan();
            } else {
                new TrackedLookup(queue, gaps::add).find(filter.reference).ifPresent(this::offer);
            }
            unfinished.clear();
        } catch (CancellationException stopped) {
            matches.flush();
            return false;
        }
        matches.flush();
        return true;
    }

    private void scan() {
        ifWanted(JobState.SCHEDULED, this::searchSchedules);
        unfinished.remove(JobState.SCHEDULED);
        ifWanted(JobState.READY, this::searchUnread);
        // A job that is delivered after this point must not look ended.
        final MessageId delivered = queue.lastDeliveredId();
        searchPending();
        unfinished.removeAll(Set.of(JobState.READY, JobState.RUNNING, JobState.RETRYING));
        ifWanted(JobState.DEAD, () -> visitDeadLetters(filter.id, this::offer));
        unfinished.remove(JobState.DEAD);
        for (final JobState state : List.of(JobState.DONE, JobState.CANCELED)) {
            ifWanted(state, () -> searchOutcomes(state));
            unfinished.remove(state);
        }
        ifWanted(JobState.ENDED, () -> searchEnded(delivered));
    }

    /** How many messages it has read. */
    public long examined() {
        return examined;
    }

    /** What it has not covered so far, in words. */
    public List<String> uncovered() {
        final List<String> all = new ArrayList<>(gaps);
        unknownErrors.forEach((state, count) -> all.add(unknownErrorsInWords(state, count)));
        if (!unfinished.isEmpty()) {
            final String states = unfinished.stream().map(JobState::text).collect(Collectors.joining(", "));
            all.add("the remaining " + states + " jobs");
        }
        return all;
    }

    private static String unknownErrorsInWords(final JobState state, final long count) {
        return count == 1
                ? "the error of 1 " + state.text() + " job, which is unknown"
                : "the errors of " + count + " " + state.text() + " jobs, which are unknown";
    }

    private void ifWanted(final JobState state, final Runnable step) {
        if (filter.states.contains(state) && queue.has(state)) {
            step.run();
        }
    }

    private void checkStop() {
        if (!mayContinue.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    private void countMessage() {
        checkStop();
        examined++;
        // A rare match must not wait for the end of a long search.
        if (examined % BATCH_JOBS == 0) {
            matches.flush();
        }
    }

    private boolean isMatch(final Job job) {
        // An unread job has not failed, unless it was requeued, and a backlog must not cost a request per job.
        final boolean mayHaveFailed = job.state != JobState.READY || job.pending != null;
        return filter.matches(job)
                || (filter.searchesHistory
                        && mayHaveFailed
                        && new JobHistory(queue).at(job.stream, job.id).stream().anyMatch(filter::matches));
    }

    private void offer(final Job job) {
        if (!filter.states.contains(job.state)) {
            return;
        }
        if (isMatch(job)) {
            matches.add(job);
        } else if (filter.allowsId(job) && job.hasUnknownError()) {
            unknownErrors.merge(job.state, 1L, Long::sum);
        } else if (job.state == JobState.DONE && job.droppedFieldBytes > 0) {
            gaps.add("the dropped fields of done jobs; a search of the ended jobs may still find them");
        }
    }

    private void searchSchedules() {
        final Set<byte[]> names = new TreeSet<>(Arrays::compareUnsigned);
        names.addAll(schedules.get());
        // The libraries' schedule is not among them if it is suspended, or if the user may not read it.
        final String usual = new String(queue.stream, StandardCharsets.ISO_8859_1) + ":scheduled";
        names.add(usual.getBytes(StandardCharsets.ISO_8859_1));
        for (final byte[] name : names) {
            try {
                searchSchedule(new ScheduledJobs(queue.client, name));
            } catch (StreamException e) {
                gaps.add("scheduled jobs in " + quoted(name) + " (" + e.getMessage() + ")");
            }
        }
    }

    private void searchSchedule(final ScheduledJobs schedule) {
        if (!Arrays.equals(schedule.settings.scheduleTarget(), queue.stream)) {
            if (number(queue.client.command(words("XLEN", schedule.stream))) > 0) {
                gaps.add(quoted(schedule.stream) + ", which has no active SCHEDULE for this queue");
            }
            return;
        }
        schedule.forEach(scheduled -> {
            countMessage();
            final Job job = new Job(JobState.SCHEDULED, schedule.stream, scheduled.message());
            job.dueMs = Objects.requireNonNullElse(scheduled.dueMs(), 0L);
            job.rule = scheduled.rule();
            offer(job);
        });
    }

    private void searchUnread() {
        final MessageId delivered = queue.lastDeliveredId();
        final StreamReader reader = new StreamReader(queue.client, queue.stream);
        if (Objects.requireNonNullElse(filter.id, MessageId.END).isAfter(delivered)) {
            final String first = Objects.toString(filter.id, "(" + delivered);
            reader.forward(
                    first,
                    Objects.toString(filter.id, "+"),
                    Long.MAX_VALUE,
                    message -> consider(JobState.READY, message));
            offerCandidates();
        }
    }

    private void searchOutcomes(final JobState state) {
        final TrackedLookup lookup = new TrackedLookup(queue, gaps::add);
        if (filter.id != null) {
            lookup.find(JobPlace.OUTCOME.at(filter.id))
                    .filter(job -> job.state == state)
                    .ifPresent(this::offer);
            return;
        }
        lookup.list(state, this::checkStop, job -> {
            countMessage();
            offer(job);
        });
    }

    private void searchEnded(final MessageId delivered) {
        final MessageId last = Objects.requireNonNullElse(filter.id, delivered);
        final StreamReader reader = new StreamReader(queue.client, queue.stream);
        if (!last.isAfter(delivered)) {
            reader.backward(
                    last.toString(),
                    Objects.toString(filter.id, "-"),
                    Long.MAX_VALUE,
                    message -> consider(JobState.ENDED, message));
            offerCandidates();
        }
    }

    private void consider(final JobState state, final Message message) {
        countMessage();
        final Job job = new Job(state, queue.stream, message);
        if (isMatch(job)) {
            candidates.add(job);
        }
        batchJobs++;
        batchBytes += message.bytes();
        if (batchJobs >= BATCH_JOBS || batchBytes >= BATCH_BYTES) {
            offerCandidates();
        }
    }

    private void offerCandidates() {
        batchJobs = 0;
        batchBytes = 0;
        if (candidates.isEmpty()) {
            return;
        }
        final Set<MessageId> notPending =
                queue.notPending(candidates.stream().map(job -> job.id).toList());
        // Workers may have overtaken the search. It finds their jobs in a later step.
        final MessageId delivered = queue.lastDeliveredId();
        for (final Job job : candidates) {
            if (notPending.contains(job.id) && isInItsState(job, delivered)) {
                matches.add(job);
            }
        }
        candidates.clear();
    }

    private boolean isInItsState(final Job job, final MessageId delivered) {
        return job.state == JobState.READY ? job.id.isAfter(delivered) : !deadOriginals.contains(job.id);
    }

    private void searchPending() {
        final PendingPages pages = new PendingPages(queue, filter.states, gaps::add);
        final StreamReader reader = new StreamReader(queue.client, queue.stream);
        final Deque<Job> page =
                new ArrayDeque<>(pages.after(filter.id == null ? MessageId.ZERO : filter.id.previous()));
        while (!page.isEmpty()) {
            final List<MessageId> ids = page.stream().map(job -> job.id).toList();
            reader.lookUp(ids, message -> {
                countMessage();
                final Job job = page.remove();
                job.fields = message.map(Message::fields).orElse(List.of());
                offer(job);
            });
            if (ids.size() == PendingPages.LENGTH && filter.id == null) {
                page.addAll(pages.after(ids.get(ids.size() - 1)));
            }
        }
    }

    private void visitDeadOriginals(final Consumer<MessageId> visitor) {
        visitDeadLetters(null, job -> {
            if (filter.id != null || isMatch(job)) {
                visitor.accept(Objects.requireNonNull(job.originalId));
            }
        });
    }

    private void visitDeadLetters(final @Nullable MessageId only, final Consumer<Job> visitor) {
        final byte[] name = queue.policy.deadLetters();
        if (name == null) {
            return;
        }
        final StreamReader reader = new StreamReader(queue.client, name);
        try {
            reader.backward(Objects.toString(only, "+"), Objects.toString(only, "-"), Long.MAX_VALUE, message -> {
                countMessage();
                Optional.ofNullable(queue.deadJob(name, message)).ifPresent(visitor);
            });
        } catch (StreamException e) {
            gaps.add("dead jobs in " + quoted(name) + ", which may be listed as ended (" + e.getMessage() + ")");
        }
    }
}

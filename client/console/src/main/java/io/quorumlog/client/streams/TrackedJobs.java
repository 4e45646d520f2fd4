package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.words;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands for the tracked jobs of one queue. Each method throws a {@link StreamException} if it gets an error. */
public final class TrackedJobs {
    /** The most references that one lookup takes. */
    public static final int MAX_LOOKUPS = 100;

    private static final String SCHEDULE_SUFFIX = ":scheduled";

    public final StreamSettings.Jobs settings;

    private final QuorumLogClient client;
    private final byte[] queue;

    TrackedJobs(final QuorumLogClient client, final byte[] queue, final StreamSettings.Jobs settings) {
        this.client = client;
        this.queue = queue;
        this.settings = settings;
    }

    /** Null unless the stream has JOBS, and the user may read it. */
    public static @Nullable TrackedJobs of(final QuorumLogClient client, final byte[] queue) {
        final StreamSettings.Jobs settings = StreamSettings.of(client, queue).jobs();
        return settings == null ? null : new TrackedJobs(client, queue, settings);
    }

    /** Also null if JOBS names another group. */
    public static @Nullable TrackedJobs of(final QuorumLogClient client, final byte[] queue, final byte[] group) {
        final TrackedJobs jobs = of(client, queue);
        return jobs != null && Arrays.equals(jobs.settings.group(), group) ? jobs : null;
    }

    /** Finds the queue by the schedule's usual name, because a suspended schedule has no target. */
    public static @Nullable TrackedJobs ofSchedule(final QuorumLogClient client, final byte[] schedule) {
        if (!new String(schedule, ISO_8859_1).endsWith(SCHEDULE_SUFFIX)) {
            return null;
        }
        final TrackedJobs jobs = of(client, Arrays.copyOf(schedule, schedule.length - SCHEDULE_SUFFIX.length()));
        return jobs != null && Arrays.equals(jobs.settings.schedule(), schedule) ? jobs : null;
    }

    /** The records lack their messages. */
    public List<JobRecord> getAll(final List<?> references) {
        if (references.isEmpty()) {
            return List.of();
        }
        final List<Object> request = new ArrayList<>(List.of("XJOBGET", queue));
        request.addAll(references);
        final Reply reply = client.command(words(request.toArray()));
        return array(reply, references.size()).stream().map(JobRecord::new).toList();
    }

    public JobRecord get(final Object reference) {
        return getAll(List.of(reference)).get(0);
    }

    public JobRecord getFull(final Object reference) {
        return onlyRecord(client.command(words("XJOBGET", queue, "FULL", reference)));
    }

    static JobRecord onlyRecord(final Reply reply) {
        return new JobRecord(array(reply, 1).get(0));
    }

    public JobVerdict cancel(final Object reference, final String... options) {
        final List<Object> request = new ArrayList<>(List.of("XJOBCANCEL", queue, reference));
        request.addAll(List.of(options));
        return JobVerdict.of(new StreamActions(client).change(request.toArray()));
    }

    static boolean isAborted(final Reply outcome) {
        return outcome instanceof Reply.Failure failure && failure.code().equals("EXECABORT");
    }

    /** For a job that exceeds a small node's transactions. The retry is still atomic, but the job may move on before the lookup. */
    static List<Reply> oneByOne(final QuorumLogClient client, final byte[][] retry, final byte[][] lookup) {
        return List.of(new StreamActions(client).change((Object[]) retry), client.command(lookup));
    }

    /** Moves a scheduled job to the queue, and returns its message's ID there. */
    MessageId runNow(final MessageId id, final JobName name) {
        final byte[][] retry = words("XJOBRETRY", queue, JobPlace.SCHEDULED.at(id));
        final byte[][] lookup = words("XJOBGET", queue, name.id());
        final Reply outcome = client.transaction(List.of(retry, lookup));
        final List<Reply> replies = isAborted(outcome) ? oneByOne(client, retry, lookup) : array(outcome, 2);
        if (!JobVerdict.of(replies.get(0)).isChanged()) {
            throw ScheduledJobs.gone(id);
        }
        return onlyRecord(replies.get(1)).messageId();
    }
}

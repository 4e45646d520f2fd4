package io.quorumlog.job;

import io.quorumlog.command.stream.Lookups;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.stream.queue.DeadLetter;
import io.quorumlog.stream.queue.ScheduleCursor;
import io.quorumlog.stream.queue.ScheduledTime;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A queue with the setting JOBS. It derives each job's state from its message and its group, so that no removal of a message has to
 * know of tracked jobs. Its methods change the selected stream and group, and may need the disk.
 */
final class JobQueue {
    static final UnsafeBuffer TIME_FIELD = MessageFields.word("job-at");

    /** Verifying this much of a message takes about one step of the work budget. */
    private static final int BYTES_PER_STEP = 16;

    final JobSettings settings;
    final Streams streams;
    private final Groups groups;
    private long bytesRead;

    JobQueue(final JobSettings settings, final Streams streams) {
        this.settings = settings;
        this.streams = streams;
        groups = streams.groups();
    }

    /** Null unless the stream, its setting and its group exist. */
    static @Nullable JobQueue open(final DirectBuffer name, final Streams streams) {
        final JobSettings settings =
                streams.select(name, 0, name.capacity()) ? streams.jobSettings().get() : null;
        return settings != null && streams.groups().select(settings.group()) ? new JobQueue(settings, streams) : null;
    }

    /** The error for a queue that can't be opened. */
    static String notTracked(final UnsafeBuffer name) {
        return "NOGROUP the queue '" + Lookups.text(name.byteArray())
                + "', its group or its setting JOBS does not exist;"
                + " enable tracked jobs with 'queue create --tracked', or with XCFGSET key JOBS group schedule outcomes";
    }

    // Its streams.

    /** Selects a stream, and with the queue's own also the group. Returns false if it is missing, or serves another queue. */
    boolean select(final JobStream stream) {
        return switch (stream) {
            case SCHEDULED -> streams.find(settings.schedule()) && !leadsElsewhere();
            case QUEUE -> streams.find(settings.queue()) && groups.select(settings.group());
            case DEAD -> selectDeadLetters();
            case OUTCOME -> streams.find(settings.outcomes());
        };
    }

    private boolean leadsElsewhere() {
        final Schedule schedule = streams.schedules().settings();
        return schedule != null && !schedule.target().equals(settings.queue());
    }

    private boolean selectDeadLetters() {
        final byte[] name = select(JobStream.QUEUE) ? groups.deadLetterStream() : null;
        return name != null && streams.find(new UnsafeBuffer(name));
    }

    /** Selects the schedule, and returns the error unless it can take delayed jobs; otherwise null. */
    @Nullable
    String scheduleError() {
        final Schedule schedule =
                select(JobStream.SCHEDULED) ? streams.schedules().settings() : null;
        if (schedule != null
                && schedule.field().equals(TIME_FIELD)
                && JobId.KEY_FIELD.equals(streams.schedules().keys().field())) {
            return null;
        }
        return "ERR the schedule must lead to this queue; send XCFGSET "
                + Lookups.text(settings.schedule().byteArray()) + " SCHEDULE job-at "
                + Lookups.text(settings.queue().byteArray()) + " REPLACEBY job-key";
    }

    /** Whether other groups read the queue's stream too. */
    boolean isShared() {
        return select(JobStream.QUEUE) && groups.writer().hasSeveralGroups();
    }

    /** Whether a message of the schedule has a key, other than that of the key's latest job. */
    boolean isScheduledBeside(final Job latest, final ScheduleKey key) {
        return latest.due() == null && select(JobStream.SCHEDULED) && ScheduleCursor.holderOf(key, streams) != null;
    }

    /** The number of scheduled, unread and pending messages, whether they are tracked or plain. */
    long unfinishedMessages() {
        final long scheduled = select(JobStream.SCHEDULED) ? streams.row().length() : 0;
        select(JobStream.QUEUE);
        final StreamTree tree = streams.tree();
        final long unread = tree.end() - tree.rankAfter(groups.row().lastId());
        return scheduled + unread + groups.row().pending();
    }

    /** Counts the older outcomes, and selects their stream. After a clock was set back, IDs no longer tell any age, so all count. */
    long outcomesBefore(final long timeMs) {
        if (!select(JobStream.OUTCOME)
                || groups.isInFuture(streams.row().lastId().ms())) {
            return streams.row().length();
        }
        final StreamTree tree = streams.tree();
        return tree.rankFrom(new StreamId().set(timeMs, 0)) - tree.first();
    }

    // Tracked jobs, whose messages are not read.

    Job latest(final ScheduleKey key) {
        return of(streams.jobs().latest(settings.number(), key));
    }

    Job find(final JobId id) {
        return of(streams.jobs().find(settings.number(), id));
    }

    /** The one place that decides a tracked job's state. A row without its message means nothing. */
    Job of(final @Nullable JobRow row) {
        if (row == null) {
            return Job.UNKNOWN;
        }
        final JobRow.Pointer pointer = row.pointer();
        if (!select(JobStream.of(pointer.place())) || streams.row().number != pointer.stream()) {
            return Job.UNKNOWN;
        }
        final StreamId id = pointer.message();
        final Job job = switch (pointer.place()) {
            case SCHEDULED ->
                new Job(JobState.SCHEDULED, id, 0, row, dueOfKey(row.id().key(), id));
            case QUEUE -> queued(id, row);
            case DEAD -> new Job(JobState.DEAD, id, 0, row, null);
            case DONE -> new Job(JobState.DONE, id, 0, row, null);
            case CANCELED -> new Job(JobState.CANCELED, id, 0, row, null);
        };
        return job.state().hasMessage() && streams.tree().contains(id) ? job : Job.UNKNOWN;
    }

    /** What the selected group says of a message, if that exists. An acknowledgment is no success, because a purge sends one too. */
    Job queued(final StreamId id, final @Nullable JobRow row) {
        groups.updateOutages();
        final PendingState pending = groups.stateOf(id);
        if (pending == null) {
            final boolean isUnread = id.compare(groups.row().lastId()) > 0;
            return isUnread ? new Job(JobState.READY, id, 0, row, null) : Job.UNKNOWN;
        }
        final JobState state = switch (pending) {
            case READY, WAITING_FOR_KEY -> JobState.READY;
            // Until the dead letter exists, a late worker can still finish the job.
            case IN_FLIGHT, EXHAUSTED -> JobState.RUNNING;
            case DELAYED, RETRYING -> JobState.RETRYING;
        };
        final long deliveries = groups.writer().deliveries();
        final long attempts = deliveries == Policy.FATAL ? groups.row().policy().maxDeliveries() : deliveries;
        return new Job(state, id, attempts, row, null);
    }

    private ScheduleRows.@Nullable Entry dueOfKey(final ScheduleKey key, final StreamId id) {
        final ScheduleRows.Entry due = streams.schedules().keys().find(key);
        return due != null && due.id().compare(id) == 0 ? due : null;
    }

    // Any job, by its message.

    /** The tracked or plain job at a position. */
    Job read(final JobStream stream, final StreamId id) {
        final DirectBuffer fields = fieldsAt(stream, id);
        if (fields == null) {
            return Job.UNKNOWN;
        }
        final JobRow row = streams.jobs().ofMessage(settings.number(), streams.row().number, id, fields);
        if (row != null) {
            return of(row);
        }
        return switch (stream) {
            case SCHEDULED -> plainScheduled(id, fields);
            case QUEUE -> queued(id, null);
            case DEAD -> plainDead(id, fields);
            // Anybody may have added it.
            case OUTCOME -> Job.UNKNOWN;
        };
    }

    private Job plainScheduled(final StreamId id, final DirectBuffer fields) {
        final Schedule schedule = streams.schedules().settings();
        if (schedule == null) {
            return Job.UNKNOWN; // Nothing says that it is meant for this queue.
        }
        final DirectBuffer keyField = streams.schedules().keys().field();
        final DirectBuffer key = keyField == null ? null : MessageFields.value(fields, keyField);
        ScheduleRows.Entry due = key == null ? null : dueOfKey(ScheduleKey.of(key), id);
        if (due == null) {
            final ScheduledTime time = ScheduledTime.stored(fields, schedule.field());
            // A rule recurs even before the scheduler has given it a row.
            due = time.isRule() && key != null && key.capacity() > 0
                    ? time.entry(id, ScheduleKey.of(key), streams.nowMs())
                    : new ScheduleRows.Entry(time.requiringKey(false).ms(), id);
        }
        return new Job(JobState.SCHEDULED, id, 0, null, due);
    }

    /** Of a recurring job, whose stream it selects. After an import, another message may hold its key, which makes the rule faulty. */
    ScheduledTime timeOf(final Job rule) {
        final DirectBuffer fields = fields(rule);
        final Schedule schedule = Objects.requireNonNull(streams.schedules().settings());
        final ScheduleKey key = Objects.requireNonNull(rule.due()).key();
        final boolean holdsKey = key != null && dueOfKey(key, rule.message()) != null;
        return ScheduledTime.stored(fields, schedule.field()).requiringKey(holdsKey);
    }

    /** Queues may share a dead-letter stream. */
    private Job plainDead(final StreamId id, final DirectBuffer fields) {
        final boolean isOwn = DeadLetter.isFrom(settings.queue(), settings.group(), fields);
        return isOwn ? new Job(JobState.DEAD, id, 0, null, null) : Job.UNKNOWN;
    }

    /** They are valid until the log is used again. */
    DirectBuffer fields(final Job job) {
        select(job.stream());
        return fields(job.message());
    }

    /** The same for a position, whose stream it selects; null if there is no such message. */
    @Nullable
    DirectBuffer fieldsAt(final JobStream stream, final StreamId id) {
        return select(stream) && streams.tree().contains(id) ? fields(id) : null;
    }

    private DirectBuffer fields(final StreamId id) {
        final DirectBuffer fields = streams.reader().fields(indexOf(id), id);
        bytesRead += fields.capacity();
        streams.work().addSteps(fields.capacity() / BYTES_PER_STEP);
        return fields;
    }

    /** The log index of a message that the selected stream has. Unlike {@link StreamTree#indexOf}, it never guesses in a dry run. */
    long indexOf(final StreamId id) {
        final StreamTree tree = streams.tree();
        return tree.find(tree.rankFrom(id));
    }

    /** The size of all messages that this instance has read. */
    long bytesRead() {
        return bytesRead;
    }
}

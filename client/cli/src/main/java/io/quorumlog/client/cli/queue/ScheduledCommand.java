package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.ScheduledJobs;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.TrackedJobs;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code queue scheduled}, {@code queue cancel} and {@code queue run}, on all streams that hold a queue's scheduled jobs. */
final class ScheduledCommand {
    static final String KEY = "--key";
    static final String ID = "--id";

    private static final String COLUMNS = "%-20s %-17s %-24s %-20s %s";

    private final Session session;
    private final byte[] queue;
    private final ReplyPrinter printer;
    private final Arguments options;
    private final List<ScheduledJobs> schedules = new ArrayList<>();
    private boolean hasPrinted;

    /** The queue can also be one of those streams. */
    ScheduledCommand(final Session session, final byte[] queue, final Arguments options, final ReplyPrinter printer) {
        this.session = session;
        this.queue = queue;
        this.options = options;
        this.printer = printer;
        StreamNames.forEach(session.client(), new byte[] {'*'}, stream -> {
            final ScheduledJobs schedule = new ScheduledJobs(session.client(), stream);
            final byte[] target = schedule.settings.scheduleTarget();
            if (target != null && (Arrays.equals(target, queue) || Arrays.equals(stream, queue))) {
                schedules.add(schedule);
            }
        });
    }

    private void requireSchedule() {
        if (schedules.isEmpty()) {
            throw new CommandFailure("'" + escaped(queue)
                    + "' has no stream for scheduled jobs that you may read; queue create --scheduled adds one");
        }
    }

    void list() {
        requireSchedule();
        for (final ScheduledJobs schedule : schedules) {
            if (options.has(KEY)) {
                schedule.withKey(key()).ifPresent(job -> print(schedule.stream, job));
            } else {
                schedule.forEach(job -> print(schedule.stream, job));
            }
        }
        if (!hasPrinted) {
            printer.none("scheduled jobs");
        }
    }

    void cancel() {
        if (!cancelTracked() && !cancelScheduled()) {
            throw notScheduled();
        }
        printer.line("canceled");
    }

    /** A tracked job can be canceled after it has left the schedule. Returns false if it leaves the command to a plain job. */
    private boolean cancelTracked() {
        final TrackedJobs tracked = TrackedJobs.of(session.client(), queue);
        final byte[] reference = reference();
        if (tracked == null || reference == null) {
            return false;
        }
        final JobRecord job = tracked.get(reference);
        if (!job.isUnfinished()) {
            return options.has(KEY) && cancelPredecessors(tracked, reference) && !isKeyScheduled();
        }
        if (options.has(KEY)) {
            cancelKey(tracked, reference, job);
        } else {
            tracked.cancel(reference).require("the job");
        }
        return true;
    }

    private void cancelKey(final TrackedJobs tracked, final byte[] reference, final JobRecord latest) {
        tracked.cancel(reference, "EARLIER").require("the job");
        final JobRecord after = tracked.get(reference);
        if (after.isUnfinished() && after.serial().equals(latest.serial())) {
            session.errors().line("only earlier jobs with this key were canceled, because its latest one is running");
        }
        if (isKeyScheduled()) {
            session.errors().line("another scheduled job has this key; to cancel it too, repeat the command");
        }
    }

    /** Of a key whose latest job has ended. */
    private static boolean cancelPredecessors(final TrackedJobs tracked, final byte[] reference) {
        try {
            return tracked.cancel(reference, "EARLIER").isChanged();
        } catch (StreamException e) {
            // Canceling a plain scheduled job needs no right on the queue.
            if (String.valueOf(e.getMessage()).startsWith("NOPERM")) {
                return false;
            }
            throw e;
        }
    }

    private boolean isKeyScheduled() {
        return schedules.stream().anyMatch(schedule -> schedule.withKey(key()).isPresent());
    }

    private boolean cancelScheduled() {
        final Map.Entry<ScheduledJobs, Message> job = chosen();
        final ScheduledJobs schedule = job.getKey();
        if (options.has(KEY) && schedule.trackerOf(job.getValue()) == null) {
            return StreamReplies.number(new StreamActions(session.client()).change("XCANCEL", schedule.stream, key()))
                    > 0;
        }
        return schedule.cancel(job.getValue().id());
    }

    private byte @Nullable [] reference() {
        if (options.has(KEY)) {
            return !options.has(ID) && JobName.isKey(key()) ? JobName.latestOf(key()) : null;
        }
        return jobName().map(JobName::id).orElse(null);
    }

    private Optional<JobName> jobName() {
        return options.value(ID).map(session::payload).map(JobName::parse);
    }

    void run() {
        final Map.Entry<ScheduledJobs, Message> job = chosen();
        printer.line(job.getKey().runNow(job.getValue().id()).toString());
    }

    private byte[] key() {
        return session.payload(options.value(KEY).orElseThrow());
    }

    private Map.Entry<ScheduledJobs, Message> chosen() {
        requireSchedule();
        final MessageId id =
                options.value(ID).map(Words::text).map(MessageId::parse).orElse(null);
        if (options.has(KEY) ? options.has(ID) : id == null && jobName().isEmpty()) {
            throw new CommandFailure(
                    "nothing was sent: name the job with either " + KEY + " KEY or " + ID
                            + " ID, as queue scheduled prints them",
                    Options.WRONG);
        }
        final List<Map.Entry<ScheduledJobs, Message>> found = new ArrayList<>();
        for (final ScheduledJobs schedule : schedules) {
            final Optional<Message> message = id == null
                    ? byKeyOrJobId(schedule)
                    : Optional.ofNullable(new StreamReader(session.client(), schedule.stream).message(id));
            message.ifPresent(each -> found.add(Map.entry(schedule, each)));
        }
        if (found.size() > 1) {
            throw new CommandFailure(
                    "nothing was sent: several streams have such a job, so name one in place of the queue; queue scheduled prints them");
        }
        return found.stream().findFirst().orElseThrow(ScheduledCommand::notScheduled);
    }

    private Optional<Message> byKeyOrJobId(final ScheduledJobs schedule) {
        final JobName wanted = jobName().orElse(null);
        if (wanted == null) {
            return schedule.withKey(key()).map(ScheduledJobs.Job::message);
        }
        return schedule.withKey(wanted.key()).map(ScheduledJobs.Job::message).filter(message -> {
            final JobName name = JobName.of(message.fields());
            return name != null && name.serial() == wanted.serial();
        });
    }

    private static CommandFailure notScheduled() {
        return new CommandFailure("there is no such scheduled job; it may have moved to the queue, or was canceled");
    }

    private void print(final byte[] stream, final ScheduledJobs.Job job) {
        final Object[] columns = {
            escaped(stream),
            job.message().id(),
            job.dueMs() == null ? "never" : Instant.ofEpochMilli(job.dueMs()),
            job.key() == null ? "" : escaped(job.key()),
            Objects.requireNonNullElse(job.rule(), "")
        };
        if (printer.isJson()) {
            printer.line(new String(
                    JsonText.object(json -> {
                        JsonLine.bytes(json, "stream", stream);
                        json.writeStringField("id", job.message().id().toString());
                        json.writeObjectField("next_ms", job.dueMs());
                        if (job.key() != null) {
                            JsonLine.bytes(json, "key", job.key());
                        }
                        json.writeStringField("rule", job.rule());
                        if (job.skipped() > 0) {
                            json.writeNumberField("skipped", job.skipped());
                        }
                        JsonLine.fields(json, job.message());
                    }),
                    StandardCharsets.UTF_8));
        } else if (printer.isForPerson()) {
            if (!hasPrinted) {
                printer.line(COLUMNS.formatted("stream", "ID", "next time", "key", "rule"));
            }
            printer.line(COLUMNS.formatted(columns) + (job.skipped() == 0 ? "" : " (" + skippedRuns(job) + ")"));
        } else {
            printer.line(Arrays.stream(columns).map(String::valueOf).collect(Collectors.joining("\t")));
            // Scripts rely on the five columns.
            if (job.skipped() > 0 && job.key() != null) {
                session.errors().line("'" + escaped(job.key()) + "' has " + skippedRuns(job));
            }
        }
        hasPrinted = true;
    }

    private static String skippedRuns(final ScheduledJobs.Job job) {
        return job.skipped() == 1 ? "skipped its last run" : "skipped its last " + job.skipped() + " runs";
    }
}

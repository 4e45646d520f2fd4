package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What an operator does with the messages of one stream with SCHEDULE. Each method throws a {@link StreamException} if it is refused. */
public final class ScheduledJobs {
    private static final int PAGE = 100;

    /**
     * A scheduled message.
     *
     * @param dueMs null if it can't move
     * @param rule null unless it recurs
     * @param skipped the runs that its rule's mode has skipped since the last one that was added
     */
    @SuppressWarnings("ArrayRecordComponent") // Keys are binary, and records are never compared.
    public record Job(
            Message message,
            @Nullable Long dueMs,
            byte @Nullable [] key,
            @Nullable String rule,
            long skipped) {}

    public final byte[] stream;
    public final StreamSettings settings;

    private final QuorumLogClient client;

    public ScheduledJobs(final QuorumLogClient client, final byte[] stream) {
        this.client = client;
        this.stream = stream;
        settings = StreamSettings.of(client, stream);
    }

    /** In the order of moving. */
    public List<Job> next(final int count) {
        return jobs(list(count));
    }

    /** Visits all in that order. A job whose time changes meanwhile is visited at most once. */
    public void forEach(final Consumer<Job> visitor) {
        final Set<MessageId> recurring = new HashSet<>();
        String cursor = StreamNames.START;
        do {
            final List<Reply> page = array(list(PAGE, "CURSOR", cursor), 2);
            jobs(page.get(1)).stream()
                    .filter(job ->
                            job.rule() == null || recurring.add(job.message().id()))
                    .forEach(visitor);
            cursor = StreamReplies.text(page.get(0));
        } while (!cursor.equals(StreamNames.START));
    }

    public Optional<Job> withKey(final byte[] key) {
        return settings.keyField() == null
                ? Optional.empty()
                : jobs(list("KEY", key)).stream().findFirst();
    }

    private Reply list(final Object... selection) {
        final List<Object> request = new ArrayList<>(List.of("XINFO", "SCHEDULED", stream));
        request.addAll(List.of(selection));
        request.add("FULL");
        return client.command(words(request.toArray()));
    }

    private List<Job> jobs(final Reply entries) {
        final List<Job> jobs = new ArrayList<>();
        final Iterator<Reply> messages =
                Pipelines.ask(client, array(entries, 0), this::lookup).iterator();
        for (final Reply entry : array(entries, 0)) {
            final List<Reply> parts = array(entry, 3);
            for (final Message message : StreamReplies.messages(messages.next())) {
                final int keyAt = valueAt(message, settings.keyField());
                jobs.add(new Job(
                        message,
                        parts.get(1) instanceof Reply.Number time ? time.value() : null,
                        keyAt < 0 ? null : message.fields().get(keyAt),
                        rule(message),
                        StreamReplies.number(parts.get(2))));
            }
        }
        return jobs;
    }

    private byte[][] lookup(final Reply entry) {
        final MessageId id = StreamReplies.id(array(entry, 2).get(0));
        return words("XRANGE", stream, id, id, "COUNT", 1);
    }

    private static int valueAt(final Message message, final byte @Nullable [] field) {
        for (int at = 0; at < message.fields().size(); at += 2) {
            if (Arrays.equals(message.fields().get(at), field)) {
                return at + 1;
            }
        }
        return -1;
    }

    private @Nullable String rule(final Message message) {
        final int at = valueAt(message, settings.scheduleField());
        final String time = at < 0 ? "" : new String(message.fields().get(at), StandardCharsets.UTF_8).strip();
        return time.matches("(?is)(cron|every).*") ? time.replaceAll("[\\s\\p{Cc}]+", " ") : null;
    }

    /** Adds a job to the target now, and returns its ID there. A recurring job keeps its series, and any other is deleted. */
    public MessageId runNow(final MessageId id) {
        final byte[] target = settings.scheduleTarget();
        if (target == null) {
            throw new StreamException("the stream has no SCHEDULE");
        }
        final Message message = new StreamReader(client, stream).message(id);
        if (message == null) {
            throw gone(id);
        }
        final TrackedJobs tracked = trackerOf(message);
        if (tracked != null) {
            return tracked.runNow(id, Objects.requireNonNull(JobName.of(message.fields())));
        }
        final List<Object> add = new ArrayList<>(message.fields());
        final List<byte[][]> commands = new ArrayList<>();
        commands.add(words("XREQUIRE", stream, id));
        if (rule(message) == null) {
            commands.add(words("XDEL", stream, id));
        } else {
            add.set(valueAt(message, settings.scheduleField()), StreamReplies.timeMs(client.command("TIME")));
        }
        add.addAll(0, List.of("XADD", target, "*"));
        commands.add(words(add.toArray()));
        final Reply outcome = client.transaction(commands);
        if (outcome instanceof Reply.Failure failure && failure.text().contains("CONFLICT")) {
            throw gone(id);
        }
        return StreamReplies.id(array(outcome, commands.size()).get(commands.size() - 1));
    }

    /** Returns false if the job is no longer scheduled. */
    public boolean cancel(final MessageId id) {
        final Reply reply = client.command(words("XRANGE", stream, id, id));
        // Canceling a plain job needs only the right trim.
        final boolean isDenied =
                reply instanceof Reply.Failure failure && failure.code().equals("NOPERM");
        final List<Message> found = isDenied ? List.of() : StreamReplies.messages(reply);
        final TrackedJobs tracked = found.isEmpty() ? null : trackerOf(found.get(0));
        return tracked == null
                ? StreamReplies.number(new StreamActions(client).change("XDEL", stream, id)) > 0
                : tracked.cancel(JobPlace.SCHEDULED.at(id)).isChanged();
    }

    /** Null if the message is a plain job. */
    public @Nullable TrackedJobs trackerOf(final Message message) {
        final byte[] target = settings.scheduleTarget();
        if (target == null || JobName.of(message.fields()) == null) {
            return null;
        }
        // To a user who may not read the queue, the job would look plain.
        StreamReplies.checked(client.command(words("XLEN", target)));
        final TrackedJobs tracked = TrackedJobs.of(client, target);
        if (tracked == null || !Arrays.equals(tracked.settings.schedule(), stream)) {
            return null;
        }
        return tracked.get(JobPlace.SCHEDULED.at(message.id())).isTracked() ? tracked : null;
    }

    static StreamException gone(final MessageId id) {
        return new StreamException(id + " is no longer scheduled: it has moved, or was canceled");
    }
}

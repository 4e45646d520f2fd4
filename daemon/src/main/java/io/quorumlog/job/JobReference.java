package io.quorumlog.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** How a request names a job. */
sealed interface JobReference {
    Job find(JobQueue queue);

    /** {@code key:KEY}, which names the key's latest job. */
    record Key(ScheduleKey key) implements JobReference {
        @Override
        public Job find(final JobQueue queue) {
            final Job latest = queue.latest(key);
            return !latest.state().isUnfinished() && queue.isScheduledBeside(latest, key) ? Job.UNTRACKED : latest;
        }
    }

    /** {@code SERIAL:KEY}. */
    record Id(JobId id) implements JobReference {
        @Override
        public Job find(final JobQueue queue) {
            return queue.find(id);
        }
    }

    /** A message, such as {@code dead:ID}. It may be a plain job. */
    record Position(JobStream stream, StreamId message) implements JobReference {
        @Override
        public Job find(final JobQueue queue) {
            return queue.read(stream, message);
        }
    }

    /** Reads the next argument. If that is invalid, the cursor has the error, and the result is null. */
    static @Nullable JobReference parse(final ArgumentCursor arguments) {
        final Request request = arguments.request();
        final int at = arguments.skip();
        final JobReference reference = request.argumentLength(at) > 2 * JobId.MAX_KEY_BYTES
                ? null
                : parse(new String(request.argumentBytes(at), ISO_8859_1));
        if (reference == null) {
            arguments.fail(
                    "ERR invalid reference '" + request.echo(at) + "'; use key:KEY, SERIAL:KEY, scheduled:ID, queue:ID,"
                            + " dead:ID or outcome:ID, where a key has 1 to " + JobId.MAX_KEY_BYTES + " bytes");
        }
        return reference;
    }

    private static @Nullable JobReference parse(final String text) {
        final int colon = text.indexOf(':');
        if (colon < 0) {
            return null;
        }
        final String kind = text.substring(0, colon);
        final String rest = text.substring(colon + 1);
        for (final JobStream stream : JobStream.values()) {
            if (stream.text.equals(kind)) {
                final StreamId message = StreamId.parse(rest);
                return message == null ? null : new Position(stream, message);
            }
        }
        final DirectBuffer key = MessageFields.word(rest);
        if (kind.equals("key")) {
            return JobId.isValidKey(key) ? new Key(ScheduleKey.of(key)) : null;
        }
        final JobId id = JobId.parse(MessageFields.word(kind), key);
        return id == null ? null : new Id(id);
    }
}

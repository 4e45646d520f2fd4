package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.IdmpOptions;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Keyword;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.queue.DeadLetter;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The arguments of XJOBADD. A position of 0 means that the option is not given. */
final class Submission {
    static final int KEY_AT = 2;

    private static final List<UnsafeBuffer> RESERVED_FIELDS =
            List.of(JobId.KEY_FIELD, JobQueue.TIME_FIELD, DeadLetter.REASON_FIELD);
    private static final String SYNTAX =
            "ERR syntax error, expected XJOBADD queue key [UNTIL ENDED|STARTED] [REPLACE [RETRYING]] [AFTER serial]"
                    + " [AT time] [IDMP producer id] FIELDS [field value ...]";

    boolean replaces;
    boolean replacesRetrying;
    int timeAt;
    int idmpAt;
    int firstField;

    /** The serial of the job whose handler submits its own successor; otherwise 0. */
    long predecessor;

    private boolean isUntilStarted;
    private boolean isUntilEnded;

    void parse(final ArgumentCursor arguments) {
        final DirectBuffer key = JobWriteCommand.view(arguments.request(), KEY_AT);
        if (!JobId.isValidKey(key)) {
            arguments.fail(
                    "ERR the job's key has " + key.capacity() + " bytes, but must have 1 to " + JobId.MAX_KEY_BYTES);
        }
        arguments.at(KEY_AT + 1);
        while (arguments.error() == null && !arguments.accept(Keyword.FIELDS)) {
            arguments.require(arguments.hasNext() && acceptOption(arguments), SYNTAX);
        }
        arguments.require(
                !replaces || !isUntilEnded, "ERR REPLACE implies UNTIL STARTED, so it can't have UNTIL ENDED");
        arguments.require(arguments.remaining() % 2 == 0, SYNTAX);
        firstField = arguments.position();
        checkFields(arguments);
    }

    private boolean acceptOption(final ArgumentCursor arguments) {
        final int at = arguments.position();
        if (!isUntilStarted && !isUntilEnded && arguments.accept(Keyword.UNTIL, 1)) {
            isUntilStarted = arguments.accept(Keyword.STARTED);
            isUntilEnded = !isUntilStarted && arguments.accept(Keyword.ENDED);
            return isUntilStarted || isUntilEnded;
        }
        if (!replaces && arguments.accept(Keyword.REPLACE)) {
            replaces = true;
            replacesRetrying = arguments.accept(Keyword.RETRYING);
        } else if (predecessor == 0 && arguments.accept(Keyword.AFTER, 1)) {
            predecessor = arguments.number("AFTER", 1, Long.MAX_VALUE);
        } else if (timeAt == 0 && arguments.accept(Keyword.AT, 1)) {
            timeAt = arguments.skip();
        } else if (Keyword.IDMP.isAt(arguments.request(), at) && IdmpOptions.accept(arguments, idmpAt > 0)) {
            idmpAt = at;
        }
        return arguments.position() > at;
    }

    private static void checkFields(final ArgumentCursor arguments) {
        while (arguments.hasNext()) {
            final int at = arguments.skip();
            if (RESERVED_FIELDS.contains(JobWriteCommand.view(arguments.request(), at))) {
                arguments.fail(
                        "ERR the field '" + arguments.request().echo(at) + "' is reserved in a tracked job; rename it");
            }
            arguments.skip();
        }
    }

    /** Whether the key's latest job holds the key against this submission. */
    boolean isHeldBy(final Job latest) {
        if (isUntilStarted || replaces || isPredecessor(latest)) {
            return latest.state().isUnstarted() || (replacesRetrying && latest.state() == JobState.RETRYING);
        }
        return latest.state().isUnfinished();
    }

    /** The job that AFTER names, if it is canceled. Its handler learns of that only at its next renewal, and must not continue it. */
    @Nullable
    JobId canceledPredecessor(final ScheduleKey key, final JobQueue queue) {
        final Job job = predecessor == 0 ? Job.UNKNOWN : queue.find(new JobId(key, predecessor));
        return job.state() == JobState.CANCELED ? job.id() : null;
    }

    private boolean isPredecessor(final Job job) {
        return job.row() != null && job.id().serial() == predecessor;
    }

    /** The token for {@link IdmpRows}; null without IDMP. It differs from that of XADD, which remembers another kind of reply. */
    @Nullable
    DirectBuffer token(final Request request) {
        if (idmpAt == 0) {
            return null;
        }
        final UnsafeBuffer token = new UnsafeBuffer(new IdmpOptions().token(request, idmpAt, firstField));
        final int last = token.capacity() - 1;
        token.putByte(last, (byte) ~token.getByte(last));
        return token;
    }
}

package io.quorumlog.job;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * XJOBLIST. Its cursor has an ID for each of the queue's streams. Every move appends to one of them, and a listing ends only when one
 * step finds all of them exhausted, so no job can slip past it.
 */
final class JobListCommand extends JobReadCommand {
    private static final String START = "0";
    private static final int CURSOR_AT = 2;
    private static final int MAX_CURSOR_BYTES = 200;
    private static final int MAX_CANDIDATES = 200;

    private final Map<JobStream, StreamId> start = new EnumMap<>(JobStream.class);
    private long count;
    private boolean isReversed;
    private Set<JobState> states = Set.of();

    JobListCommand(final Call call) {
        super(call);
    }

    @Override
    public Command command() {
        return Command.XJOBLIST;
    }

    @Override
    public int bytes() {
        return start.size() * ReplyPlan.PART_BYTES;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        final Request request = arguments.request();
        final boolean isValid = request.argumentLength(CURSOR_AT) <= MAX_CURSOR_BYTES
                && parseCursor(new String(request.argumentBytes(CURSOR_AT), US_ASCII));
        arguments.require(isValid, "ERR invalid cursor; start with 0, and continue with the cursor of each reply");
        count = arguments.at(CURSOR_AT + 1).number("count", 1, MAX_RECORDS);
        isReversed = arguments.accept(Keyword.REV);
        states = JobState.parseAll(arguments, EnumSet.range(JobState.SCHEDULED, JobState.DEAD));
        arguments.require(!isReversed || states.size() == 1, "ERR REV needs exactly one state");
    }

    private boolean parseCursor(final String cursor) {
        final JobStream[] streams = JobStream.values();
        final String[] ids = (cursor.equals(START) ? "0-0,0-0,0-0,0-0" : cursor).split(",", streams.length);
        for (int i = 0; i < ids.length; i++) {
            final StreamId id = StreamId.parse(ids[i]);
            if (id != null) {
                start.put(streams[i], id);
            }
        }
        return start.size() == streams.length;
    }

    @Override
    Result read(final JobQueue queue, final Result result) {
        final Page page = new Page(queue);
        final boolean isLast = page.fill();
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(2);
        plan.replies.bulk(isLast ? START : page.cursor());
        plan.replies.arrayHeader(page.records.size());
        page.records.forEach(plan::addAll);
        return result.plan(plan);
    }

    private final class Page {
        final JobQueue queue;
        final List<JobCursor> cursors = new ArrayList<>();
        final List<ReplyPlan> records = new ArrayList<>();
        int candidates;

        Page(final JobQueue queue) {
            this.queue = queue;
            start.forEach((stream, id) -> cursors.add(new JobCursor(queue, stream, id, states, isReversed)));
        }

        /** Returns whether all streams are exhausted. Only a page that has made no progress waits for the disk. */
        boolean fill() {
            try {
                return cursors.stream().allMatch(this::fillFrom);
            } catch (ReadPending e) {
                if (candidates == 0) {
                    throw e;
                }
                return false;
            }
        }

        private boolean fillFrom(final JobCursor cursor) {
            for (StreamId id = cursor.peek(); id != null; id = cursor.peek()) {
                if (records.size() == count || candidates == MAX_CANDIDATES || queue.bytesRead() >= MAX_READ_BYTES) {
                    return false;
                }
                final Job job = cursor.examine(id);
                if (job != null) {
                    records.add(JobRecord.of(job, true, queue, call));
                }
                cursor.pass(id); // Only now, because the record may have to wait for the disk.
                candidates++;
                queue.streams.work().addSteps(STEPS_PER_JOB);
            }
            return true;
        }

        String cursor() {
            return cursors.stream().map(cursor -> cursor.last().toString()).collect(Collectors.joining(","));
        }
    }
}

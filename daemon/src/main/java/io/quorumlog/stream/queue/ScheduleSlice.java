package io.quorumlog.stream.queue;

import io.quorumlog.raft.Raft;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import org.agrona.DirectBuffer;

/** The work that the scheduler may still do in this iteration. */
final class ScheduleSlice {
    static final int ROWS_PER_STEP = 256;

    private static final int BYTES_PER_ITERATION = 256 * 1024;
    private static final int GROUPS_PER_ITERATION = 4096;

    long nowNs;

    private final Raft raft;
    private final Streams streams;
    private long appendedAtStart;
    private long bytesRead;
    private int groupsExamined;

    ScheduleSlice(final Raft raft, final Streams streams) {
        this.raft = raft;
        this.streams = streams;
    }

    void start(final long iterationNs) {
        nowNs = iterationNs;
        appendedAtStart = raft.appendedBytes();
        bytesRead = 0;
        groupsExamined = 0;
    }

    void onGroupExamined() {
        groupsExamined++;
    }

    long bytesWritten() {
        return raft.appendedBytes() - appendedAtStart;
    }

    boolean hasBudget() {
        return bytesWritten() + bytesRead < BYTES_PER_ITERATION
                && groupsExamined < GROUPS_PER_ITERATION
                && streams.work().mayRead();
    }

    /** Reads a message of the selected stream. */
    DirectBuffer fields(final long index, final StreamId id) {
        final DirectBuffer fields = streams.reader().fields(index, id);
        bytesRead += fields.capacity();
        return fields;
    }
}

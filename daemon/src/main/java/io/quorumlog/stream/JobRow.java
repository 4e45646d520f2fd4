package io.quorumlog.stream;

import io.quorumlog.stream.index.StreamId;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One of the {@link JobRows}. It only says where to look for its job, and holds no key by itself.
 *
 * @param queue the number of the queue's stream
 * @param isLatest whether the key alone names this job
 */
public record JobRow(
        long queue,
        JobId id,
        boolean isLatest,
        Pointer pointer,
        @Nullable Progress progress) {
    /** A message. The stream's number tells it from one with the same ID in a stream that was created again. */
    public record Pointer(JobPlace place, long stream, StreamId message) {
        public boolean isAt(final long otherStream, final StreamId otherMessage) {
            return stream == otherStream && message.compare(otherMessage) == 0;
        }
    }

    /** What a worker has reported during an attempt. */
    public record Progress(long attempt, UnsafeBuffer text) {
        /** The attempt of progress that is left from before the job died. */
        static final long BEFORE_DEATH = 0;
    }

    public JobRow movedTo(final Pointer target) {
        return new JobRow(queue, id, isLatest, target, null);
    }

    /** Keeps the progress as a checkpoint. The target's attempts count from 1 again, so it must not pass for theirs. */
    public JobRow movedWithProgressTo(final Pointer target) {
        final Progress kept = progress == null ? null : new Progress(Progress.BEFORE_DEATH, progress.text());
        return new JobRow(queue, id, isLatest, target, kept);
    }

    public JobRow with(final Progress newProgress) {
        return new JobRow(queue, id, isLatest, pointer, newProgress);
    }

    JobRow asLatest() {
        return new JobRow(queue, id, true, pointer, progress);
    }

    JobRow asEarlier() {
        return new JobRow(queue, id, false, pointer, progress);
    }
}

package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.internal.values.JobReference;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link JobStore} knows of a job. It does not change once the store has returned it. */
public final class JobRecord {
    /** What the cluster calls a key of {@code schedule} or {@code repeat}. */
    static final String UNTRACKED = "untracked";

    /** This names exactly the job that was found, or else what was asked for. */
    public final JobReference reference;

    public final JobState state;

    /** Whether the job is unknown because a plain scheduled job has its key. */
    public boolean isUntracked;

    public boolean isRule;
    public String position = "";
    public int attempts;

    public @Nullable String progress;

    public @Nullable String lastProgress;

    public @Nullable Integer maxAttempts;

    public @Nullable Instant startedAt;

    public @Nullable String worker;

    public @Nullable String error;

    public @Nullable Instant submittedAt;

    public @Nullable Instant nextRun;

    public @Nullable Instant endedAt;

    /** Null unless the record is full. If the fields are dropped, this still has the type. */
    public @Nullable Map<String, byte[]> fields;

    public boolean areFieldsDropped;

    public @Nullable String result;

    public boolean isResultDropped;

    public JobRecord(final JobReference reference, final JobState state) {
        this.reference = reference;
        this.state = state;
    }

    /** Returns the key that was asked for as an ID, if it has that form and names nothing. */
    Optional<JobReference> idToTry() {
        return state == JobState.UNKNOWN && !isUntracked ? reference.keyAsId() : Optional.empty();
    }

    /** Compares two jobs in the same stream by their positions, such as {@code dead:1798931365842-0}. */
    boolean isAfter(final JobRecord other) {
        return Arrays.compareUnsigned(messageId(), other.messageId()) > 0;
    }

    private long[] messageId() {
        return Stream.of(position.split("[:-]"))
                .skip(1)
                .mapToLong(Long::parseUnsignedLong)
                .toArray();
    }
}

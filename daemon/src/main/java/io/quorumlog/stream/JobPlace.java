package io.quorumlog.stream;

/** Where a tracked job's message is. The last two are both in the outcome stream. Rows store the codes. */
public enum JobPlace {
    SCHEDULED(0),
    QUEUE(1),
    DEAD(2),
    DONE(3),
    CANCELED(4);

    private static final JobPlace[] BY_CODE = values();

    final byte code;

    JobPlace(final int code) {
        this.code = (byte) code;
    }

    /** Whether a job here is dead, done or canceled. */
    public boolean hasEnded() {
        return this != SCHEDULED && this != QUEUE;
    }

    static JobPlace of(final byte code) {
        return BY_CODE[code];
    }
}

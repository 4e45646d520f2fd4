package io.quorumlog.sim.invariant;

/**
 * One XJOBADD request.
 *
 * @param name shared with its repeats under the same idempotent ID
 * @param payload unique even among the repeats, so that the log shows which of them had an effect
 * @param after the serial of AFTER, or an empty text
 * @param since the number of the state in which the first of them was sent
 */
public record JobSubmission(String name, String payload, String key, Mode mode, String after, int since) {
    /** What happens if the key has an unfinished job. */
    public enum Mode {
        UNTIL_ENDED,
        UNTIL_STARTED,
        REPLACE,
        REPLACE_RETRYING;

        boolean replaces() {
            return this == REPLACE || this == REPLACE_RETRYING;
        }
    }

    /** What the code of the reply says. */
    public enum Effect {
        DUPLICATE,
        ADDED,
        REPLACED
    }

    /** A reply, or the one that a committed message calls for. */
    public record Answer(Effect effect, String serial) {}

    public JobSubmission repeatedWith(final String newPayload) {
        return new JobSubmission(name, newPayload, key, mode, after, since);
    }
}

package io.quorumlog.tracked;

import io.quorumlog.tracked.Replies.Fields;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An XJOBADD and its reply.
 *
 * @param payload differs for each submission
 * @param before the key's record just before, or null if that was lost with a reply
 */
record Submission(
        String request,
        String key,
        Mode mode,
        String payload,
        List<?> reply,
        @Nullable Fields before) {
    /** In the order of the reply's codes. */
    enum Effect {
        DUPLICATE,
        ADDED,
        REPLACED
    }

    enum Mode {
        UNTIL_ENDED,
        UNTIL_STARTED,
        REPLACE;

        String option() {
            return name().replace('_', ' ');
        }

        Effect effectAfter(String state) {
            if (!(this == UNTIL_ENDED ? UNFINISHED : WAITING).contains(state)) {
                return Effect.ADDED;
            }
            return this == REPLACE ? Effect.REPLACED : Effect.DUPLICATE;
        }
    }

    static final Set<String> WAITING = Set.of("scheduled", "ready");
    static final Set<String> UNFINISHED = Set.of("scheduled", "ready", "running", "retrying");
    static final Set<String> ENDED = Set.of("done", "canceled", "dead", "unknown");

    Effect effect() {
        return Effect.values()[((Long) reply.get(0)).intValue()];
    }

    String job() {
        return reply.get(1) + ":" + key;
    }
}

package io.quorumlog.jobs;

import java.util.Set;

/** The cluster has refused a call, or has not confirmed it in time. */
public class JobsException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";
    private static final Set<String> OUTAGES =
            Set.of("UNCERTAIN", "NOLEADER", "NOTLEADER", "OOM", "TRYAGAIN", "READONLY");

    /** A node's error, or an explanation. */
    private final String text;

    JobsException(final String message) {
        super(message);
        text = message.replace(ABORTED, "");
    }

    boolean has(final String code) {
        return text.startsWith(code);
    }

    /** Whether the request may have run. */
    boolean isUncertain() {
        return has("UNCERTAIN");
    }

    boolean isOutage() {
        return OUTAGES.stream().anyMatch(this::has) || (has("EXECABORT") && text.endsWith("try again"));
    }
}

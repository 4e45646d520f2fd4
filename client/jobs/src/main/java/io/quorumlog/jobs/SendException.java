package io.quorumlog.jobs;

import java.util.List;

/** A job was not added, or it is unknown whether it was. */
public final class SendException extends JobsException {
    private static final long serialVersionUID = 1L;

    /** See {@link #added()}. */
    private final String[] added;

    /** See {@link #uncertain()}. */
    private final int uncertain;

    SendException(final JobsException cause, final List<String> added, final int uncertain) {
        super((added.isEmpty() ? "" : "after the first " + added.size() + " jobs, ")
                + (uncertain == 0
                        ? "nothing was added"
                        : (uncertain == 1 ? "a job" : uncertain + " jobs") + " may or may not have been added")
                + ": " + cause.getMessage());
        initCause(cause);
        this.added = added.toArray(String[]::new);
        this.uncertain = uncertain;
    }

    /** Returns the IDs of the first jobs of {@link JobQueue#sendAll}, which were added before the failure. */
    public List<String> added() {
        return List.of(added);
    }

    /** Returns how many jobs after those may have been added. If it is 0, sending the rest again causes no duplicate. */
    public int uncertain() {
        return uncertain;
    }
}

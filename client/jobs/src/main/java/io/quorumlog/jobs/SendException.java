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
        super(cause.kind(), describe(added.size(), uncertain) + ": " + cause.getMessage());
        initCause(cause);
        this.added = added.toArray(String[]::new);
        this.uncertain = uncertain;
    }

    private static String describe(final int added, final int uncertain) {
        final String before = added == 0 ? "" : "after the first " + added + " jobs, ";
        if (uncertain == 0) {
            return before + "nothing was added";
        }
        final String subject = uncertain == 1 ? "a job" : uncertain + " jobs";
        return before + subject + " may or may not have been added";
    }

    /** Returns the IDs of the first jobs of {@link JobQueue#sendAll} or {@link JobQueue#submitAll}, which were accepted before the failure. */
    public List<String> added() {
        return List.of(added);
    }

    /** Returns how many jobs after those may have been added. If it is 0, sending the rest again causes no duplicate. */
    public int uncertain() {
        return uncertain;
    }
}

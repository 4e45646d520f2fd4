package io.quorumlog.jobs.internal.values;

import java.util.ArrayList;
import java.util.List;

/** The follow-up jobs of one run, within the limits of the largest transaction that a node accepts. Thread-safe. */
public final class FollowUps {
    /** The acknowledgment is the transaction's 20,000th command. */
    private static final int MAX_JOBS = 19_999;

    private static final long MAX_BYTES = 10 << 20;

    private final List<NewJob> jobs = new ArrayList<>();
    private long bytes;

    public synchronized void add(final NewJob job) {
        final long total = bytes + encodedSize(job.command());
        if (jobs.size() == MAX_JOBS || total > MAX_BYTES) {
            throw Errors.of("a job's follow-ups and its acknowledgment are limited to 20,000 commands and 10 MiB; "
                    + "let a follow-up job add the rest");
        }
        jobs.add(job);
        bytes = total;
    }

    public synchronized List<NewJob> jobs() {
        return List.copyOf(jobs);
    }

    public synchronized boolean isEmpty() {
        return jobs.isEmpty();
    }

    public synchronized long bytes() {
        return bytes;
    }

    public static long encodedSize(final List<Object> command) {
        long size = ("*" + command.size() + "\r\n").length();
        for (final Object word : command) {
            final int length = Fields.bytesOf(word).length;
            size += ("$" + length + "\r\n\r\n").length() + (long) length;
        }
        return size;
    }
}

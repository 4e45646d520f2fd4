package io.quorumlog.bench.jobs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;

/** Makes the jobs of one measurement, and checks that each reaches a worker. Thread-safe. */
final class JobLedger {
    static final int JOB_BYTES = 256;

    private final BitSet received = new BitSet();
    private int created;
    private int deliveries;

    byte[] newJob(final long dueNs) {
        final byte[] job = new byte[JOB_BYTES];
        ThreadLocalRandom.current().nextBytes(job);
        ByteBuffer.wrap(job).putLong(dueNs).putInt(nextNumber());
        return job;
    }

    private synchronized int nextNumber() {
        return created++;
    }

    /** Returns when the job was due. */
    synchronized long onReceived(final byte[] job) {
        final ByteBuffer fields = ByteBuffer.wrap(job);
        final int number = job.length == JOB_BYTES ? fields.getInt(Long.BYTES) : -1;
        if (number < 0 || number >= created) {
            throw new IllegalArgumentException("a worker received a job that no producer has sent");
        }
        received.set(number);
        deliveries++;
        return fields.getLong(0);
    }

    synchronized void check(final boolean allowsDuplicates) throws IOException {
        final int missing = created - received.cardinality();
        if (missing > 0) {
            throw new IOException(missing + " of " + created + " jobs reached no worker");
        }
        if (deliveries > created && !allowsDuplicates) {
            throw new IOException(created + " jobs were delivered " + deliveries + " times");
        }
    }
}

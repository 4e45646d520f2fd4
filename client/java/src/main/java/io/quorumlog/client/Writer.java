package io.quorumlog.client;

import io.quorumlog.client.internal.Requests;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;

/** The client's identity for exactly-once appends, and what it knows of a named writer's numbers. Thread-safe. */
final class Writer {
    /** Beyond this, the highest failed numbers are forgotten. The lower ones still block them. */
    private static final int MOST_FAILED = 65_536;

    private final String name;
    private final byte[] registration;
    private final NavigableSet<Long> failed = new TreeSet<>(); // all above last
    private long last;
    private volatile long id;
    private volatile boolean replaced;

    /** @param name null for an unnamed writer. */
    Writer(String name) {
        this.name = name;
        // The instance makes the request repeatable: a second attempt does not take the name from the first.
        this.registration = name == null
                ? Requests.of("WRITER")
                : Requests.of("WRITER", name, UUID.randomUUID().toString());
    }

    /** Null for an unnamed writer. */
    String name() {
        return name;
    }

    boolean isNamed() {
        return name != null;
    }

    byte[] registration() {
        return registration;
    }

    /** 0 while the writer is not registered. */
    long id() {
        return id;
    }

    void onRegistered(long newId, long lastNumber) {
        onSettled(lastNumber);
        id = newId;
    }

    /** The leader does not know this ID. An unnamed writer registers again, but a named one must not. */
    void onExpired(long expiredId) {
        if (isNamed()) {
            replaced = true;
        } else if (id == expiredId) {
            id = 0;
        }
    }

    boolean isReplaced() {
        return replaced;
    }

    /** The highest number that is known to be stored or given up. */
    synchronized long last() {
        return last;
    }

    /** Every number up to this one is stored or given up. */
    synchronized void onSettled(long number) {
        last = Math.max(last, number);
        while (!failed.isEmpty() && failed.first() <= last) {
            failed.pollFirst();
        }
    }

    synchronized void onFailed(long number) {
        if (number > last && failed.add(number) && failed.size() > MOST_FAILED) {
            failed.pollLast();
        }
    }

    /** These numbers are being sent, so they no longer block higher ones. */
    synchronized void onSending(long number, int count) {
        if (!failed.isEmpty()) {
            failed.subSet(number, true, number + count - 1, true).clear();
        }
    }

    /** The lowest failed number that storing this one would skip; 0 if there is none. */
    synchronized long failedBelow(long number) {
        return failed.isEmpty() || failed.first() >= number ? 0 : failed.first();
    }
}

package io.quorumlog.client.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Points in time as {@link System#nanoTime()} counts. */
public final class Deadlines {
    /** A century, which stands for ever. */
    public static final long NEVER_NS = TimeUnit.DAYS.toNanos(36_500);

    private Deadlines() {}

    /** The moment that is {@code duration} from now; a century stands for ever. */
    public static long after(Duration duration) {
        return System.nanoTime() + ns(duration);
    }

    public static long ns(Duration duration) {
        return duration.compareTo(Duration.ofNanos(NEVER_NS)) > 0 ? NEVER_NS : duration.toNanos();
    }

    /** The earlier of two such times. */
    public static long earlier(long oneNs, long otherNs) {
        return oneNs - otherNs < 0 ? oneNs : otherNs;
    }

    /** The later of two such times. */
    public static long later(long oneNs, long otherNs) {
        return oneNs - otherNs < 0 ? otherNs : oneNs;
    }
}

package io.quorumlog.client.web;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the console takes from a node's METRICS. */
final class Metrics {
    /** Only at the start of a line, because the name of a stream or group can look like a bucket. */
    private static final Pattern BUCKET = Pattern.compile(
            "^quorumlog_([a-z_]+)_duration_seconds_bucket\\{(?:peer=\"([0-9]+)\",)?le=\"([^\"]+)\"} ([0-9]{1,18})",
            Pattern.MULTILINE);

    static final Metrics NONE = new Metrics(""); // below the pattern that it needs

    private final Map<String, Buckets> durations = new HashMap<>(); // by what they are of, or by the peer's id
    private final boolean isBlank;

    Metrics(String text) {
        Map<String, NavigableMap<Double, Long>> counts = new HashMap<>();
        Matcher bucket = BUCKET.matcher(text);
        while (bucket.find()) {
            String name = bucket.group(2) == null ? bucket.group(1) : bucket.group(2);
            String bound = bucket.group(3);
            counts.computeIfAbsent(name, any -> new TreeMap<>())
                    .put(
                            bound.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(bound),
                            Long.parseLong(bucket.group(4)));
        }
        counts.forEach((name, of) -> durations.put(name, new Buckets(of)));
        isBlank = text.contains("\nquorumlog_blank 1");
    }

    /** On a leader: from taking an entry to its commit. */
    Buckets commits() {
        return of("commit");
    }

    Buckets flushes() {
        return of("flush");
    }

    /** On a leader: from taking an entry until that member had it durably. */
    Buckets acknowledgements(int member) {
        return of(Integer.toString(member));
    }

    private Buckets of(String name) {
        return durations.getOrDefault(name, Buckets.NONE);
    }

    /** Whether the member has no data, or lost some, and counts as failed. */
    boolean isBlank() {
        return isBlank;
    }
}

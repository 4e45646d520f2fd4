package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.json.JsonText;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Makes each second's figures from the members' counters, on a thread of its own, and keeps those of the last two
 * minutes: who opens the page after an incident wants to see the incident.
 */
final class Figures implements Runnable {
    static final int SECONDS_KEPT = 120;

    private static final double NS_PER_SECOND = 1e9;
    private static final long MS_PER_SECOND = 1000;
    private static final double HALF = 0.5;
    private static final double NEARLY_ALL = 0.99;

    /** Of what lies further apart, no second's figure can be made. */
    private static final long LONGEST_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * One second of the whole cluster.
     *
     * @param number of the seconds since the console began.
     * @param appends a second; null if no member said.
     * @param commits null if none was measured.
     */
    record Second(long number, long atMs, Long appends, Buckets commits) {}

    /** A member's durations in the last second. */
    private record Durations(Buckets flushes, Buckets acknowledgements) {}

    private final ClusterWatch cluster;
    private final Deque<Second> seconds = new ArrayDeque<>();
    private final Map<Integer, MemberWatch.Sample> before = new HashMap<>();
    private Map<Integer, Durations> members = Map.of();
    private long number; // of the newest second

    Figures(ClusterWatch cluster) {
        this.cluster = cluster;
    }

    @Override
    public void run() {
        try {
            while (cluster.awaitFigures()) {
                add(System.currentTimeMillis(), cluster.rows());
                cluster.addNews();
            }
        } catch (InterruptedException e) {
            // nobody interrupts this thread but to end the program
        }
    }

    /** @param rows the members as they are now. */
    synchronized void add(long atMs, List<ClusterWatch.Row> rows) {
        Double appends = null;
        boolean isFirst = false; // of a member's samples, which says nothing by itself
        Buckets commits = Buckets.NONE;
        Map<Integer, Buckets> flushes = new TreeMap<>();
        Map<Integer, Buckets> acknowledgements = new HashMap<>();
        for (ClusterWatch.Row row : rows) {
            MemberWatch.Sample now = row.answers() ? row.state().sample() : null;
            MemberWatch.Sample earlier = now == null ? null : before.put(row.id(), now);
            isFirst |= now != null && earlier == null;
            if (earlier == null || earlier == now || now.atNs() - earlier.atNs() > LONGEST_NS) {
                continue;
            }
            // A node that was started anew counts from 0.
            long appended = now.appends() - (now.appends() < earlier.appends() ? 0 : earlier.appends());
            double rate = appended * NS_PER_SECOND / (now.atNs() - earlier.atNs());
            appends = appends == null ? rate : appends + rate;
            commits =
                    commits.plus(now.metrics().commits().since(earlier.metrics().commits()));
            flushes.put(
                    row.id(), now.metrics().flushes().since(earlier.metrics().flushes()));
            for (ClusterWatch.Row other : rows) {
                Buckets own = now.metrics()
                        .acknowledgements(other.id())
                        .since(earlier.metrics().acknowledgements(other.id()));
                acknowledgements.merge(other.id(), own, Buckets::plus);
            }
        }
        if (isFirst && appends == null) {
            return;
        }
        Map<Integer, Durations> durations = new TreeMap<>();
        flushes.forEach((id, of) -> durations.put(id, new Durations(of, acknowledgements.get(id))));
        members = durations;
        number++;
        seconds.addLast(new Second(number, atMs, appends == null ? null : Math.round(appends), commits));
        if (seconds.size() > SECONDS_KEPT) {
            seconds.removeFirst();
        }
    }

    /** The event {@code figures}, for one page, of all seconds behind one; null if there is none that is recent. */
    synchronized byte[] event(long behind, long nowMs) {
        List<Second> newer = seconds.stream()
                .filter(second -> second.number() > behind && nowMs - second.atMs() <= SECONDS_KEPT * MS_PER_SECOND)
                .toList();
        return newer.isEmpty()
                ? null
                : JsonText.object(json -> {
                    json.writeArrayFieldStart("seconds");
                    for (Second second : newer) {
                        json.writeStartObject();
                        json.writeNumberField("at", second.atMs());
                        json.writeObjectField("appends", second.appends());
                        json.writeObjectField("p50", second.commits().quantileMs(HALF));
                        json.writeObjectField("p99", second.commits().quantileMs(NEARLY_ALL));
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                    json.writeObjectFieldStart("members");
                    for (Map.Entry<Integer, Durations> member : members.entrySet()) {
                        json.writeObjectFieldStart(member.getKey().toString());
                        pair(json, "flush", member.getValue().flushes());
                        pair(json, "acknowledge", member.getValue().acknowledgements());
                        json.writeEndObject();
                    }
                    json.writeEndObject();
                });
    }

    private static void pair(JsonGenerator json, String name, Buckets buckets) throws IOException {
        json.writeArrayFieldStart(name);
        json.writeObject(buckets.quantileMs(HALF));
        json.writeObject(buckets.quantileMs(NEARLY_ALL));
        json.writeEndArray();
    }

    synchronized long number() {
        return number;
    }

    /** What one page has not seen yet. */
    static final class ForPage {
        private final Figures figures;
        private long seen;
        private byte[] event;

        ForPage(Figures figures) {
            this.figures = figures;
        }

        /** The same array until the next second. */
        byte[] newest() {
            long number = figures.number();
            if (number > seen) {
                byte[] next = figures.event(seen, System.currentTimeMillis());
                event = next == null ? event : next;
                seen = number;
            }
            return event;
        }
    }
}

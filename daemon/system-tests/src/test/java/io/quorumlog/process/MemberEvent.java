package io.quorumlog.process;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What one member says that happened, by EVENTS. */
record MemberEvent(int node, long number, long micros, String text) {
    /** What all members that answer say together, ordered by time. */
    static List<MemberEvent> ofAll(final ProcessCluster cluster) {
        final List<MemberEvent> all = new ArrayList<>();
        for (int id = 1; id <= cluster.size(); id++) {
            all.addAll(of(cluster, id));
        }
        all.sort(Comparator.comparingLong(MemberEvent::micros).thenComparingLong(MemberEvent::number));
        return all;
    }

    /** What a member says; nothing if it does not answer. */
    static List<MemberEvent> of(final ProcessCluster cluster, final int id) {
        final List<MemberEvent> events = new ArrayList<>();
        try (RespClient client = cluster.client(id).timeoutMs(1_000)) {
            for (final Object each : (List<?>) client.call("EVENTS")) {
                final List<?> fields = (List<?>) each;
                events.add(new MemberEvent(id, (Long) fields.get(0), (Long) fields.get(1), (String) fields.get(2)));
            }
            return events;
        } catch (final UncheckedIOException noAnswer) {
            return List.of();
        }
    }

    /** What stands behind {@code key=}, without its quotes; null if the text has no such key. */
    String value(final String key) {
        final Matcher found =
                Pattern.compile("(?<!\\S)" + key + "=(\"([^\"]*)\"|\\S+)").matcher(text);
        return !found.find() ? null : found.group(2) != null ? found.group(2) : found.group(1);
    }

    boolean isOfTerm(final long term) {
        return Long.toString(term).equals(value("term"));
    }
}

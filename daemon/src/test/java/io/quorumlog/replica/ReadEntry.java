package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** An entry in a reply to READ. Its payload must not contain spaces. */
public record ReadEntry(long index, long term, long timestampMs, String payload) {
    private static final Pattern ENTRY = Pattern.compile("\\*4 :(\\d+) :(\\d+) :(\\d+) \\$\\d+ (\\S+)");

    public static List<ReadEntry> readAll(final ReplicaClient client) {
        final List<ReadEntry> entries = new ArrayList<>();
        String reply = client.ask("READ 0 STALE");
        while (!reply.equals("*0")) {
            final List<ReadEntry> page = parse(reply);
            entries.addAll(page);
            reply = client.ask("READ " + (page.get(page.size() - 1).index() + 1) + " STALE");
        }
        return entries;
    }

    public static List<String> payloads(final List<ReadEntry> entries) {
        return entries.stream().map(ReadEntry::payload).toList();
    }

    private static List<ReadEntry> parse(final String reply) {
        final List<ReadEntry> page = ENTRY.matcher(reply)
                .results()
                .map(match -> new ReadEntry(
                        Long.parseLong(match.group(1)),
                        Long.parseLong(match.group(2)),
                        Long.parseLong(match.group(3)),
                        match.group(4)))
                .toList();
        assertTrue(reply.startsWith("*" + page.size() + " "), reply);
        return page;
    }
}

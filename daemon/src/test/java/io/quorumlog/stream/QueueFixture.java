package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** One member with the stream {@code s} and its group {@code g}, whose messages have their key in the field {@code k}. */
abstract class QueueFixture {
    static final String READ = "XREADGROUP GROUP g c STREAMS s >";
    static final String READ_ONE = "XREADGROUP GROUP g c COUNT 1 STREAMS s >";
    static final String ORDERED = "REDELIVER 2500 ORDERBY k";

    private static final int FILE_BYTES = 8 << 20;

    SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withStreams(64 << 20, 4, 4));
    private int lastId;

    /** Adds a message for each letter, which is its key. The IDs count from 1. */
    void add(final String keys) {
        for (int from = 0; from < keys.length(); from += 1000) {
            member.ask(keys.substring(from, Math.min(keys.length(), from + 1000))
                    .chars()
                    .mapToObj(key -> "XADD s " + ++lastId + " f v k " + (char) key)
                    .toArray(String[]::new));
        }
    }

    /** Pipelines a request for each number from 1 on, which replaces each {@code #}. Returns how many got OOM. */
    int askEach(final int count, final String... requests) {
        int refused = 0;
        for (int from = 1; from <= count; from += 100) {
            member.client.send(IntStream.rangeClosed(from, Math.min(count, from + 99))
                    .boxed()
                    .flatMap(i -> Arrays.stream(requests).map(request -> request.replace("#", i.toString())))
                    .toArray(String[]::new));
            member.client.await();
            for (final String line : member.client.replyLines()) {
                if (line.startsWith("-")) {
                    assertTrue(line.startsWith("-OOM"), line);
                    refused++;
                }
            }
        }
        return refused;
    }

    /** Like {@link #start}, with a key for each message. */
    void startDistinct(final int messages, final String policy) {
        start("", policy);
        assertEquals(0, askEach(messages, "XADD s # k #"));
        lastId = messages;
    }

    long pending() {
        return field("XINFO WAITING s g", "pending");
    }

    void start(final String keys, final String policy) {
        member.ask("XGROUP CREATE s g 0 MKSTREAM");
        add(keys);
        assertEquals("+OK", member.ask("XGROUP POLICY s g " + policy));
    }

    void restartWithTable(final long bytes) {
        member.limits = member.limits.withTableBytes(bytes);
        member.restart();
    }

    List<Integer> read() {
        return read(READ);
    }

    List<Integer> read(final String request) {
        final String reply = member.ask(request);
        assertFalse(reply.isEmpty() || reply.startsWith("-"), () -> request + " is answered with '" + reply + "'");
        return ids(reply);
    }

    List<Integer> readAfter(final String request) {
        member.ask(request);
        return read();
    }

    /** Reads and acknowledges one message at a time, until there is none. */
    List<Integer> drain() {
        final List<Integer> all = new ArrayList<>();
        for (List<Integer> next = read(READ_ONE); !next.isEmpty(); next = read(READ_ONE)) {
            all.addAll(next);
            member.ask("XACK s g " + next.get(0));
        }
        return all;
    }

    static List<Integer> range(final int first, final int last) {
        return IntStream.rangeClosed(first, last).boxed().toList();
    }

    /** The first number with this name in a reply. */
    long field(final String request, final String name) {
        final String reply = member.ask(request);
        final Matcher found = Pattern.compile(" " + name + " :(\\d+)").matcher(reply);
        assertTrue(found.find(), reply);
        return Long.parseLong(found.group(1));
    }

    long lag() {
        return field("XINFO GROUPS s", "lag");
    }

    long waiting(final String group) {
        return field("XINFO WAITING s " + group, "waiting");
    }

    @AfterEach
    void rowsAreConsistent() {
        final ReplicatedTable table = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        assertTrue(RowAudit.of(table.rows()).groups() > 0);
    }
}

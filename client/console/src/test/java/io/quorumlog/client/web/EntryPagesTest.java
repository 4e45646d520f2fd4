package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.fake.FakeNode;
import io.quorumlog.seeds.Any;
import io.quorumlog.seeds.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Windows and searches in logs with gaps, with entries of equal times, and in one that nobody could load. */
@Timeout(60)
class EntryPagesTest {
    private static final int SEEDS = 150;
    private static final long HUGE = 100_000_000;

    private final FakeNode node = new FakeNode();
    private final QuorumLogClient client = QuorumLogClient.connect(node.address());
    private final EntryPages pages = new EntryPages(() -> client);
    private final List<Integer> counts = Collections.synchronizedList(new ArrayList<>()); // of the READs

    @AfterEach
    void closeAll() {
        client.close();
        node.close();
    }

    /**
     * The node has this log from now on: times by index. Payloads are the indexes as text.
     *
     * @param begin what lies below it is trimmed.
     */
    private void holds(NavigableMap<Long, Long> log, long begin) {
        node.script((words, session) -> {
            long last = log.isEmpty() ? 0 : log.lastKey();
            switch (words.get(0)) {
                case "LAST" -> session.reply(":" + last + "\r\n");
                case "READ" -> {
                    long from = Long.parseLong(words.get(1));
                    if (from > 0 && from < begin) {
                        session.reply("-TRIMMED " + begin + " they are gone\r\n");
                        return true;
                    }
                    StringBuilder reply = new StringBuilder();
                    int count = Integer.parseInt(words.get(3));
                    counts.add(count);
                    List<Long> found = log.tailMap(Math.max(begin, from), true).keySet().stream()
                            .limit(count)
                            .toList();
                    found.forEach(index -> reply.append(entry(index, log.get(index))));
                    session.reply("*" + found.size() + "\r\n" + reply);
                }
                default -> {
                    return false;
                }
            }
            return true;
        });
    }

    /** The node has a hundred million entries, one a millisecond. */
    private void holdsAHundredMillion() {
        node.script((words, session) -> {
            switch (words.get(0)) {
                case "LAST" -> session.reply(":" + HUGE + "\r\n");
                case "READ" -> {
                    long from = Math.max(1, Long.parseLong(words.get(1)));
                    int count = (int) Math.min(Integer.parseInt(words.get(3)), HUGE + 1 - from);
                    counts.add(count);
                    StringBuilder reply = new StringBuilder("*" + count + "\r\n");
                    for (long index = from; index < from + count; index++) {
                        reply.append(entry(index, index));
                    }
                    session.reply(reply.toString());
                }
                default -> {
                    return false;
                }
            }
            return true;
        });
    }

    @Test
    void lastNodeOfAnOutageDoesNotSayWhereTheLogEnds() {
        node.knowsNoLeader().log().add("x");
        try (QuorumLogClient impatient = QuorumLogClient.builder()
                .servers(node.address())
                .timeout(Duration.ofMillis(300))
                .build()) {
            assertThrows(UnavailableException.class, new EntryPages(() -> impatient)::lastIndex);
        }
    }

    private static String entry(long index, long timestampMs) {
        return "*4\r\n:" + index + "\r\n:1\r\n:" + timestampMs + "\r\n" + FakeNode.bulk(Long.toString(index));
    }

    private static List<Long> indexes(Window window) {
        return window.entries().stream().map(LogEntry::index).toList();
    }

    /** What is trimmed of the indexes in {@code [first, end)}. */
    private static List<Window.Stretch> trimmed(long first, long end, long begin) {
        long last = Math.min(end, begin) - 1;
        return first <= last ? List.of(new Window.Stretch(first, last)) : List.of();
    }

    /** Where a log begins: nothing is trimmed, or something, or all. */
    private static long anyBegin(SplittableRandom random, NavigableMap<Long, Long> log) {
        return log.isEmpty() ? 1 : Any.of(random, 1L, random.nextLong(log.lastKey() + 1) + 1, log.lastKey() + 1);
    }

    private static NavigableMap<Long, Long> anyLog(SplittableRandom random) {
        NavigableMap<Long, Long> log = new TreeMap<>();
        long index = 0;
        long timestampMs = 1000;
        int entries = Any.between(random, 0, 300);
        int longestGap = Any.of(random, 1, 1, 3, 1000, 1_000_000);
        for (int i = 0; i < entries; i++) {
            index += 1 + (random.nextInt(8) == 0 ? random.nextInt(longestGap) : 0);
            timestampMs += random.nextInt(3) == 0 ? random.nextInt(50) : 0;
            log.put(index, timestampMs);
        }
        return log;
    }

    @Test
    void anyJumpInAnyLogFindsWhatItShall() {
        Seeds.run(SEEDS, random -> {
            NavigableMap<Long, Long> log = anyLog(random);
            long begin = anyBegin(random, log);
            holds(log, begin);
            List<Long> all = List.copyOf(log.tailMap(begin, true).keySet());
            long last = log.isEmpty() ? 0 : log.lastKey();
            int count = Any.between(random, 1, EntryPages.MOST);
            long place = random.nextLong(last + 3);
            long timestampMs = 990 + random.nextLong(log.isEmpty() ? 20 : log.get(last) - 980);

            Window from = pages.from(place, count);
            assertEquals(
                    all.stream().filter(index -> index >= place).limit(count).toList(), indexes(from), "from " + place);
            assertEquals(
                    place == 0 ? List.of() : trimmed(place, Long.MAX_VALUE, begin),
                    from.trimmed(),
                    "from " + place + " of " + begin);

            Window before = pages.before(place, count);
            List<Long> older = all.stream().filter(index -> index < place).toList();
            assertEquals(
                    older.subList(Math.max(0, older.size() - count), older.size()), indexes(before), "before " + place);
            assertEquals(
                    older.size() < count ? trimmed(1, place, begin) : List.of(),
                    before.trimmed(),
                    "before " + place + " of " + begin);

            Window at = pages.at(timestampMs, count);
            List<Long> late =
                    all.stream().filter(index -> log.get(index) >= timestampMs).toList();
            assertEquals(late.stream().limit(count).toList(), indexes(at), "at " + timestampMs);
            assertEquals(
                    late.equals(all) ? trimmed(1, Long.MAX_VALUE, begin) : List.of(),
                    at.trimmed(),
                    "at " + timestampMs + " of " + begin + ": what is trimmed may have been late enough");
        });
    }

    @Test
    void ofAHundredMillionEntriesNoMoreIsReadThanAWindow() {
        holdsAHundredMillion();

        assertEquals(HUGE - 49, pages.before(HUGE + 1, 50).entries().get(0).index());
        assertEquals(31_415_926, pages.at(31_415_926, 100).entries().get(0).index());
        assertEquals(5, pages.from(HUGE - 4, 100).entries().size());

        assertTrue(counts.size() <= 35, counts.size() + " READs");
        assertTrue(counts.stream().mapToInt(count -> count).sum() < 300, "read: " + counts);
    }

    // Searches.

    private static final class Findings implements EntrySearch.Listener {
        private final List<Long> hits = new ArrayList<>();
        private final List<Long> reached = new ArrayList<>();
        private EntrySearch.End end;
        private long next;

        @Override
        public void hit(LogEntry entry) {
            hits.add(entry.index());
        }

        @Override
        public void reached(long index) {
            reached.add(index);
        }

        @Override
        public void end(EntrySearch.End why, long below) {
            end = why;
            next = below;
        }
    }

    private Findings search(String text, long longestMs, long before, long after) throws IOException {
        Findings findings = new Findings();
        new EntrySearch(client, text.getBytes(), longestMs, findings).run(before, after);
        return findings;
    }

    @Test
    void searchGoesOnUntilAllIsFound() {
        Seeds.run(SEEDS, random -> {
            NavigableMap<Long, Long> log = anyLog(random);
            long begin = anyBegin(random, log);
            holds(log, begin);
            String text = Integer.toString(random.nextInt(20));
            long before = log.isEmpty() ? 1 : log.lastKey() + 1 - random.nextLong(Math.min(20, log.lastKey()));
            long after = random.nextInt(2) * random.nextLong(before);

            List<Long> found = new ArrayList<>();
            LongUnaryOperator goOn = next -> {
                try {
                    Findings findings = search(text, 10_000, next, after);
                    found.addAll(findings.hits);
                    boolean isTrimmed = findings.end == EntrySearch.End.TRIMMED;
                    assertTrue(!isTrimmed || after + 1 < begin && findings.next <= begin, "trimmed: " + findings.next);
                    assertTrue(
                            isTrimmed || findings.end != EntrySearch.End.ALL || after + 1 >= Math.min(begin, next),
                            "not told that it ends at " + begin);
                    return isTrimmed || findings.end == EntrySearch.End.ALL ? 0 : findings.next;
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            };
            for (long next = before; next > 0; next = goOn.applyAsLong(next)) {}

            List<Long> wanted = new ArrayList<>(log.keySet().stream()
                    .filter(index -> index >= begin
                            && index < before
                            && index > after
                            && index.toString().contains(text))
                    .toList());
            Collections.reverse(wanted);
            assertEquals(wanted, found, text + " below " + before + " and above " + after);
        });
    }

    @Test
    void searchInAHundredMillionEntriesEndsInTimeAndSaysHowFarItIs() throws IOException {
        holdsAHundredMillion();

        long beganNs = System.nanoTime();
        Findings findings = search("nowhere", 1500, HUGE + 1, 0);
        long tookMs = (System.nanoTime() - beganNs) / 1_000_000;

        assertEquals(EntrySearch.End.TIME, findings.end);
        assertTrue(tookMs < 4000, tookMs + " ms");
        assertTrue(findings.next < HUGE - 1000, "reached " + findings.next);
        assertTrue(findings.reached.size() >= 2, "signs: " + findings.reached);
        assertTrue(counts.stream().allMatch(count -> count <= 10_000), "read at once: " + counts);
    }

    @Test
    void searchEndsAfterAHundredHits() throws IOException {
        holdsAHundredMillion();

        Findings findings = search("1", 10_000, HUGE + 1, 0);

        assertEquals(EntrySearch.End.HITS, findings.end);
        assertEquals(100, findings.hits.size());
        assertEquals(findings.hits.get(99), findings.next);
        assertEquals(HUGE, findings.hits.get(0));
    }
}

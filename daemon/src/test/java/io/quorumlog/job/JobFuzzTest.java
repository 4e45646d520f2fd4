package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random requests, some with damaged arguments. Each gets one reply, and lookups, listings and submissions agree. */
class JobFuzzTest extends TrackedQueueFixture {
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final Set<String> UNFINISHED = Set.of("scheduled", "ready", "running", "retrying");
    private static final List<String> ODD_WORDS = List.of(
            "", "0", "-1", "*", "9".repeat(20), "x".repeat(1100), "FIELDS", "FULL", "unknown", "q:out", "queue:0-0");

    /** {@code @} is a key, and {@code #} the ID of its job's message. */
    private static final List<String> REQUESTS = List.of(
            "XJOBADD q @ FIELDS f v",
            "XJOBADD q @ UNTIL STARTED IDMP p # FIELDS",
            "XJOBADD q @ REPLACE FIELDS f w",
            "XJOBADD q @ REPLACE AT +1s FIELDS",
            "XJOBADD q @ REPLACE RETRYING FIELDS",
            READ,
            READ,
            READ,
            "XJOBDONE q g # IFOWNER c RESULT r",
            "XJOBDONE q g # DROPPED 5",
            "XJOBPROGRESS q g c # half",
            "XJOBGET q FULL key:@ queue:#",
            "XJOBLIST q 0 5 REV ready",
            "XJOBCANCEL q key:@",
            "XJOBCANCEL q key:@ EARLIER ready running retrying",
            "XJOBCANCEL q key:@ NOFIELDS running dead done",
            "XJOBRETRY q key:@",
            "XJOBRETRY q dead:# dead",
            "XJOBTRACK q 17:@ queue:# EARLIER",
            "XNACK q g FAIL IDS 1 #",
            "XNACK q g SILENT IDS 1 #",
            "XNACK q g FATAL IDS 1 #",
            "XACK q g #",
            "XDEL q #",
            "XCANCEL q:later @",
            "DEL q:out q:dead",
            setting("q"));

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"", " ORDERBY f", " MAXPENDING 1"})
    void commandsStayConsistent(final String option) {
        Seeds.run(3, random -> {
            run("FLUSHALL");
            declare("q");
            policy("REDELIVER 3000" + option);
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(20)) {
                    case 0 -> member.idle(1);
                    case 1, 2, 3 -> exec(each(4, i -> request(random)));
                    default -> reply(request(random));
                }
                assertConsistent(pick(random, KEYS), random.nextInt(5) == 0);
            }
        });
    }

    private String request(final RandomGenerator random) {
        final String key = pick(random, KEYS);
        final ParsedReply record = full("key:" + key);
        final String id = record.has("message") ? record.get("message").at(0).text() : "1-0";
        final String request = pick(random, REQUESTS).replace("@", key).replace("#", id);
        final List<String> words = new ArrayList<>(List.of(request.split(" ", -1)));
        final int at = random.nextInt(1, words.size());
        switch (random.nextInt(12)) {
            case 0 -> words.remove(at);
            case 1 -> words.subList(at, words.size()).clear();
            case 2, 3 -> words.set(at, pick(random, ODD_WORDS));
            default -> {}
        }
        return String.join(" ", words);
    }

    private void assertConsistent(final String key, final boolean submits) {
        final ParsedReply replies = exec(
                "XJOBGET q FULL key:" + key, "XJOBLIST q 0 100", submits ? "XJOBADD q " + key + " FIELDS" : "PING");
        final ParsedReply record = replies.at(0).at(0);
        final String state = record.text("state");
        assertEquals(
                UNFINISHED.contains(state) || state.equals("dead"),
                replies.at(1).at(1).elements().contains(record),
                state);
        if (submits) {
            assertEquals(
                    UNFINISHED.contains(state) ? "0" : "1", replies.at(2).at(0).text(), state);
        }
    }

    private static String pick(final RandomGenerator random, final List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBLIST}. */
class JobListingTest extends TrackedQueueFixture {
    private static List<String> keys(final List<ParsedReply> records) {
        return records.stream()
                .map(record -> record.get("message").at(1).text("job-key"))
                .toList();
    }

    @Test
    void listingHasTheFullRecordsOfTheRequestedStates() {
        jobIn("unknown", "unknown");
        jobInEachState();
        for (final String state : STATES) {
            assertEquals(List.of(full("key:" + state)), list("9 " + state));
            assertEquals(List.of(full("key:" + state)), list("9 REV " + state));
        }
        assertEquals(
                List.of("dead", "ready", "retrying", "running", "scheduled"),
                keys(list("1")).stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduled", "ready", "running", "retrying", "dead", "done", "canceled"})
    void pagesContinueInBothDirections(final String state) {
        List.of("a", "b", "c").forEach(key -> jobIn(state, key));
        assertEquals(
                List.of("a", "b"), keys(reply("XJOBLIST q 0 2 " + state).at(1).elements()));
        assertEquals(List.of("a", "b", "c"), keys(list("2 " + state)));
        assertEquals(List.of("c", "b", "a"), keys(list("2 REV " + state)));
    }

    @Test
    void plainJobsAreListedWhateverTheirIds() {
        final List<String> ids = List.of("0-1", "9223372036854775808-0", "18446744073709551615-18446744073709551615");
        ids.forEach(id -> run("XADD q " + id + " f v"));
        assertEquals(ids.stream().map(id -> full("queue:" + id)).toList(), list("1"));
        assertEquals(3, list("1 REV ready").size());
    }

    @Test
    void pageEndsAfter200CandidatesEvenIfItIsEmpty() {
        run(each(250, i -> "XJOBADD q k" + i + " FIELDS"));
        run(each(250, i -> "XJOBCANCEL q key:k" + i));
        jobIn("done", "last");
        assertEquals(List.of(), reply("XJOBLIST q 0 100 done").at(1).elements());
        assertEquals(List.of("last"), keys(list("100 done")));
    }

    @Test
    void pageEndsAfterOneMebibyte() {
        run(each(6, i -> "XJOBADD q k" + i + " FIELDS f " + "v".repeat(300_000)));
        assertTrue(reply("XJOBLIST q 0 100").at(1).elements().size() <= 4);
        assertEquals(6, list("100").size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"x 9", "1-0 9", "0 0", "0 101", "0 9 finished", "0 9 REV", "0 9 REV ready dead"})
    void invalidListingIsRefused(final String arguments) {
        member.assertError("ERR", "XJOBLIST q " + arguments);
    }

    @Test
    void jobThatMovesToAStreamThatWasListedAlreadyIsNotMissed() {
        List.of("a", "b", "c", "d").forEach(key -> jobIn("dead", key));
        ParsedReply page = reply("XJOBLIST q 0 1");
        run("XJOBRETRY q key:b", "XJOBRETRY q key:c", "XJOBADD q c REPLACE AT +1h FIELDS");

        final Set<String> listed = new HashSet<>(keys(page.at(1).elements()));
        for (int pages = 1; !page.at(0).text().equals("0"); pages++) {
            assertTrue(pages < 10, "the listing does not end");
            page = reply("XJOBLIST q " + page.at(0).text() + " 1");
            listed.addAll(keys(page.at(1).elements()));
        }
        assertEquals(Set.of("a", "b", "c", "d"), listed);
    }
}

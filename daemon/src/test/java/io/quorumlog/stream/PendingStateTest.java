package io.quorumlog.stream;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.status.GroupLags;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** XINFO PENDING, and the metrics that must agree with it. */
class PendingStateTest extends QueueFixture {
    private static final String LIST = "XINFO PENDING s g - 99";
    private static final Pattern STATE = Pattern.compile("\\$\\d+ ([a-z-]{5,}) (\\S+)");

    private static List<String> states(final String reply) {
        return STATE.matcher(reply).results().map(found -> found.group(1)).toList();
    }

    private static List<String> nextAttempts(final String reply) {
        return STATE.matcher(reply).results().map(found -> found.group(2)).toList();
    }

    private GroupLags.Group measured() {
        member.idle(3);
        return requireNonNull(member.replica.figures().groups()).largest().get(0);
    }

    @Test
    void listsAndFiltersEveryState() {
        start("aabbcde", ORDERED);
        member.ask(
                READ,
                "XACK s g 3",
                "XNACK s g FAIL IDS 1 5 DELAY 9000",
                "XNACK s g FAIL IDS 1 6",
                "XNACK s g FAIL IDS 1 7 RETRYCOUNT " + Long.MAX_VALUE);
        assertEquals(
                List.of("in-flight", "waiting-for-key", "ready", "delayed", "retrying", "exhausted"),
                states(member.ask(LIST)));
        assertEquals(
                List.of(false, true, false, false, false, true),
                nextAttempts(member.ask(LIST)).stream().map("$-1"::equals).toList());
        assertEquals(List.of(1, 5), read(LIST + " DELAYED in-flight"));
        assertEquals(List.of(4, 5), read("XINFO PENDING s g (2-0 2"));
        member.assertError("ERR a state must be", LIST + " late");
        member.assertError("ERR", "XINFO PENDING s g - 0");
        member.assertError("NOGROUP", "XINFO PENDING s h - 1");
    }

    @ParameterizedTest
    @CsvSource({
        "'', PING, in-flight",
        "' MAXPENDING 1', PING, in-flight",
        "' ORDERBY k', PING, in-flight",
        "' BACKOFF 9000', XNACK s g FAIL IDS 1 1, retrying",
        "'', XNACK s g FAIL IDS 1 1 DELAY 12000, delayed"
    })
    void nextAttemptComesAtTheReportedTimeAfterDowntime(final String options, final String answer, final String state) {
        start("a", "REDELIVER 5000" + options);
        member.ask(READ, answer);
        member.stall(8000);
        member.restart();
        final String reply = member.ask(LIST);
        assertEquals(List.of(state), states(reply));
        assertEquals(List.of(1), read("XREADGROUP GROUP g d BLOCK 0 STREAMS s >"));
        assertEquals(Double.parseDouble(nextAttempts(reply).get(0).substring(1)), (double) member.wallMs(), 5);
    }

    @Test
    void followersAgreeWithTheLeaderAfterAnOutage() {
        start("", ORDERED);
        final ScriptedCluster cluster = new ScriptedCluster(3);
        cluster.awaitAllFollow().ask("XADD s 1 k a", "XGROUP CREATE s g 0", "XGROUP POLICY s g " + ORDERED, READ);
        cluster.members.forEach(cluster::cutOff);
        cluster.run(4000);
        cluster.heal();
        final List<String> expected = nextAttempts(cluster.awaitAllFollow().ask(LIST));
        for (final Member each : cluster.members) {
            assertEquals(List.of("in-flight"), states(each.ask(LIST)));
            assertEquals(expected, nextAttempts(each.ask(LIST)));
        }
        cluster.run(2500);
        cluster.members.forEach(each -> assertEquals(List.of("retrying"), states(each.ask(LIST))));
    }

    @ParameterizedTest
    @CsvSource({
        "a, '', true",
        "ab, '', false",
        "ab, ' MAXPENDING 1', true",
        "ab, ' MAXPENDING 2', false",
        "aa, ' ORDERBY k', true",
        "ab, ' ORDERBY k', false"
    })
    void delayDefersAGroupThatHasNothingElseToDeliver(
            final String keys, final String options, final boolean isDeferred) {
        start(keys, "REDELIVER 60000" + options);
        read(isDeferred ? READ : READ_ONE);
        assertFalse(measured().isDeferred());
        member.ask("XNACK s g SILENT IDS 1 1 DELAY 4000");
        assertEquals(isDeferred, measured().isDeferred());
        assertFalse(measured().isDeferred());
    }

    @Test
    void pauseDefersAGroup() {
        start("a", "OFF");
        member.ask("XGROUP PAUSE s g");
        assertTrue(measured().isDeferred());
        member.ask("XGROUP RESUME s g");
        assertFalse(measured().isDeferred());
    }

    /** The larger number takes more than one slice of the survey. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 8300})
    void delayedMessagesAreNotOldAndHideNoOldOne(final int delayed) {
        start("", "REDELIVER 60000");
        final String id = member.wallMs() - 3_600_000 + "-#";
        askEach(delayed, "XADD s " + id + " f v", READ, "XNACK s g FAIL IDS 1 " + id + " DELAY 60000 RETRYCOUNT #");
        assertEquals(0, measured().oldestPendingMs());
        member.ask("XADD s * f v", READ);
        assertEquals(2000, (double) measured().oldestPendingMs(), 1100);
    }
}

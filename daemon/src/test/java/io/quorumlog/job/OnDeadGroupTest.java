package io.quorumlog.job;

import static io.quorumlog.replica.GroupReplies.adds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The group in which handlers of dead jobs read. Its metrics show unhandled letters, but not deleted ones. */
class OnDeadGroupTest extends TrackedQueueFixture {
    private static final String GROUP = "on-dead:g";
    private static final List<String> KEYS = List.of("skipped", "handled", "running", "failed", "unread");
    private static final List<String> ALERTING = List.of(
            "lag_messages",
            "pending_messages",
            "oldest_pending_age_seconds",
            "trimmed_unread",
            "trimmed_pending",
            "held_up",
            "paused");

    private void createGroup() {
        run("XGROUP CREATE q:dead on-dead:g $ MKSTREAM");
        run("XGROUP POLICY q:dead on-dead:g REDELIVER 30000 BACKOFF 600000");
    }

    private void read(final String group, final int count) {
        run("XREADGROUP GROUP " + group + " c COUNT " + count + " STREAMS q:dead >");
    }

    /** The key of each job says what has become of its letter. */
    private void addLetters() {
        jobIn("dead", "skipped");
        createGroup();
        KEYS.stream().skip(1).forEach(key -> jobIn("dead", key));
        read(GROUP, 3);
        run("XACK q:dead on-dead:g " + messageId("key:handled"));
        run("XNACK q:dead on-dead:g FAIL IDS 1 " + messageId("key:failed"));
    }

    private long metricOf(final String group, final String name) {
        return metric("group_" + name + "{group=\"" + group + "\",stream=\"q:dead\"}");
    }

    private void assertNothingAlerts() {
        member.idle(5);
        ALERTING.forEach(name -> assertEquals(0, metric("groups_" + name), name));
        assertEquals(0, metricOf(GROUP, "trimmed_unread_total"));
        assertEquals(0, metricOf(GROUP, "trimmed_pending_total"));
        assertEquals(0, metricOf(GROUP, "dead_letters_total"));
        assertFalse(member.notices.toString().contains("lost"), member.notices::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XDEL q:dead ID",
                "XDELEX q:dead DELREF IDS 1 ID",
                "XJOBCANCEL q dead:ID dead",
                "XTRIM q:dead MAXLEN 0",
                "XCFGSET q:dead MAXAGE 1000"
            })
    void deletedLettersLeaveNoTraceEvenWithoutAWorker(final String deletion) {
        addLetters();
        final List<String> ids =
                KEYS.stream().map(key -> messageId("key:" + key)).toList();
        ids.forEach(id -> run(deletion.replaceAll("\\bID\\b", id)));

        assertNothingAlerts();
        assertEquals(":0 *0", member.ask("XLEN q:dead", "XPENDING q:dead on-dead:g - + 9"));
        assertEquals(KEYS.size(), metric("groups_dead_letters"));
        member.restart();
        assertNothingAlerts();
    }

    @Test
    void retriedJobsRunAndAnotherDeathIsDelivered() {
        addLetters();
        for (final String key : KEYS) {
            assertEquals("1 dead", ask("XJOBRETRY q key:" + key));
            failFinally(take());
        }
        read(GROUP, KEYS.size());
        KEYS.forEach(key -> assertEquals("1", ask("XACK q:dead on-dead:g " + messageId("key:" + key))));

        assertNothingAlerts();
        assertEquals(KEYS.size(), member.number("XLEN q:dead"));
    }

    @Test
    void unhandledLettersStayVisibleUntilTheyAreDeleted() {
        addLetters();
        run("XJOBCANCEL q key:running dead");
        member.idle(10);
        assertEquals(1, metricOf(GROUP, "lag_messages"));
        assertEquals(1, metricOf(GROUP, "pending_messages"));
        assertTrue(metricOf(GROUP, "oldest_pending_age_seconds") > 5);

        run("XJOBCANCEL q key:failed dead", "XJOBCANCEL q key:unread dead");
        assertNothingAlerts();
        assertEquals(List.of("dead", "dead"), List.of(state("key:skipped"), state("key:handled")));
    }

    @Test
    void workerGetsNoDeletedLetterAfterAnUnhandledOne() {
        addLetters();
        run("XJOBCANCEL q key:failed dead", "XJOBCANCEL q key:unread dead");
        member.idle(31);
        final ParsedReply delivery = reply("XREADGROUP GROUP on-dead:g c STREAMS q:dead >");
        assertEquals(1, delivery.at(0).at(1).elements().size());

        run("XACK q:dead on-dead:g " + messageId("key:running"));
        assertNothingAlerts();
    }

    @Test
    void manyDeletedLettersAreDroppedInSteps() {
        createGroup();
        member.ask(adds("q:dead", 1, 1000));
        read(GROUP, 1000);
        run("XTRIM q:dead MAXLEN 0");
        assertNothingAlerts();
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "on-dead", "on-deadline", "x:on-dead:g"})
    void otherGroupOfTheStreamStillCountsItsLosses(final String other) {
        addLetters();
        run("XGROUP CREATE q:dead " + other + " 0");
        read(other, 2);
        run("XTRIM q:dead MAXLEN 0");
        member.idle(5);

        assertEquals(3, metric("groups_trimmed_unread"));
        assertEquals(2, metric("groups_trimmed_pending"));
        assertEquals(2, metricOf(other, "pending_messages"));
        assertTrue(member.notices.toString().contains("group '" + other + "' of stream 'q:dead' has so far lost 2"));
    }
}

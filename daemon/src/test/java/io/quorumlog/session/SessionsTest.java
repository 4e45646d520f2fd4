package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final FakeLog log = new FakeLog();
    private final Sessions sessions = FakeClient.sessions(log);

    @Test
    void sessionsAreCountedAndWhatTheyDid() {
        final FakeClient one = new FakeClient(sessions);
        final FakeClient two = new FakeClient(sessions);
        one.line("APPEND a", "LAST");
        two.line("APPEND b", "READ 1", "TAIL 1");
        FakeLogs.commitAll(log, one);
        two.session.close();
        two.session.close();

        assertEquals(1, sessions.openCount());
        assertEquals(2, sessions.appendsTotal());
        assertEquals(3, sessions.readsTotal());
    }

    @Test
    void manyWaitingSessionsAreAllAnsweredAndSomeCloseMeanwhile() {
        final List<FakeClient> clients = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            clients.add(new FakeClient(sessions).line("READ 1 BLOCK 0", "READ " + (1 + i % 2) + " BLOCK 0"));
        }
        // The first to be visited is the last one: the others wait in the sweep when they are closed.
        clients.get(99).output.whenReady = () -> {
            clients.get(50).session.close();
            clients.get(10).session.close();
            clients.get(99).session.close();
        };
        log.entry(1, "a").commit(1);
        turnsUntilNothingIsDue();
        log.entry(1, "b").commit(2);
        turnsUntilNothingIsDue();

        assertEquals(97, sessions.openCount());
        for (int i = 0; i < 100; i++) {
            if (i != 50 && i != 10 && i != 99) {
                final String first = "*1\r\n" + FakeClient.entry(1, 1, "a");
                final String second = i % 2 == 0 ? first : "*1\r\n" + FakeClient.entry(2, 1, "b");
                assertEquals(first + second, clients.get(i).replies(), "client " + i);
            }
        }
    }

    @Test
    void sessionsWhoseTimeIsUpAreAllAnsweredAndSomeCloseMeanwhile() {
        final List<FakeClient> clients = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            clients.add(new FakeClient(sessions).line("READ 1 BLOCK 5", "READ 1 BLOCK 0"));
        }
        // The first to be visited is the last one: then fewer are left than had been counted.
        clients.get(9).output.whenReady = () -> clients.subList(7, 10).forEach(client -> client.session.close());

        log.afterMs(5);
        sessions.onProgress();

        assertEquals(7, sessions.openCount());
        clients.subList(0, 7).forEach(client -> assertEquals("*0\r\n", client.replies()));
    }

    private void turnsUntilNothingIsDue() {
        sessions.onProgress();
        for (int turn = 0; turn < 100 && sessions.deadlineNs() != Long.MAX_VALUE; turn++) {
            log.nowNs = sessions.deadlineNs();
            sessions.onProgress();
        }
        assertEquals(Long.MAX_VALUE, sessions.deadlineNs());
    }

    private List<FakeClient> tails(final int count) {
        final List<FakeClient> tails = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            tails.add(new FakeClient(sessions).line("TAIL 1"));
            assertEquals("+OK\r\n", tails.get(i).replies());
        }
        return tails;
    }

    private long servedInATurn(final List<FakeClient> tails) {
        sessions.onProgress();
        return tails.stream().filter(tail -> !tail.output.drain().isEmpty()).count();
    }

    @Test
    void fewTailsGetEachEntryInTheTurnOfItsCommit() {
        final List<FakeClient> tails = tails(TailSweep.FEW);
        for (int index = 1; index <= 3; index++) {
            log.entry(1, "a").commit(index);
            assertEquals(tails.size(), servedInATurn(tails));
        }
    }

    @Test
    void manyTailsShareTheTurnsAndGetBundlesAfterAPause() {
        final List<FakeClient> tails = tails(50);
        log.entry(1, "a").commit(1);
        assertEquals(TailSweep.FEW, servedInATurn(tails));
        assertEquals(log.nowNs, sessions.deadlineNs());
        assertEquals(TailSweep.FEW, servedInATurn(tails));
        log.nowNs += 50 * TailSweep.READER_NS;
        assertEquals(50 - 2 * TailSweep.FEW, servedInATurn(tails), "after a long turn");

        log.entry(1, "b").commit(2);
        assertEquals(0, servedInATurn(tails));
        assertEquals(log.nowNs + TailSweep.PAUSE_NS, sessions.deadlineNs());
        log.entry(1, "c").commit(3);
        turnsUntilNothingIsDue();

        for (final FakeClient tail : tails) {
            assertEquals(FakeClient.entry(2, 1, "b") + FakeClient.entry(3, 1, "c"), tail.replies());
        }
    }

    @Test
    void deadlineIsTheEarliestOfAll() {
        new FakeClient(sessions).line("READ 1 BLOCK 300");
        final FakeClient first = new FakeClient(sessions).line("READ 1 BLOCK 100");
        new FakeClient(sessions).line("READ 1 BLOCK 200");
        assertEquals(log.nowNs + 100 * FakeLog.MS, sessions.deadlineNs());

        log.afterMs(100);

        assertEquals("*0\r\n", first.turn().replies());
        assertEquals(log.nowNs + 100 * FakeLog.MS, sessions.deadlineNs());
    }

    @Test
    void onlyClientsThatKeepTrimmedEntriesAreCutOffIfTheyTakeNothing() {
        final String large = "x".repeat(300_000);
        log.entry(1, large).entry(1, large).entry(1, large).commit(3);
        final List<String> asked = new ArrayList<>();
        for (final String line : List.of("READ 1", "READ 3", "TAIL 1", "READ 9 BLOCK 0", "TAIL 9", "READ 2")) {
            final FakeClient client = new FakeClient(sessions).line(line);
            client.output.whenStalled = () -> {
                asked.add(line);
                client.session.close();
            };
        }

        sessions.cutOffReaders(3, false);

        assertEquals(List.of("READ 2", "TAIL 1", "READ 1"), asked);
        assertEquals(3, sessions.openCount());
        assertEquals(3, sessions.lowestIndexBeingWritten());
    }

    /** The time runs from the loss of that term, not from when the entry comes to be the next to be answered. */
    @Test
    void uncertainTimesOfSeveralTermsRunSideBySide() {
        final FakeClient client = new FakeClient(sessions).line("APPEND a").turn();
        log.follows(2, 0);
        sessions.onProgress();
        log.afterMs(100).leads(3);
        sessions.onProgress();
        client.line("APPEND b");
        log.afterMs(100).follows(4, 0);
        sessions.onProgress();

        log.afterMs(700);
        assertEquals(1, client.turn().replies().split("-UNCERTAIN", -1).length - 1);
        log.afterMs(200);

        assertEquals(1, client.turn().replies().split("-UNCERTAIN", -1).length - 1);
    }
}

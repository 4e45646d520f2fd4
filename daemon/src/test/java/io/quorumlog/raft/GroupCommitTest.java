package io.quorumlog.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader holds entries back, and when it lets them go. */
class GroupCommitTest {
    private final CoreFixture fixture = CoreFixture.cluster(3);

    /** Leaves a batch of many entries uncommitted, and one entry held behind it. */
    @BeforeEach
    void gather() {
        fixture.elect(1);
        proposeMany();
        assertSent();
        fixture.deliverAll(1, 3);
        fixture.propose(1, "held");
        fixture.fire(1);
        assertHeld();
    }

    private void proposeMany() {
        for (int i = 1; i < RaftLimits.GATHER_FROM_ENTRIES; i++) {
            fixture.proposeInTurn(1, "one of many");
        }
        fixture.propose(1, "one of many");
    }

    private void assertHeld() {
        assertTrue(fixture.core(1).isBatching());
        assertTrue(fixture.isSilent(1));
    }

    private void assertSent() {
        assertFalse(fixture.core(1).isBatching());
        fixture.deliverAll(1, 2);
        assertEquals(fixture.log(1).lastIndex(), fixture.log(2).lastIndex());
    }

    private void commitTheBatch() {
        fixture.flush(1);
        fixture.flush(2);
        fixture.deliverAll(2, 1);
        assertHeld();
    }

    @Test
    void entriesLeaveInTheFirstTurnAfterTheCommitThatBringsNone() {
        commitTheBatch();
        fixture.propose(1, "of a client that was answered");
        assertHeld();
        assertEquals(fixture.core(1).nowNs(), fixture.core(1).deadlineNs());

        fixture.fire(1);

        assertEquals(1, fixture.sent(1, 2).size());
        assertSent();
    }

    @Test
    void entriesLeaveWhenAllClientsAreBack() {
        commitTheBatch();

        proposeMany();

        assertSent();
    }

    @Test
    void entryWaitsForAMillisecondAtMost() {
        fixture.advance(1);
        fixture.fire(1);

        assertSent();
    }

    @Test
    void largeBatchDoesNotWait() {
        fixture.propose(1, "x".repeat(RaftLimits.GATHER_BYTES));

        assertSent();
    }

    @Test
    void transferDoesNotWait() {
        fixture.transfer(1, 2);

        assertSent();
    }

    @Test
    void readDoesNotWaitAndNeitherDoFewEntries() {
        fixture.read(1);
        assertSent();

        fixture.propose(1, "one of few");
        assertSent();
    }
}

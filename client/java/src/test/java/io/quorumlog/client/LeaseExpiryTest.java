package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.ElectionStreams.Candidate;
import io.quorumlog.client.ElectionStreams.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
final class LeaseExpiryTest {
    private static final Candidate SELF = new Candidate("a", "mine", 2000);
    private static final Candidate NAMESAKE = new Candidate("a", "other", 9000);
    private static final Status MISSING = new Status(StreamId.NONE, null, 0);

    private final LeaseExpiry expiry = new LeaseExpiry(SELF);

    private static Status renewal(final long number, final @Nullable Candidate holder) {
        return new Status(new StreamId(7, number), holder, 0);
    }

    private long remainingAt(final long ms, final Status status) {
        return expiry.remainingMs(status, TimeUnit.MILLISECONDS.toNanos(ms));
    }

    @Test
    void waitHasTheHoldersDurationAndStartsAgainWithEachRenewal() {
        assertEquals(9000, remainingAt(100, renewal(0, NAMESAKE)));
        assertEquals(1, remainingAt(9099, renewal(0, NAMESAKE)));
        assertEquals(9000, remainingAt(9100, renewal(1, NAMESAKE)));
        assertEquals(0, remainingAt(18_100, renewal(1, NAMESAKE)));
    }

    @Test
    void newElectionAReleaseAndItsOwnGrantNeedNoWait() {
        assertEquals(0, remainingAt(0, MISSING));
        assertEquals(0, remainingAt(0, renewal(0, SELF)));
        assertEquals(0, remainingAt(0, renewal(1, new Candidate("", "other", 0))));
    }

    @Test
    void deletedStreamNeedsAWholeLeaseOfItsLastHolder() {
        remainingAt(0, renewal(0, NAMESAKE));

        assertEquals(9000, remainingAt(8000, MISSING));
    }

    @Test
    void streamWithoutAHolderNeedsTheCandidatesOwnLease() {
        assertEquals(2000, remainingAt(0, renewal(3, null)));
    }
}

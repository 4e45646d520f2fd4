package io.quorumlog.client;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster knows of an election. Its times come from the cluster's wall clock, so they inform people, and decide nothing.
 *
 * @param holder the candidate that has taken the lease and not released it, or null
 * @param token the latest lease's token
 * @param lease the holder's lease, which is zero without a holder
 * @param sinceRenewal how long ago the holder has last renewed its lease; null unless the state is {@code RENEWING} or {@code SILENT}
 * @param isProtected whether the cluster refuses other clients' writes to the election's streams
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public record ElectionInfo(
        String name,
        State state,
        @Nullable String holder,
        long token,
        Duration lease,
        @Nullable Duration sinceRenewal,
        boolean isProtected) {

    /** Whether an election has a holder, and whether that holder still renews its lease. */
    public enum State {
        /** The last holder has released the lease. */
        FREE,
        /** The holder renews its lease. */
        RENEWING,
        /** The holder has missed three renewals, so it is dead, paused or cut off. */
        SILENT,
        /** The holder was evicted, and has not confirmed that its work has ended. */
        EVICTED,
        /** The lease does not record when it was renewed, or has a newer format. */
        UNKNOWN
    }
}

package io.quorumlog.client.internal;

/** Compares cluster IDs. {@code --survivor} replaces the upper half of an ID, and keeps the lower half. */
public final class ClusterIds {
    private static final int DIGITS = 32;
    private static final int HALF = DIGITS / 2;

    private ClusterIds() {}

    /** Whether the clusters differ, and one was re-created from a survivor of the other. Accepts null. */
    public static boolean areRelated(String one, String other) {
        return one != null
                && other != null
                && one.length() == DIGITS
                && other.length() == DIGITS
                && !one.equals(other)
                && one.regionMatches(HALF, other, HALF, HALF);
    }
}

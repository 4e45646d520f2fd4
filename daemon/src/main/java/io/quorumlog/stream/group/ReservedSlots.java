package io.quorumlog.stream.group;

import org.agrona.collections.Long2LongHashMap;

/**
 * The groups in which an ISOLATED read has recently found a message, but no room under the rate limit or MAXPENDING. SKIPISOLATED
 * reads leave one slot there, because they block and would always be first. It is a leader's cache, and can be dropped at any time.
 */
public final class ReservedSlots {
    /** Workers ask once per second. If none does, the slot must not stay empty. */
    private static final long KEEP_MS = 5000;

    private static final int MAX_GROUPS = 4096;
    private static final long NONE = -1;

    private final Long2LongHashMap askedMsByGroup = new Long2LongHashMap(NONE);

    public void keep(final GroupRow group, final long nowMs) {
        if (askedMsByGroup.size() >= MAX_GROUPS) {
            askedMsByGroup.clear();
        }
        askedMsByGroup.put(group.number, nowMs);
    }

    public void release(final GroupRow group) {
        askedMsByGroup.remove(group.number);
    }

    public boolean isKept(final GroupRow group, final long nowMs) {
        final long askedMs = askedMsByGroup.get(group.number);
        return askedMs != NONE && askedMs <= nowMs && nowMs - askedMs < KEEP_MS;
    }
}

package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import java.util.Arrays;

/**
 * The selected group's XGROUP RATE. Deliveries are counted in slots of a twentieth of the span, and 21 slots cover any span. A token
 * bucket would allow twice the limit. Does not allocate.
 *
 * <p>The row's value is {@code newest slot (8) | 21 counts, newest first (8 each) | limit (8) | span (8)}.
 */
public final class RateLimit {
    private static final int SLOTS_PER_SPAN = 20;
    private static final int SLOTS = SLOTS_PER_SPAN + 1;
    private static final int LIMIT_FIELD = 1 + SLOTS;
    private static final int SPAN_FIELD = LIMIT_FIELD + 1;
    private static final int VALUE_LENGTH = (SPAN_FIELD + 1) * Long.BYTES;

    public static final int EFFECT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_KIND + VALUE_LENGTH;

    private final Groups groups;
    private final Proposer proposer;
    private final GroupKey key;
    private final long[] counts = new long[SLOTS];
    private long newestSlot;
    private long used;
    private long limit;
    private long spanMs;

    RateLimit(final Groups groups, final RowMap rows, final Proposer proposer) {
        this.groups = groups;
        this.proposer = proposer;
        key = new GroupKey(rows);
    }

    /** Reads the row, and moves its slots to the present. */
    RateLimit load() {
        used = 0;
        limit = 0;
        spanMs = 0;
        key.begin(groups.row(), GroupKey.RATE);
        if (!groups.row().hasRate) {
            return this;
        }
        Invariant.check(key.find(), "a group lacks the row of its rate limit");
        limit = key.field(LIMIT_FIELD);
        spanMs = key.field(SPAN_FIELD);
        final long storedSlot = key.field(0);
        // The counts of a clock that was far ahead would stall the group.
        final boolean isValid = !groups.isInFuture(storedSlot * slotMs());
        newestSlot = Math.max(groups.nowMs() / slotMs(), isValid ? storedSlot : 0);
        final long passed = isValid ? newestSlot - storedSlot : SLOTS;
        for (int age = 0; age < SLOTS; age++) {
            counts[age] = age < passed ? 0 : key.field(1 + age - (int) passed);
            used += counts[age];
        }
        return this;
    }

    private long slotMs() {
        return (spanMs + SLOTS_PER_SPAN - 1) / SLOTS_PER_SPAN;
    }

    /** 0 if the group has none. */
    public long limit() {
        return limit;
    }

    public long spanMs() {
        return spanMs;
    }

    /** How many messages the group may deliver now. */
    public long room() {
        return limit == 0 ? Long.MAX_VALUE : Math.max(0, limit - used);
    }

    /** When it has room again; 0 if it has some now. */
    public long limitedUntilMs() {
        long sum = 0;
        for (int age = 0; limit > 0 && age < SLOTS; age++) {
            sum += counts[age];
            if (sum >= limit) {
                return (newestSlot - age + SLOTS) * slotMs();
            }
        }
        return 0;
    }

    // Changes. The caller has reserved EFFECT_BYTES.

    public void count(final int deliveries) {
        if (limit > 0 && deliveries > 0) {
            counts[0] += deliveries;
            store();
        }
    }

    /** Keeps what has been used. A limit of 0 removes the row. {@link GroupWriter#store} must follow. */
    public void set(final long newLimit, final long newSpanMs) {
        limit = newLimit;
        groups.row().hasRate = limit > 0;
        if (limit == 0) {
            proposer.delete(key.buffer, key.length);
            return;
        }
        if (spanMs != newSpanMs) {
            spanMs = newSpanMs;
            newestSlot = groups.nowMs() / slotMs();
            Arrays.fill(counts, 0);
            counts[0] = used;
        }
        store();
    }

    private void store() {
        key.setField(0, newestSlot);
        for (int age = 0; age < SLOTS; age++) {
            key.setField(1 + age, counts[age]);
        }
        key.setField(LIMIT_FIELD, limit);
        key.setField(SPAN_FIELD, spanMs);
        proposer.update(key.buffer, key.length, VALUE_LENGTH);
    }
}

package io.quorumlog.command;

import java.util.Arrays;

/**
 * One connection's requests whose outcome is not known yet, in a ring of slots. Replies leave only from its head, so none
 * overtakes another, whatever leader changes lie between them. The ring grows up to its own bound, or as far as the bound on
 * all connections allows, and then does not allocate. While slots are scarce, an empty ring is released.
 */
public final class PendingReplies {
    private static final int FIRST_CAPACITY = 16;

    /** Slots that every connection may have, whatever the others have. */
    private static final int GUARANTEED_CAPACITY = 64;

    private static final Completion[] NO_COMPLETIONS = {};
    private static final long[] NO_VALUES = {};

    /** What is known about an entry that this node appended as the leader. */
    public enum Fate {
        OPEN,
        COMMITTED,
        /** It is not in the log, and never will be. */
        REPLACED,
        /** The entry committed at its index is trimmed, so its term is unknown. */
        TRIMMED,
        /** Leadership was lost too long ago to keep waiting. */
        UNCERTAIN
    }

    private final int maxCapacity;
    private final ReplySlots slots;
    private Completion[] completions = NO_COMPLETIONS;
    private long[] numbers = NO_VALUES;
    private long[] terms = NO_VALUES;
    private long[] firstDetails = NO_VALUES; // allocated with the first slot that has details
    private long[] secondDetails = NO_VALUES;
    private long head; // slot n is at n & (capacity - 1)
    private long tail;
    private long deadlineNs = Long.MAX_VALUE;

    /** @param maxCapacity a power of two */
    PendingReplies(final int maxCapacity, final ReplySlots slots) {
        this.maxCapacity = maxCapacity;
        this.slots = slots;
    }

    public boolean isEmpty() {
        return head == tail;
    }

    public boolean isFull() {
        final int capacity = completions.length;
        return tail - head == capacity
                && (capacity == maxCapacity || (capacity >= GUARANTEED_CAPACITY && !slots.hasRoomFor(capacity)));
    }

    /** Releases the ring and drops its requests. */
    public void release() {
        slots.release(completions.length);
        completions = NO_COMPLETIONS;
        numbers = NO_VALUES;
        terms = NO_VALUES;
        firstDetails = NO_VALUES;
        secondDetails = NO_VALUES;
        head = 0;
        tail = 0;
    }

    /** When {@link #answer} must be called at the latest; {@link Long#MAX_VALUE} for never. */
    public long deadlineNs() {
        return deadlineNs;
    }

    /**
     * Queues a request. The ring must not be full.
     *
     * @param number the index of its entry, or the number of its read
     * @param term in which it was accepted
     */
    public void add(final Completion completion, final long number, final long term) {
        if (tail - head == completions.length) {
            grow();
        }
        final int slot = slot(tail++);
        completions[slot] = completion;
        numbers[slot] = number;
        terms[slot] = term;
    }

    /** Gives the request that was just added two more values. */
    public void addDetails(final long first, final long second) {
        if (firstDetails.length == 0) {
            firstDetails = new long[completions.length];
            secondDetails = new long[completions.length];
        }
        firstDetails[slot(tail - 1)] = first;
        secondDetails[slot(tail - 1)] = second;
    }

    /** Answers, in order, all requests that are decided. It stops while the client does not read, which bounds the output. */
    public void answer(final CommandContext context) {
        deadlineNs = Long.MAX_VALUE;
        while (head < tail && !context.output().isOverfull()) {
            if (!completions[slot(head)].complete(this, context)) {
                return;
            }
            head++;
        }
        if (isEmpty() && completions.length > GUARANTEED_CAPACITY && slots.isScarce()) {
            release();
        }
    }

    // The oldest request, for its completion.

    public long number() {
        return numbers[slot(head)];
    }

    public long term() {
        return terms[slot(head)];
    }

    public long firstDetail() {
        return firstDetails[slot(head)];
    }

    public long secondDetail() {
        return secondDetails[slot(head)];
    }

    /** Whether this node still leads the term in which it accepted the request. */
    public boolean isInLeadersTerm(final ReplicatedLog log) {
        return log.isLeader() && log.term() == term();
    }

    /**
     * The fate of the request's entry. Index and term identify an entry, so the entry committed at its index decides, or else
     * the last committed entry.
     *
     * <p>An uncommitted entry of another term at that index in <em>this</em> log decides nothing (thesis 3.6.2, figure 3.7).
     * Suppose this node led term 2, and another member also holds its entry 5@2. A leader of term 3 replaces it here with 5@3
     * and fails. The member that still holds 5@2 can be elected for term 4 by those that never saw 5@3, and commit 5@2. Had
     * this node answered "not in the log", the client would have appended twice.
     */
    public Fate fate(final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (log.commitIndex() >= number()) {
            // A leader never replaces its own entries, and nearly all are answered while it leads.
            return isInLeadersTerm(log) ? Fate.COMMITTED : fateOfCommitted(number(), term(), log);
        }
        // Terms never decrease along a log, and every later leader has the newer committed entry.
        if (log.commitIndex() > 0 && log.termAt(log.commitIndex()) > term()) {
            return Fate.REPLACED;
        }
        if (isInLeadersTerm(log)) {
            return Fate.OPEN;
        }
        final long nowNs = log.nowNs();
        final long uncertainAtNs = context.node().lostTerms().sinceNs(term(), nowNs) + log.uncertainAfterNs();
        if (nowNs < uncertainAtNs) {
            deadlineNs = uncertainAtNs;
            return Fate.OPEN;
        }
        return Fate.UNCERTAIN;
    }

    /**
     * If the entry committed at the index is trimmed, the first known term may still decide: terms never decrease along a log,
     * and only this node has appended entries of {@code term}, without gaps.
     */
    private static Fate fateOfCommitted(final long index, final long term, final ReplicatedLog log) {
        final long known = Math.max(index, log.baseIndex());
        final long knownTerm = log.termAt(known);
        if (knownTerm == term) {
            return Fate.COMMITTED;
        }
        return known == index || knownTerm < term ? Fate.REPLACED : Fate.TRIMMED;
    }

    private int slot(final long position) {
        return (int) position & (completions.length - 1);
    }

    /** Doubles the ring, and moves its head to slot 0. */
    private void grow() {
        final int capacity = Math.min(maxCapacity, Math.max(FIRST_CAPACITY, 2 * completions.length));
        slots.take(capacity - completions.length);
        final int first = completions.length == 0 ? 0 : slot(head);
        final Completion[] unrolled = Arrays.copyOf(completions, capacity);
        System.arraycopy(completions, first, unrolled, 0, completions.length - first);
        System.arraycopy(completions, 0, unrolled, completions.length - first, first);
        numbers = unrolled(numbers, first, capacity);
        terms = unrolled(terms, first, capacity);
        if (firstDetails.length > 0) {
            firstDetails = unrolled(firstDetails, first, capacity);
            secondDetails = unrolled(secondDetails, first, capacity);
        }
        completions = unrolled;
        tail -= head;
        head = 0;
    }

    private static long[] unrolled(final long[] ring, final int first, final int capacity) {
        final long[] unrolled = new long[capacity];
        System.arraycopy(ring, first, unrolled, 0, ring.length - first);
        System.arraycopy(ring, 0, unrolled, ring.length - first, first);
        return unrolled;
    }
}

package io.quorumlog.session;

import java.util.Arrays;

/**
 * The requests of one session whose answer is not known yet, in request order. They are held in a ring of primitive
 * slots. The ring grows up to its own bound, or as far as the bound on all sessions' rings allows, and then does not
 * allocate. While slots are scarce, an empty ring is given up. Answers leave from its head only, so that none overtakes
 * another, whatever changes of role lie between them.
 */
final class PendingReplies {
    private static final int FIRST_CAPACITY = 16;
    /** Slots that every session may have, whatever the others have. */
    private static final int LEAST_CAPACITY = 64;

    private static final byte APPEND = 1;
    private static final byte LAST = 2;
    private static final byte CONFLICT = 3;
    private static final byte TRIM = 4;
    private static final byte LEVEL = 5;

    /** What is known of an entry that this node has appended as a leader. */
    private enum Fate {
        OPEN,
        COMMITTED,
        /** It is not in the log, and never will be. */
        REPLACED,
        /** What is committed at its index is trimmed, and its term with it. */
        TRIMMED,
        /** Leadership was lost long ago. */
        UNCERTAIN
    }

    private final int maxCapacity;
    private final ReplySlots slots;

    private byte[] kinds = new byte[0];
    private long[] numbers = new long[0]; // LAST, CONFLICT: number of the read; the others: index of the entry
    private long[] terms = new long[0]; // in which the request was taken
    private long[] lastIndexes; // CONFLICT: the log's last entry at that moment; made with the first conflict
    private long[] lastClientIndexes; // CONFLICT: the log's last client entry at that moment

    private long head; // of the slot that is answered next; slot n is at n & (capacity - 1)
    private long tail; // of the slot that is filled next
    private long deadlineNs = Long.MAX_VALUE;

    /**
     * @param maxCapacity a power of two
     * @param slots of all sessions
     */
    PendingReplies(final int maxCapacity, final ReplySlots slots) {
        this.maxCapacity = maxCapacity;
        this.slots = slots;
    }

    boolean isEmpty() {
        return head == tail;
    }

    boolean isFull() {
        final int capacity = kinds.length;
        return tail - head == capacity
                && (capacity == maxCapacity || capacity >= LEAST_CAPACITY && !slots.hasRoomFor(capacity));
    }

    /** Gives the ring up, with what is in it. */
    void release() {
        slots.release(kinds.length);
        kinds = new byte[0];
        numbers = new long[0];
        terms = numbers;
        lastIndexes = null;
        lastClientIndexes = null;
        head = 0;
        tail = 0;
    }

    /** When {@link #answer} must be called at the latest; {@link Long#MAX_VALUE}: never. */
    long deadlineNs() {
        return deadlineNs;
    }

    /** The entry {@code index@term} was appended: its index is to be answered when it is committed. */
    void addAppend(final long index, final long term) {
        add(APPEND, index, term);
    }

    /** The index of the last client entry is to be answered when the read of this number is confirmed. */
    void addLast(final long read, final long term) {
        add(LAST, read, term);
    }

    /**
     * An APPENDIF did not match. Its answer names an entry of the log, which must be committed before a client is told
     * of it. A confirmed read shows that no newer leader has appended behind that entry meanwhile.
     */
    void addConflict(final long read, final long term, final long lastIndex, final long lastClientIndex) {
        if (lastIndexes == null) {
            lastIndexes = new long[kinds.length];
            lastClientIndexes = new long[kinds.length];
        }
        final int slot = add(CONFLICT, read, term);
        lastIndexes[slot] = lastIndex;
        lastClientIndexes[slot] = lastClientIndex;
    }

    /** The entry {@code index@term} trims the log: the first index there is then is to be answered. */
    void addTrim(final long index, final long term) {
        add(TRIM, index, term);
    }

    /** The entry {@code index@term} raises the level: its index is to be answered when it is committed. */
    void addLevel(final long index, final long term) {
        add(LEVEL, index, term);
    }

    /** Answers, from the head on, all requests that are decided now. */
    void answer(final ReplicatedLog log, final LostTerms lostTerms, final Replies replies, final Traffic traffic) {
        deadlineNs = Long.MAX_VALUE;
        // For a client that does not read, only a bounded number of bytes is queued. The rest is answered when it has
        // read.
        while (head < tail && !replies.isOverfull()) {
            final int slot = (int) head & (kinds.length - 1);
            final boolean answered = kinds[slot] == APPEND
                    ? answerAppend(slot, log, lostTerms, replies, traffic)
                    : kinds[slot] == TRIM || kinds[slot] == LEVEL
                            ? answerDecision(slot, log, lostTerms, replies)
                            : answerRead(slot, log, replies);
            if (!answered) {
                return;
            }
            head++;
        }
        if (isEmpty() && kinds.length > LEAST_CAPACITY && slots.isScarce()) {
            release();
        }
    }

    private boolean answerAppend(
            final int slot,
            final ReplicatedLog log,
            final LostTerms lostTerms,
            final Replies replies,
            final Traffic traffic) {
        final long index = numbers[slot];
        switch (fate(index, terms[slot], log, lostTerms)) {
            case COMMITTED -> {
                replies.integer(index);
                traffic.countAppend();
            }
            case REPLACED -> replies.notLeader(log);
            case TRIMMED ->
                replies.error("UNCERTAIN leadership was lost, and entry " + index
                        + " is trimmed: it may or may not have been that of term " + terms[slot]);
            case UNCERTAIN ->
                replies.error("UNCERTAIN leadership was lost before entry " + index + " of term " + terms[slot]
                        + " was committed: it may or may not be in the log; read it before you repeat");
            case OPEN -> {
                return false;
            }
        }
        return true;
    }

    /** Answers a TRIM or LEVEL. */
    private boolean answerDecision(
            final int slot, final ReplicatedLog log, final LostTerms lostTerms, final Replies replies) {
        switch (fate(numbers[slot], terms[slot], log, lostTerms)) {
            case COMMITTED -> replies.integer(kinds[slot] == TRIM ? log.firstIndex() : numbers[slot]);
            case REPLACED -> replies.notLeader(log);
            case TRIMMED, UNCERTAIN ->
                replies.error(
                        "UNCERTAIN leadership was lost before this was committed: it may or may not come into force;"
                                + " it does no harm to repeat it");
            case OPEN -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Index and term identify an entry among all that ever were. So its outcome is decided by the entry that is
     * committed at its index, or by the last committed entry.
     *
     * <p>An uncommitted entry of another term at that index in <em>our</em> log decides nothing (thesis 3.6.2, figure
     * 3.7). Say this node led term 2, and another member holds its entry 5@2, too. A leader of term 3 replaces that
     * entry in our log by 5@3 and fails. The member that still holds 5@2 can now be elected for term 4 by those that
     * never saw 5@3, and go on to commit 5@2. If this node had answered 'not in the log' when the entry was replaced
     * here, the client would have appended twice.
     */
    private Fate fate(final long index, final long term, final ReplicatedLog log, final LostTerms lostTerms) {
        if (log.commitIndex() >= index) {
            // A leader replaces none of its own entries, and nearly all are answered while it leads.
            return leads(log, term) ? Fate.COMMITTED : fateOfCommitted(index, term, log);
        }
        if (isSuperseded(term, log)) {
            return Fate.REPLACED;
        }
        if (leads(log, term)) {
            return Fate.OPEN;
        }
        final long nowNs = log.nowNs();
        final long uncertainAtNs = lostTerms.sinceNs(term, nowNs) + log.uncertainAfterNs();
        if (nowNs < uncertainAtNs) {
            deadlineNs = uncertainAtNs;
            return Fate.OPEN;
        }
        return Fate.UNCERTAIN;
    }

    /**
     * The fate of an entry at whose index one is committed. Where that one is trimmed, the first term that is still known
     * may tell: terms never fall along a log, and only this node has appended entries of {@code term}, in one row.
     */
    private static Fate fateOfCommitted(final long index, final long term, final ReplicatedLog log) {
        final long known = Math.max(index, log.baseIndex());
        final long knownTerm = log.termAt(known);
        if (knownTerm == term) {
            return Fate.COMMITTED;
        }
        return known == index || knownTerm < term ? Fate.REPLACED : Fate.TRIMMED;
    }

    private boolean answerRead(final int slot, final ReplicatedLog log, final Replies replies) {
        if (!leads(log, terms[slot])) {
            replies.notLeader(log);
            return true;
        }
        if (log.confirmedRead() < numbers[slot]) {
            return false;
        }
        if (kinds[slot] == LAST) {
            replies.integer(log.committedClientIndex());
            return true;
        }
        // This node still leads that term, so the entry at that index is still the same.
        if (log.commitIndex() < lastIndexes[slot]) {
            return false;
        }
        replies.error("CONFLICT last is " + lastClientIndexes[slot]);
        return true;
    }

    /**
     * Whether an entry of a newer term is committed, at a lower index than the append of {@code term}. The append can't
     * be committed any more then: terms never fall along a log, and every later leader has the newer entry.
     */
    private static boolean isSuperseded(final long term, final ReplicatedLog log) {
        return log.commitIndex() > 0 && log.termAt(log.commitIndex()) > term;
    }

    private static boolean leads(final ReplicatedLog log, final long term) {
        return log.isLeader() && log.term() == term;
    }

    private int add(final byte kind, final long number, final long term) {
        if (tail - head == kinds.length) {
            grow();
        }
        final int slot = (int) tail & (kinds.length - 1);
        kinds[slot] = kind;
        numbers[slot] = number;
        terms[slot] = term;
        tail++;
        return slot;
    }

    /** Doubles the ring, and moves its head to slot 0. */
    private void grow() {
        final int capacity = Math.min(maxCapacity, Math.max(FIRST_CAPACITY, 2 * kinds.length));
        slots.take(capacity - kinds.length);
        final int first = kinds.length == 0 ? 0 : (int) head & (kinds.length - 1);
        final byte[] unrolled = Arrays.copyOf(kinds, capacity);
        System.arraycopy(kinds, first, unrolled, 0, kinds.length - first);
        System.arraycopy(kinds, 0, unrolled, kinds.length - first, first);
        numbers = unrolled(numbers, first, capacity);
        terms = unrolled(terms, first, capacity);
        if (lastIndexes != null) {
            lastIndexes = unrolled(lastIndexes, first, capacity);
            lastClientIndexes = unrolled(lastClientIndexes, first, capacity);
        }
        kinds = unrolled;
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

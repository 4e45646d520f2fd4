package io.quorumlog.connection;

/**
 * The terms that this node led, and since when each has been known to be lost. From then on the time runs after which
 * an undecided append of that term is answered UNCERTAIN. Shared by all sessions, one thread.
 */
public final class LostTerms {
    /**
     * How many terms are kept. Only appends that still wait ask for their term, and they wait a few election timeouts
     * at most.
     */
    private static final int KEPT = 8;

    private final long[] terms = new long[KEPT]; // ascending
    private final long[] sinceNs = new long[KEPT];
    private int count;

    /**
     * Since when a term has been known to be lost; from now on, if that is new. A term whose loss was not seen, or that
     * is not kept any more, has the time of the next later term: it was lost before that.
     */
    public long sinceNs(final long term, final long nowNs) {
        for (int i = 0; i < count; i++) {
            if (terms[i] >= term) {
                return sinceNs[i];
            }
        }
        if (count == KEPT) {
            System.arraycopy(terms, 1, terms, 0, KEPT - 1);
            System.arraycopy(sinceNs, 1, sinceNs, 0, KEPT - 1);
            count--;
        }
        terms[count] = term;
        sinceNs[count++] = nowNs;
        return nowNs;
    }
}

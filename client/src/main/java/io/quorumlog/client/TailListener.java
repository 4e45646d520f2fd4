package io.quorumlog.client;

/** Receives entries as they are committed; see {@link QuorumLogClient#tail(long, TailListener)}. */
@FunctionalInterface
public interface TailListener {
    /**
     * Processes the next entry. If this method throws, the subscription ends: {@link Subscription#ended} reports the
     * exception, and {@link Subscription#position} still points to this entry.
     */
    void onEntry(Entry entry);

    /**
     * Called when no node is reachable, or a node rejects the read. The subscription keeps retrying, except after a
     * {@link TrimmedException} or a {@link HistoryChangedException}, which end it. The default implementation logs a
     * warning.
     *
     * @param trouble the exception thrown by {@link LogTail#next}
     */
    default void onTrouble(QuorumLogException trouble) {
        String what = trouble instanceof TrimmedException || trouble instanceof HistoryChangedException
                ? "tail stopped: {0}"
                : "tail is retrying: {0}";
        System.getLogger(QuorumLogClient.class.getName()).log(System.Logger.Level.WARNING, what, trouble.getMessage());
    }
}

package io.quorumlog.client;

/** Receives entries as they are committed; see {@link QuorumLogClient#tail(long, TailListener)}. */
@FunctionalInterface
public interface TailListener {
    /**
     * Processes the next entry. If this method throws, the subscription logs an error and ends:
     * {@link Subscription#ended} reports the exception, and {@link Subscription#position} still points to this entry.
     */
    void onEntry(Entry entry);

    /**
     * Called when no node is reachable, or a node rejects the read. The subscription keeps retrying, except after a
     * {@link TrimmedException} or a {@link HistoryChangedException}, which end it with a logged error. The default
     * implementation logs a warning for each retry.
     *
     * @param trouble the exception thrown by {@link LogTail#next}
     */
    default void onTrouble(QuorumLogException trouble) {
        if (!(trouble instanceof TrimmedException || trouble instanceof HistoryChangedException)) {
            System.getLogger(QuorumLogClient.class.getName())
                    .log(System.Logger.Level.WARNING, "tail is retrying: {0}", trouble.getMessage());
        }
    }
}

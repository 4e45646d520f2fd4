package io.quorumlog.client;

/** Takes entries as they are committed: {@link QuorumLogClient#tail(long, TailListener)}. */
@FunctionalInterface
public interface TailListener {
    /**
     * Takes the next entry. If this method throws, the subscription ends: {@link Subscription#ended} has the exception,
     * and {@link Subscription#position} still names this entry.
     */
    void onEntry(Entry entry);

    /**
     * Called when no node answers for now, or one refuses. The subscription goes on trying, except after a
     * {@link TrimmedException} or a {@link HistoryChangedException}, which end it.
     * Logs a warning unless overridden.
     *
     * @param trouble what {@link LogTail#next} has thrown
     */
    default void onTrouble(QuorumLogException trouble) {
        String what = trouble instanceof TrimmedException || trouble instanceof HistoryChangedException
                ? "a tail has ended: {0}"
                : "a tail waits: {0}";
        System.getLogger(QuorumLogClient.class.getName()).log(System.Logger.Level.WARNING, what, trouble.getMessage());
    }
}

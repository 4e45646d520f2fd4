package io.quorumlog.log;

/**
 * What recovery found and what it discards, for a one-line log message.
 *
 * @param files number of files retained
 * @param unread how many of those files, the oldest, were loaded from their indexes instead of being read
 * @param firstIndex index of the first stored entry; 1 unless the log was trimmed
 * @param lastIndex index of the last entry, or 0 if there is none
 * @param lastTerm term of the last entry
 * @param term the last persisted term
 * @param votedFor the vote in that term, or 0 for none
 * @param repair a description of what is discarded, or null if nothing is
 */
public record RecoveryReport(
        int files, int unread, long firstIndex, long lastIndex, long lastTerm, long term, int votedFor, String repair) {
    public String summary() {
        return "recovered entries=" + (lastIndex - firstIndex + 1)
                + (firstIndex == 1 ? "" : " first=" + firstIndex) + " files=" + files
                + (unread == 0 ? "" : " unread=" + unread)
                + " last="
                + lastIndex + "@" + lastTerm + " term=" + term + " votedFor=" + votedFor
                + (repair == null ? "" : "; " + repair);
    }

    @Override
    public String toString() {
        return summary();
    }
}

package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import java.util.ArrayList;
import java.util.List;

/** What the cluster has committed, as the first member that committed it showed it; it only ever grows. */
public final class CommittedLog {
    /**
     * @param term of the leader that was first to commit it
     * @param trimmedBefore all below it is gone, by this entry and those before it
     * @param plainTrimmedBefore the same for plain entries, which some trims keep
     * @param level the cluster's, by this entry and those before it
     */
    private record Committed(
            ObservedEntry entry,
            long term,
            long previousClientIndex,
            long trimmedBefore,
            long plainTrimmedBefore,
            int level) {}

    private final List<Committed> entries = new ArrayList<>();
    private final List<ObservedEntry> clientEntries = new ArrayList<>();
    private long greatestToldIndex;

    void append(final ObservedEntry entry, final long committedInTerm) {
        entries.add(new Committed(
                entry,
                committedInTerm,
                lastClientIndex(),
                Math.max(trimmedBefore(lastIndex()), Agreement.trimmedBefore(entry)),
                Math.max(plainTrimmedBefore(lastIndex()), Agreement.plainTrimmedBefore(entry)),
                Math.max(level(lastIndex()), Agreement.level(entry))));
        if (entry.kind() == RecordKind.CLIENT) {
            clientEntries.add(entry);
        }
    }

    public long lastIndex() {
        return entries.size();
    }

    /** The entry at 1 to {@link #lastIndex()}. */
    public ObservedEntry entry(final long index) {
        return entries.get((int) index - 1).entry;
    }

    /** Whether messages and their copies take most of the bytes from an index on. Runs of plain entries are no messages. */
    public boolean isMostlyMessagesFrom(final long first) {
        long surplus = 0;
        for (long index = first; index <= lastIndex(); index++) {
            final ObservedEntry entry = entry(index);
            final boolean isMessage = RecordKind.holdsMessages(entry.kind()) && !ObservedRun.isRun(entry);
            surplus += isMessage ? entry.payload().length : -entry.payload().length;
        }
        return surplus > 0;
    }

    /** Term of the member that was first to commit the entry. */
    long committedInTerm(final long index) {
        return entries.get((int) index - 1).term;
    }

    /** Index of the client entry before an entry; 0 if there is none. */
    long previousClientIndex(final long index) {
        return entries.get((int) index - 1).previousClientIndex;
    }

    /** All entries below this are gone once those up to an index are committed; 1 if none are. */
    public long trimmedBefore(final long index) {
        return index == 0 ? 1 : entries.get((int) index - 1).trimmedBefore;
    }

    /** The plain entries below this are deleted once the entries up to an index are committed; 1 if none are. */
    public long plainTrimmedBefore(final long index) {
        return index == 0 ? 1 : entries.get((int) index - 1).plainTrimmedBefore;
    }

    /** The cluster's level once the entries up to an index are committed. */
    int level(final long index) {
        return index == 0 ? Level.FIRST : entries.get((int) index - 1).level;
    }

    /** The level of a member's whole log, with its uncommitted entries. */
    int nextLevel(final ObservedMember member) {
        int level = level(member.baseIndex());
        for (long index = member.baseIndex() + 1; index <= member.lastIndex(); index++) {
            level = Math.max(level, Agreement.level(member.entry(index)));
        }
        return level;
    }

    /** Index of the last client entry up to an index; 0 if there is none. */
    long lastClientIndexAtMost(final long index) {
        return holdsClientEntry(index) ? index : index == 0 ? 0 : previousClientIndex(index);
    }

    /** Index of the last client entry; 0 if there is none. */
    public long lastClientIndex() {
        return clientEntries.isEmpty()
                ? 0
                : clientEntries.get(clientEntries.size() - 1).index();
    }

    /** Whether a client's entry is committed at that index. */
    boolean holdsClientEntry(final long index) {
        return index >= 1 && index <= lastIndex() && entry(index).kind() == RecordKind.CLIENT;
    }

    /** The first client entry at or behind an index; null if there is none. */
    ObservedEntry clientEntryFrom(final long index) {
        int low = 0;
        int high = clientEntries.size();
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (clientEntries.get(middle).index() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == clientEntries.size() ? null : clientEntries.get(low);
    }

    /** Some client has been told that this index is in the log. */
    void told(final long index) {
        greatestToldIndex = Math.max(greatestToldIndex, index);
    }

    /** The greatest index of a client entry that any client has been told of; 0 if none. */
    public long greatestToldIndex() {
        return greatestToldIndex;
    }
}

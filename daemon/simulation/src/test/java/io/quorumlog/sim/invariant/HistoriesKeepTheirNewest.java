package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * With the committed log as the witness: KEEPLAST removes only a stream's oldest messages, and neither one of the newest, nor one that a
 * group has not finished.
 */
public final class HistoriesKeepTheirNewest extends SimulationInvariant {
    public static final String STREAM = QueuesKeepTheirPromises.PREFIX + "history";
    public static final char GROUP = 'h';
    public static final int KEPT = 3;

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private List<Message> messages = List.of();
    private boolean isUsed;
    private boolean hasTrimmedWithoutGroup;

    HistoriesKeepTheirNewest(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        isUsed = true;
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
    }

    public List<Message> messages() {
        return messages;
    }

    public boolean hasTrimmedWithoutGroup() {
        return hasTrimmedWithoutGroup;
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (!isUsed || entry.hasMore() || (entry.kind() != RecordKind.TABLE && entry.kind() != RecordKind.MESSAGE)) {
            return;
        }
        final List<Message> after = streams.stream(streams.now(), STREAM).messages();
        final Set<String> ids = after.stream().map(Message::id).collect(Collectors.toSet());
        final SortedMap<byte[], byte[]> rows = tables.rowsAfter(entry.index(), entry.term());
        for (final Message message : messages) {
            // Other clients send FLUSHALL.
            if (!ids.contains(message.id()) && ObservedStream.number(STREAM, rows) != 0) {
                checkRemoval(message, after, ObservedGroup.of(rows, GROUP));
            }
        }
        messages = after;
    }

    private void checkRemoval(final Message removed, final List<Message> rest, final ObservedGroup group) {
        if (rest.size() < KEPT) {
            throw broken(removed + " is removed, which leaves only " + rest);
        }
        if (rest.get(0).compareTo(removed.id()) < 0) {
            throw broken(removed + " is removed, although the earlier " + rest.get(0) + " stays");
        }
        if (group.number() == 0) {
            hasTrimmedWithoutGroup = true;
        } else if (removed.compareTo(group.lastId()) > 0 || group.pending().containsKey(removed.id())) {
            throw broken(removed + " is removed before " + group + " has finished it");
        }
    }
}

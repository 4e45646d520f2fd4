package io.quorumlog.sim.invariant;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** {@code READ … ALL} gives the committed entries and messages in log order, without a gap. */
public final class AllIsInLogOrder extends SimulationInvariant {
    private final CommittedLog committed;

    AllIsInLogOrder(final CommittedLog committed) {
        this.committed = committed;
    }

    /** A reply without its types and lengths. */
    public static String text(final Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.values().stream().map(AllIsInLogOrder::text).collect(Collectors.joining(" ", "[", "]"));
        }
        if (reply instanceof Reply.Number number) {
            return Long.toString(number.value());
        }
        return reply instanceof Reply.Bulk bulk ? new String(bulk.bytes(), US_ASCII) : "null";
    }

    /** Returns whether a message was among the entries. */
    public boolean onRead(final long from, final List<Reply> entries) {
        boolean hasMessage = false;
        long index = from;
        for (final Reply read : entries) {
            while (index <= committed.lastIndex() && !isShown(committed.entry(index))) {
                index++;
            }
            if (index > committed.lastIndex() || !shows(((Reply.Array) read).values(), committed.entry(index))) {
                throw broken("READ " + from + " ALL gives " + text(read) + ", but the next index is " + index);
            }
            hasMessage |= committed.entry(index++).kind() == RecordKind.MESSAGE;
        }
        return hasMessage;
    }

    public void onTrimmed(final long from) {
        if (from >= committed.trimmedBefore(committed.lastIndex())) {
            throw broken("READ " + from + " ALL is told TRIMMED, but nobody has trimmed that entry");
        }
    }

    private static boolean isShown(final ObservedEntry entry) {
        return entry.kind() == RecordKind.CLIENT || entry.kind() == RecordKind.MESSAGE;
    }

    static boolean shows(final List<Reply> read, final ObservedEntry entry) {
        final List<String> texts = read.stream().map(AllIsInLogOrder::text).toList();
        if (!texts.subList(0, 3).equals(List.of("" + entry.index(), "" + entry.term(), "" + entry.timestampMs()))) {
            return false;
        }
        if (entry.kind() == RecordKind.CLIENT) {
            return read.size() == 4 && Arrays.equals(((Reply.Bulk) read.get(3)).bytes(), entry.payload());
        }
        final Message message = Message.of(entry);
        return texts.subList(3, texts.size()).equals(List.of(message.fields(), message.stream(), message.id()));
    }
}

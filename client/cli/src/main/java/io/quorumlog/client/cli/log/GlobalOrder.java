package io.quorumlog.client.cli.log;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Freshness;
import io.quorumlog.client.cli.session.LastEntries;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.stream.StreamTail;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Outage;
import io.quorumlog.client.cli.text.OutputWatch;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs read and tail with {@code all}: plain entries and the messages of all streams, in the order of the log. */
@NullMarked
final class GlobalOrder {
    static final String ALL = "all";

    private static final int MESSAGE_VALUES = 6;

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private final Freshness freshness;

    /** An index, or {@code @ms} until the first entry is known. */
    private String from;

    /** The first index that the log still has, if the last read started before it; otherwise 0. */
    private long trimmedBefore;

    GlobalOrder(QuorumLogClient client, ReplyPrinter printer, Start start, Freshness freshness) {
        this.freshness = freshness;
        this.client = client;
        this.printer = printer;
        if (start.time() != null) {
            from = "@" + Math.max(0, start.time().toEpochMilli());
        } else {
            long index = start.lastEntries() < 0 ? start.index() : firstOfLast(start.lastEntries());
            from = Long.toString(Math.max(1, index));
        }
    }

    /** If the history has fewer entries, it returns the start of what is left. */
    private long firstOfLast(long count) {
        long index = LastEntries.firstIndex(commitIndex(statusAtEnd()) + 1, count, (begin, most) -> {
            List<Reply> page = page(Long.toString(begin), most, 0);
            return new LastEntries.Page(page.stream().map(GlobalOrder::index).toList(), trimmedBefore);
        });
        return index > 0 ? index : Words.number(client.status().getOrDefault("first_index", ""));
    }

    /** Returns the leader's status, or for a stale read that of any node. */
    private Map<String, String> statusAtEnd() {
        if (freshness != Freshness.STALE) {
            client.last(); // The leader then answers STATUS.
        }
        return client.status();
    }

    /** With an open end, a fast producer would keep a read going forever. After a failover, a follower may answer, and may lag. */
    private long endOfRead() {
        Map<String, String> status = statusAtEnd();
        boolean knowsEnd = freshness == Freshness.STALE || "leader".equals(status.get("role"));
        return knowsEnd ? Words.number(status.getOrDefault("last_index", "")) : Long.MAX_VALUE;
    }

    void read(long count, long blockMs) {
        long end = Long.MAX_VALUE;
        long waitedMs = 0;
        long left = count;
        do {
            long sliceMs = left == count ? Math.min(StreamTail.BLOCK_MS, blockMs - waitedMs) : 0;
            int printed = print(page(from, Math.min(left, ReadCommand.PAGE), sliceMs));
            if (trimmedBefore > 0) {
                throw new CommandFailure("the history before index " + trimmedBefore
                        + " is trimmed; to get what is left of it, read from " + trimmedBefore);
            }
            waitedMs += sliceMs;
            left -= printed;
            if (printed == 0 && (left < count || waitedMs >= blockMs)) {
                break;
            }
            if (printed > 0 && count == ReadCommand.UNLIMITED && end == Long.MAX_VALUE) {
                end = endOfRead();
            }
        } while (left > 0 && next() <= end);
        if (left == count) {
            printer.noEntries();
        }
    }

    /**
     * Outlasts an outage of any length.
     *
     * @param skips is told of trimmed entries; null: they end the tail.
     */
    void tail(@Nullable ErrorLines skips, BooleanSupplier stop) {
        String clusterId = "";
        long end = Long.MAX_VALUE;
        do {
            if (end == Long.MAX_VALUE && stop.getAsBoolean()) {
                end = commitIndex(statusAtEnd());
            }
            Map<String, String> status = clusterId.isEmpty() ? client.status() : Outage.outlast(client::status, stop);
            clusterId = sameCluster(clusterId, status.getOrDefault("cluster_id", ""));
            long blockMs = end == Long.MAX_VALUE ? StreamTail.BLOCK_MS : 0;
            int printed = print(Outage.outlast(() -> page(from, ReadCommand.PAGE, blockMs), stop));
            printer.flush();
            if (trimmedBefore > 0) {
                from = Long.toString(TailCommand.skipGap(Math.max(1, next()), trimmedBefore, skips));
            } else if (printed == 0 && end != Long.MAX_VALUE) {
                return;
            } else if (printed == 0) {
                OutputWatch.check();
                // Only internal entries lie up to there. If they were trimmed later, that would look like a gap.
                // A stale page proves nothing, because it may come from a node that lacks entries.
                from = next() > 0 && freshness != Freshness.STALE
                        ? Long.toString(Math.max(next(), commitIndex(status) + 1))
                        : from;
            }
        } while (next() <= end);
    }

    private static String sameCluster(String known, String named) {
        if (!known.isEmpty() && !named.isEmpty() && !named.equals(known)) {
            throw new CommandFailure("the cluster was re-created: its ID changed from " + known + " to " + named);
        }
        return named.isEmpty() ? known : named;
    }

    /** The next index to read; not positive while it is unknown. */
    private long next() {
        return Words.number(from);
    }

    private static long commitIndex(Map<String, String> status) {
        return Math.max(0, Words.number(status.getOrDefault("commit_index", "")));
    }

    private List<Reply> page(String start, long count, long blockMs) {
        List<String> words = new ArrayList<>(List.of("READ", start, "ALL", "COUNT", Long.toString(count)));
        if (blockMs > 0) {
            words.addAll(List.of("BLOCK", Long.toString(blockMs)));
        }
        if (freshness != Freshness.DEFAULT) {
            words.add(freshness.name());
        }
        Reply reply = client.command(words.toArray(new String[0]));
        long first = reply instanceof Reply.Failure failure && failure.code().equals("TRIMMED")
                ? Words.number(failure.message().split(" ", 2)[0])
                : 0;
        trimmedBefore = first > Words.number(start) ? Math.max(0, first) : 0;
        return trimmedBefore > 0 ? List.of() : StreamReplies.array(reply, 0);
    }

    private int print(List<Reply> page) {
        for (Reply value : page) {
            List<Reply> parts = StreamReplies.array(value, 4);
            boolean isMessage = parts.size() >= MESSAGE_VALUES;
            Entry entry = new Entry(
                    index(value),
                    StreamReplies.number(parts.get(1)),
                    StreamReplies.number(parts.get(2)),
                    isMessage ? new byte[0] : StreamReplies.bytes(parts.get(3)));
            if (isMessage) {
                printer.message(entry, StreamReplies.bytes(parts.get(4)), Message.of(parts.get(5), parts.get(3)));
            } else {
                printer.entry(entry);
            }
            from = Long.toString(entry.index() + 1);
        }
        return page.size();
    }

    private static long index(Reply entry) {
        return StreamReplies.number(StreamReplies.array(entry, 1).get(0));
    }
}

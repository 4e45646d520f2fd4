package io.quorumlog.client.cli.log;

import io.quorumlog.client.Entry;
import io.quorumlog.client.HistoryChangedException;
import io.quorumlog.client.LogTail;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TrimmedException;
import io.quorumlog.client.cli.session.Freshness;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.OutputWatch;
import io.quorumlog.client.cli.text.ReplyPrinter;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/** Prints entries as they are committed, until it is told to stop or the reader of its output has gone. */
final class TailCommand {
    private static final Duration SLICE = Duration.ofMillis(200);

    /** The state is saved after this many entries, even if more are there. */
    private static final int MOST_UNSAVED = 10_000;

    private static final long NOWHERE = -1;

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private final TailState state; // or null
    private final ErrorLines skips; // or null
    private final Freshness freshness;
    private Entry unsavedEntry; // the last one printed; null: the state has it
    private long end = Long.MAX_VALUE; // the last index to be printed, once it is told to stop

    /** @param skips is told of entries that were trimmed before they were read; null: they end the tail. */
    TailCommand(QuorumLogClient client, ReplyPrinter printer, TailState state, ErrorLines skips, Freshness freshness) {
        this.freshness = freshness;
        this.client = client;
        this.printer = printer;
        this.state = state;
        this.skips = skips;
    }

    /** @param stop asked while it runs: whether it shall end with what is committed now. */
    void run(Start start, BooleanSupplier stop) {
        if (state != null) {
            state.checkStart(client.status().getOrDefault("cluster_id", ""));
            TornLine.cutOff();
        }
        long next = tail(start, stop);
        while (next != NOWHERE) {
            next = tail(Start.at(next), stop);
        }
    }

    /** @return where to go on behind a gap. */
    private long tail(Start start, BooleanSupplier stop) {
        try (LogTail tail = open(start)) {
            if (freshness == Freshness.STALE) {
                tail.allowStale();
            }
            try {
                print(tail, stop);
                return NOWHERE;
            } catch (TrimmedException e) {
                flush(tail);
                return behindGap(tail.checkpoint().index() + 1, e);
            } catch (HistoryChangedException e) {
                throw new CommandFailure(e.getMessage() + (state == null ? "" : state.advice()));
            } finally {
                flush(tail);
            }
        }
    }

    private LogTail open(Start start) {
        LogTail resumed = state == null ? null : state.resume(client);
        if (resumed != null) {
            return resumed;
        }
        LogTail tail = start.time() == null ? client.tail(start.resolve(client, freshness)) : client.tail(start.time());
        if (state != null && (start.time() != null || start.lastEntries() >= 0)) {
            // Such a start moves, so the next run would skip the entries in between.
            state.save(tail.checkpoint().index(), 0, tail.checkpoint().timestampMs());
        }
        return tail;
    }

    private long behindGap(long missed, TrimmedException e) {
        long first = e.first();
        if (first <= missed) {
            throw e; // no gap: a node that contradicts itself
        }
        skipGap(missed, first, skips);
        if (state != null) {
            state.save(first - 1, 0, 0); // The gap is told once.
        }
        return first;
    }

    /** Reports the trimmed indexes from {@code missed} on, and returns where to continue. Throws if {@code skips} is null. */
    static long skipGap(long missed, long first, ErrorLines skips) {
        String gap = "trimmed before they were read: entries " + missed + " to " + (first - 1) + ", " + (first - missed)
                + " in total; ";
        if (skips == null) {
            throw new CommandFailure(gap + "use --skip-trimmed to continue at " + first);
        }
        skips.line(gap + "continuing at " + first);
        return first;
    }

    private void print(LogTail tail, BooleanSupplier stop) {
        int unsaved = 0;
        while (tail.checkpoint().index() < end) {
            Entry entry = tail.next(Duration.ZERO);
            if (entry == null || unsaved == MOST_UNSAVED) {
                flush(tail);
                unsaved = 0;
            }
            if (entry == null) {
                entry = tail.next(SLICE);
            }
            if (entry != null) {
                printer.entry(entry);
                unsavedEntry = entry;
                unsaved++;
            } else {
                OutputWatch.check();
            }
            if (end == Long.MAX_VALUE && stop.getAsBoolean()) {
                end = lastToPrint(tail);
            }
        }
    }

    /** Before its first entry, a tail from a time has no index that could pass the end. */
    private long lastToPrint(LogTail tail) {
        Instant since = tail.checkpoint().since().orElse(null);
        boolean isDone =
                since != null && freshness.read(client, since, 1, Duration.ZERO).isEmpty();
        return isDone ? 0 : freshness.last(client);
    }

    private void flush(LogTail tail) {
        printer.flush();
        if (state != null && unsavedEntry != null) {
            state.checkCluster(tail.clusterId());
            printer.force();
            state.save(unsavedEntry.index(), unsavedEntry.term(), unsavedEntry.timestampMs());
            unsavedEntry = null;
        }
    }
}

package io.quorumlog.client.cli.log;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Freshness;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints a range of entries. */
record ReadCommand(Start start, long count, long blockMs, Freshness freshness) {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** The most entries of one request, which bounds the memory of a read. */
    static final int PAGE = 1000;

    /** Returns null if the arguments are not understood, but a node can say what is wrong with them. */
    static ReadCommand parse(List<String> arguments, Start option) {
        List<String> rest = new ArrayList<>(arguments);
        Freshness freshness = Freshness.take(rest);
        Start word = rest.isEmpty() ? null : Start.ofWord(rest.get(0));
        if (option != null && word != null) {
            throw Start.onlyOne();
        }
        if (option == null) {
            return word == null ? null : parse(word, rest.subList(1, rest.size()), UNLIMITED, freshness);
        }
        ReadCommand read = parse(option, rest, option.lastEntries() > 0 ? option.lastEntries() : UNLIMITED, freshness);
        if (read == null) {
            throw new CommandFailure("invalid arguments for 'read'");
        }
        return read;
    }

    private static ReadCommand parse(Start start, List<String> options, long defaultCount, Freshness freshness) {
        long count = defaultCount;
        long blockMs = 0;
        for (int i = 0; i < options.size(); i++) {
            String option = options.get(i).toLowerCase(Locale.ROOT);
            long value = ++i < options.size() ? Words.number(options.get(i)) : -1;
            if (value >= 0 && option.equals("count")) {
                count = value;
            } else if (value >= 0 && option.equals("block")) {
                blockMs = value == 0 ? Long.MAX_VALUE : value;
            } else {
                return null;
            }
        }
        return new ReadCommand(start, count, blockMs, freshness);
    }

    /** Reads page by page, until all wanted entries have come, or there are no more. */
    void run(QuorumLogClient client, ReplyPrinter printer) {
        List<Entry> entries = first(client);
        if (entries.isEmpty()) {
            printer.noEntries();
            return;
        }
        // With an open end, a fast producer would keep this going forever.
        long end = count == UNLIMITED ? freshness.last(client) : Long.MAX_VALUE;
        long left = count;
        while (!entries.isEmpty()) {
            entries.forEach(printer::entry);
            left -= entries.size();
            long next = entries.get(entries.size() - 1).index() + 1;
            if (left <= 0 || next > end) {
                return;
            }
            entries = freshness.read(client, next, capped(left), Duration.ZERO);
        }
    }

    private List<Entry> first(QuorumLogClient client) {
        Duration wait = Duration.ofMillis(blockMs);
        return start.time() == null
                ? freshness.read(client, start.resolve(client, freshness), capped(count), wait)
                : freshness.read(client, start.time(), capped(count), wait);
    }

    private static int capped(long count) {
        return (int) Math.min(count, PAGE);
    }
}

package io.quorumlog.client.cli.log;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints a range of entries. */
record ReadCommand(Start start, long count, long blockMs, boolean isFresh) {
    /** How many entries a read asks for if it does not say. */
    private static final int DEFAULT_COUNT = 100;

    /** Returns null if the arguments are not understood, but a node can say what is wrong with them. */
    static ReadCommand parse(List<String> arguments) {
        List<String> rest = new ArrayList<>(arguments);
        Start option = Start.takeOption(rest);
        Start word = rest.isEmpty() ? null : Start.ofWord(rest.get(0));
        if (option != null && word != null) {
            throw Start.onlyOne();
        }
        if (option == null) {
            return word == null ? null : parse(word, rest.subList(1, rest.size()), DEFAULT_COUNT);
        }
        ReadCommand read = parse(option, rest, option.lastEntries() > 0 ? option.lastEntries() : DEFAULT_COUNT);
        if (read == null) {
            throw new CommandFailure("invalid arguments for 'read'");
        }
        return read;
    }

    private static ReadCommand parse(Start start, List<String> options, long defaultCount) {
        long count = defaultCount;
        long blockMs = 0;
        boolean isFresh = false;
        for (int i = 0; i < options.size(); i++) {
            String option = options.get(i).toLowerCase(Locale.ROOT);
            if (option.equals("fresh")) {
                isFresh = true;
                continue;
            }
            long value = ++i < options.size() ? Words.number(options.get(i)) : -1;
            if (value >= 0 && option.equals("count")) {
                count = value;
            } else if (value >= 0 && option.equals("block")) {
                blockMs = value == 0 ? Long.MAX_VALUE : value;
            } else {
                return null;
            }
        }
        return new ReadCommand(start, count, blockMs, isFresh);
    }

    /** A node answers with at most 4 MiB. It is asked again until all wanted entries have come, or there are no more. */
    void run(QuorumLogClient client, ReplyPrinter printer) {
        List<Entry> entries = first(client);
        if (entries.isEmpty()) {
            printer.noEntries();
        }
        long left = count;
        while (!entries.isEmpty()) {
            entries.forEach(printer::entry);
            left -= entries.size();
            if (left <= 0) {
                return;
            }
            long next = entries.get(entries.size() - 1).index() + 1;
            entries = isFresh ? client.readFresh(next, capped(left)) : client.read(next, capped(left));
        }
    }

    private List<Entry> first(QuorumLogClient client) {
        int most = capped(count);
        boolean isTimed = start.time() != null;
        long from = isTimed ? 0 : start.resolve(client);
        if (isFresh) {
            List<Entry> entries = isTimed ? client.readFresh(start.time(), most) : client.readFresh(from, most);
            if (!entries.isEmpty() || blockMs == 0) {
                return entries;
            }
        }
        return isTimed ? client.read(start.time(), most, Duration.ofMillis(blockMs)) : client.read(from, most, blockMs);
    }

    private static int capped(long count) {
        return (int) Math.min(count, Integer.MAX_VALUE);
    }
}

package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.RespClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What a program that appends one entry after the other has printed: a line a call, of which each has a payload of its own. */
record LoadRecord(List<Call> calls) {
    private static final Pattern LINE = Pattern.compile("([0-9]+) ([0-9.]+) (ok|failed) (.*)");

    /**
     * @param index of the entry; 0: the call failed, for the reason that {@code outcome} gives
     */
    record Call(long number, double tookMs, long index, String outcome) {
        static Call of(final MatchResult line) {
            return new Call(
                    Long.parseLong(line.group(1)),
                    Double.parseDouble(line.group(2)),
                    line.group(3).equals("ok") ? Long.parseLong(line.group(4)) : 0,
                    line.group(4));
        }

        boolean isAcknowledged() {
            return index > 0;
        }
    }

    /** Other lines are a library's own, and left out. */
    static LoadRecord of(final List<String> lines) {
        return new LoadRecord(lines.stream()
                .flatMap(line -> LINE.matcher(line).results())
                .map(Call::of)
                .toList());
    }

    long acknowledged() {
        return calls.stream().filter(Call::isAcknowledged).count();
    }

    /** The calls from a number of them on. */
    LoadRecord since(final int count) {
        return new LoadRecord(calls.subList(count, calls.size()));
    }

    List<String> failures() {
        return calls.stream()
                .filter(call -> !call.isAcknowledged())
                .map(Call::outcome)
                .toList();
    }

    double longestMs() {
        return calls.stream().mapToDouble(Call::tookMs).max().orElse(0);
    }

    /** Each acknowledged entry is in the log, where it was said to be; and none is there twice. */
    void check(final Library library, final List<RespClient.Entry> log) {
        final Map<String, Long> indexes = new HashMap<>();
        for (final RespClient.Entry entry : log) {
            final Long first = indexes.put(entry.payload(), entry.index());
            assertEquals(null, first, () -> entry + " is in the log twice");
        }
        for (final Call call : calls) {
            if (call.isAcknowledged()) {
                assertEquals(call.index(), indexes.get(library.payload(call.number())), call::toString);
            }
        }
    }
}

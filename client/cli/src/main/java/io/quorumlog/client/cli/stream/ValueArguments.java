package io.quorumlog.client.cli.stream;

import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Words;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the values of xadd and the xjob commands. From the first value on, {@code --} makes the rest of the line the last value. */
@NullMarked
public final class ValueArguments {
    private static final byte[] REST_MARKER = {'-', '-'};
    private static final int NONE = Integer.MAX_VALUE;

    private ValueArguments() {}

    /** Returns the position of the {@code --} that starts the last value, or -1. */
    public static int restMarker(final List<byte[]> words) {
        for (int i = 0; i < words.size(); i++) {
            if (isRestMarker(words.subList(0, i), words.get(i))) {
                return i;
            }
        }
        return -1;
    }

    /** Before the first value, {@code --} is an ordinary name, such as a job's key. */
    static boolean isRestMarker(final List<byte[]> before, final byte[] word) {
        return Arrays.equals(word, REST_MARKER) && !before.isEmpty() && before.size() >= firstValue(before);
    }

    /** Returns whether the word is a job's field value, result or progress, which may look like an option. */
    static boolean isFreeText(final List<byte[]> words, final int position) {
        final int distance = position - firstValue(words);
        return switch (Words.command(words)) {
            case "xjobadd" -> distance >= 0 && distance % 2 == 0;
            case "xjobdone", "xjobprogress" -> distance == 0;
            default -> false;
        };
    }

    private static int firstValue(final List<byte[]> words) {
        return switch (Words.command(words)) {
            case "xjobget", "xjoblist", "xjobcancel", "xjobretry", "xjobtrack" -> 2;
            case StreamWrites.XADD -> 4;
            case "xjobprogress" -> 5;
            case "xjobadd" -> after(words, "fields", 2);
            case "xjobdone" -> after(words, "result", 1);
            default -> NONE;
        };
    }

    private static int after(final List<byte[]> words, final String keyword, final int distance) {
        for (final int position : Keywords.positions(words)) {
            if (Keywords.at(words, position).equals(keyword)) {
                return position + distance;
            }
        }
        return NONE;
    }
}

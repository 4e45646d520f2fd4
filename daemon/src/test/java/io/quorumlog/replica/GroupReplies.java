package io.quorumlog.replica;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests and replies for tests of consumer groups, whose messages have the IDs 1-0, 2-0 and so on. */
public final class GroupReplies {
    private static final Pattern ID = Pattern.compile("\\d+(?=-0\\b)");

    private GroupReplies() {}

    public static String[] adds(final String stream, final int first, final int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(i -> "XADD " + stream + " " + i + " f v")
                .toArray(String[]::new);
    }

    /** The milliseconds of all IDs in a reply. */
    public static List<Integer> ids(final String reply) {
        return ID.matcher(reply)
                .results()
                .map(MatchResult::group)
                .map(Integer::valueOf)
                .toList();
    }

    public static List<Integer> range(final int first, final int last) {
        return IntStream.rangeClosed(first, last).boxed().toList();
    }

    public static String words(final List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }
}

package io.quorumlog.codec.command;

import io.quorumlog.codec.record.MessageEntry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** One right of a user, on the streams whose names match a glob pattern. */
public record StreamRule(StreamRight right, UnsafeBuffer pattern) {
    /** The role whose users have such rights. */
    public static final String ROLE = "streams";

    private static final int MAX_PATTERN_BYTES = 2 * MessageEntry.MAX_NAME_LENGTH;

    /**
     * Reads a word such as {@code add=orders:*}.
     *
     * @throws IllegalArgumentException with a reason that never quotes the word, which may be a misplaced password
     */
    public static StreamRule parse(final String word) {
        final StreamRight right = Arrays.stream(StreamRight.values())
                .filter(each -> word.startsWith(each.text() + "="))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "a right starts with read=, add=, consume=, trim= or manage=, as in add=orders:*"));
        final byte[] pattern = word.substring(word.indexOf('=') + 1).getBytes(StandardCharsets.UTF_8);
        if (pattern.length == 0 || pattern.length > MAX_PATTERN_BYTES) {
            throw new IllegalArgumentException("a pattern of 1 to " + MAX_PATTERN_BYTES
                    + " bytes must follow the = directly; * matches all streams");
        }
        if (pattern[0] == '"' || pattern[0] == '\'') {
            throw new IllegalArgumentException("a pattern takes no quotes; write ? for a space");
        }
        if (word.matches(".*(?<!\\\\),.*")) {
            throw new IllegalArgumentException("repeat the right for each pattern; write \\, for a comma in a name");
        }
        return new StreamRule(right, new UnsafeBuffer(pattern));
    }
}

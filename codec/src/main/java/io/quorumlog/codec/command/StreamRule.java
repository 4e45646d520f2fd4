package io.quorumlog.codec.command;

import io.quorumlog.codec.record.MessageEntry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One right of a user, on the streams whose names match a glob pattern. */
public record StreamRule(StreamRight right, UnsafeBuffer pattern) {
    /** The role whose users have such rights. */
    public static final String ROLE = "streams";

    private static final int MAX_PATTERN_BYTES = 2 * MessageEntry.MAX_NAME_LENGTH;

    /** Syntax of other tools, which a glob takes for ordinary characters, with what to write instead. */
    private static final List<Map.Entry<Pattern, String>> FOREIGN_SYNTAX = List.of(
            Map.entry(
                    Pattern.compile("^[!-]"),
                    "a leading ! or - does not negate a pattern; list the streams that the user may use"),
            Map.entry(Pattern.compile("\\[!"), "[! does not negate a set; write [^ for that"),
            Map.entry(Pattern.compile(";"), "; does not separate rights; write a space between them"),
            Map.entry(Pattern.compile("\\|"), "| does not mean or; repeat the right for each pattern"),
            Map.entry(
                    Pattern.compile("^\\^|\\$$"),
                    "^ and $ are no anchors, and a glob always matches the whole name; remove them"),
            Map.entry(
                    Pattern.compile("[\u2018\u2019\u201c-\u201e\u00ab\u00bb]|[\"']$"),
                    "quotes are part of the name; remove them"));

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

    /** Why its pattern may not mean what its author thinks; null if nothing suggests that. It never quotes the pattern. */
    public @Nullable String warning() {
        final String unescaped = new String(pattern.byteArray(), StandardCharsets.UTF_8).replaceAll("\\\\.", "_");
        return FOREIGN_SYNTAX.stream()
                .filter(syntax -> syntax.getKey().matcher(unescaped).find())
                .map(syntax -> syntax.getValue() + ", or put a backslash before the character if the name has it")
                .findFirst()
                .orElse(null);
    }
}

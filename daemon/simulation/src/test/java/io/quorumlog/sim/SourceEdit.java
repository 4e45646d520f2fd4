package io.quorumlog.sim;

import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Replaces a piece of Java code. It compares whole tokens, so white space and comments do not matter. */
final class SourceEdit {
    /** A comment, a text block, a string, a character, a word, or any other single symbol. */
    private static final Pattern TOKEN = Pattern.compile(
            "//[^\\n]*|/\\*.*?\\*/|\"\"\".*?(?<!\\\\)\"\"\"|\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|\\w+|\\S",
            Pattern.DOTALL);

    private SourceEdit() {}

    /**
     * Returns the source with the replacement in place of the text.
     *
     * @param file the name of the source, for the error message
     * @throws IllegalStateException unless the text occurs exactly once
     */
    static String replace(final String file, final String source, final String text, final String replacement) {
        final List<MatchResult> tokens = tokens(source);
        final List<String> all = tokens.stream().map(MatchResult::group).toList();
        final List<String> wanted =
                tokens(text).stream().map(MatchResult::group).toList();
        final int first = Collections.indexOfSubList(all, wanted);
        if (first < 0 || first != Collections.lastIndexOfSubList(all, wanted)) {
            throw new IllegalStateException(file + (first < 0 ? " does not contain `" : " has several matches for `")
                    + text + "`. " + SourceDefect.ADVICE);
        }
        return source.substring(0, tokens.get(first).start())
                + replacement
                + source.substring(tokens.get(first + wanted.size() - 1).end());
    }

    private static List<MatchResult> tokens(final String code) {
        return TOKEN.matcher(code)
                .results()
                .filter(token ->
                        !token.group().startsWith("//") && !token.group().startsWith("/*"))
                .toList();
    }
}

package io.quorumlog.client.json;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Turns a search text that was copied from formatted JSON into the form that most producers store. */
@NullMarked
public final class JsonSpaces {
    /** The end of a key, or the start of an object, an array or a string. */
    private static final Pattern LOOKS_LIKE_JSON = Pattern.compile("\"\\s*:|^\\s*[\\[{\"]");

    // The text may begin inside a key, and end inside a string.
    private static final String REST_OF_KEY = "^[^\"]*\"(?=:)";
    private static final String STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"?";

    private static final String SPACE_AFTER_PUNCTUATION = "(?<=^|[\\[{:,])\\s++";
    private static final String SPACE_BEFORE_PUNCTUATION = "\\s++(?=[\\]}:,]|$)";

    /** Its group is the text to keep. */
    private static final Pattern STRING_OR_SPACE = Pattern.compile(
            "(%s|%s)|%s|%s".formatted(REST_OF_KEY, STRING, SPACE_AFTER_PUNCTUATION, SPACE_BEFORE_PUNCTUATION));

    private JsonSpaces() {}

    /** Empty unless the text looks like a part of JSON, and has white space outside its strings. */
    public static Optional<String> remove(final String text) {
        if (!LOOKS_LIKE_JSON.matcher(text).find()) {
            return Optional.empty();
        }
        final String compact = STRING_OR_SPACE.matcher(text).replaceAll("$1");
        return compact.equals(text) ? Optional.empty() : Optional.of(compact);
    }
}

package io.quorumlog.jobs.internal.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Chooses an outbox's schema by qualifying names. Behind PgBouncer, a session's search path would reach other clients. */
public final class OutboxSchema {
    /** Leaves the choice to the connection's search path. */
    public static final OutboxSchema DEFAULT = new OutboxSchema(null);

    /** PostgreSQL would truncate a longer name, which could then be another schema's. */
    private static final int MAX_BYTES = 63;

    private static final String OBJECT = "quorumlog_(?:outbox_position|outbox|send|submit)";
    private static final Pattern REFERENCE = Pattern.compile("'(" + OBJECT + ")'|\\b" + OBJECT + "\\b");

    /** These characters could end a function's body, a comment, or a statement of a script. */
    private static final Pattern DELIMITER = Pattern.compile("['$;\\\\\\p{Cntrl}]");

    private final @Nullable String quoted;

    private OutboxSchema(final @Nullable String quoted) {
        this.quoted = quoted;
    }

    public static OutboxSchema named(final String name) {
        final int bytes = Objects.requireNonNull(name, "schema").getBytes(UTF_8).length;
        if (bytes == 0 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "the name of the outbox's schema must have 1 to 63 bytes, but has " + bytes);
        }
        if (name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the name of the outbox's schema must not contain the character NUL");
        }
        return new OutboxSchema('"' + name.replace("\"", "\"\"") + '"');
    }

    /** Qualifies the tables and the functions, also where a string consists of such a name. */
    public String qualify(final String sql) {
        final String schema = quoted;
        if (schema == null) {
            return sql;
        }
        return REFERENCE.matcher(sql).replaceAll(reference -> Matcher.quoteReplacement(qualified(schema, reference)));
    }

    private static String qualified(final String schema, final MatchResult reference) {
        final String inString = reference.group(1);
        if (inString != null) {
            return "E'" + escaped(schema, "\\u") + "." + inString + "'";
        }
        final String identifier = DELIMITER.matcher(schema).find() ? "U&" + escaped(schema, "\\") : schema;
        return identifier + "." + reference.group();
    }

    private static String escaped(final String text, final String prefix) {
        return DELIMITER.matcher(text).replaceAll(delimiter -> {
            final int code = delimiter.group().charAt(0);
            return Matcher.quoteReplacement(prefix + "%04x".formatted(code));
        });
    }
}

package io.quorumlog.jobs.internal.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.NewJob;
import java.util.Arrays;
import java.util.Map;
import java.util.StringJoiner;

/** Writes a job's fields as JSON strings, in PostgreSQL's own form, so that the size is the one that the table checks. */
public final class OutboxJson {
    private static final int MAX_BYTES = 999_999;

    private OutboxJson() {}

    public static String of(final Map<String, byte[]> fields) {
        final StringJoiner object = new StringJoiner(", ", "{", "}");
        fields.forEach((name, value) -> object.add(quote(name) + ": " + quote(text(name, value))));
        final String json = object.toString();
        final int bytes = json.getBytes(UTF_8).length;
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException("a job in the outbox must have under a million bytes of JSON, but has "
                    + bytes + "; store the data elsewhere, and send its ID");
        }
        return json;
    }

    /** Adds a submission's mode as a reserved field. Format 2 moves that to the column submit, and format 1 refuses it. */
    public static String withMode(final String json, final NewJob.Mode mode) {
        final String member = quote(Fields.KEY) + ": {\"submit\": " + quote(mode.inOutbox) + "}";
        return json.equals("{}") ? "{" + member + "}" : "{" + member + ", " + json.substring(1);
    }

    private static String text(final String name, final byte[] value) {
        final String text = new String(value, UTF_8);
        if (!Arrays.equals(text.getBytes(UTF_8), value) || text.contains("\0") || name.contains("\0")) {
            throw new IllegalArgumentException(
                    "the field '" + name + "' must be UTF-8 without NUL for the outbox; encode binary data as Base64");
        }
        return text;
    }

    private static String quote(final String text) {
        final StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            final char next = text.charAt(i);
            final int escape = "\"\\\b\f\n\r\t".indexOf(next);
            if (escape >= 0) {
                quoted.append('\\').append("\"\\bfnrt".charAt(escape));
            } else if (next < ' ') {
                quoted.append("\\u%04x".formatted((int) next));
            } else {
                quoted.append(next);
            }
        }
        return quoted.append('"').toString();
    }
}

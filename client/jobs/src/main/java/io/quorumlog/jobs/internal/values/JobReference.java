package io.quorumlog.jobs.internal.values;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names a key's latest job, a tracked job by its ID, or a plain job by its position.
 *
 * @param text how a command names it
 */
public record JobReference(
        String text, @Nullable String id, @Nullable String key) {
    private static final int MAX_KEY_BYTES = 1024;
    private static final int MIN_SERIAL_DIGITS = 16;

    /** An ID that a node refuses would end all waits that share its request. */
    private static final Pattern ID = Pattern.compile("[1-9]\\d{0,17}:(.+)", Pattern.DOTALL);

    private static final Pattern MESSAGE_ID = Pattern.compile("\\d{1,20}-\\d{1,20}");
    private static final Pattern PLAIN_ID = Pattern.compile("\\d{13}-\\d+");
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    public static JobReference ofKey(final String key) {
        return new JobReference("key:" + checkedKey(key), null, key);
    }

    /** The ID of a job with a long key is too long to be a key itself. */
    public static JobReference ofKeyOrLongId(final String text) {
        return !isKey(Objects.requireNonNull(text, "key")) && isId(text) ? ofId(text) : ofKey(text);
    }

    public static JobReference ofId(final String id) {
        return new JobReference(id, id, afterColon(id));
    }

    public static JobReference ofPosition(final String position, final @Nullable String key) {
        return new JobReference(position, afterColon(position), key);
    }

    private static String afterColon(final String text) {
        return text.substring(text.indexOf(':') + 1);
    }

    public static boolean isId(final String text) {
        final Matcher id = ID.matcher(text);
        return id.matches() && isKey(id.group(1));
    }

    /** A cluster's serials have at least 16 digits, so a key such as 17:mail is not mistaken for an ID. */
    public static boolean isIssuedId(final String text) {
        return text.indexOf(':') >= MIN_SERIAL_DIGITS && isId(text);
    }

    public static boolean isMessageId(final String text) {
        return MESSAGE_ID.matcher(text).matches();
    }

    /** The ID that a cluster gives to a plain job starts with a time, so a key such as 2027-1 is not mistaken for it. */
    public static boolean isPlainId(final String text) {
        return PLAIN_ID.matcher(text).matches();
    }

    public static boolean isKey(final String text) {
        return !text.isEmpty() && Fields.bytesOf(text).length <= MAX_KEY_BYTES && isWellFormed(text);
    }

    /** UTF-8 encoding replaces an unpaired surrogate with a question mark, so different keys would become equal. */
    public static boolean isWellFormed(final String text) {
        return !UNPAIRED_SURROGATE.matcher(text).find();
    }

    public static String checkedText(final String subject, final String text) {
        final Matcher surrogate = UNPAIRED_SURROGATE.matcher(Objects.requireNonNull(text, subject));
        if (surrogate.find()) {
            throw new IllegalArgumentException("the " + subject + " has an unpaired surrogate at index "
                    + surrogate.start() + "; do not cut it inside a character");
        }
        return text;
    }

    public static String checkedKey(final String key) {
        if (!isKey(checkedText("key", key))) {
            throw new IllegalArgumentException(
                    "a key must have 1 to 1,024 bytes, but has " + Fields.bytesOf(key).length);
        }
        return key;
    }

    /** Reads a key as a job's ID, if it has that form. */
    public Optional<JobReference> keyAsId() {
        return id == null && key != null && isId(key) ? Optional.of(ofId(key)) : Optional.empty();
    }

    public boolean isPlain() {
        return id != null && !id.equals(text);
    }
}

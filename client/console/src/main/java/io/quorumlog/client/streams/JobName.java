package io.quorumlog.client.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The serial and the key of a tracked job. A copy of its message has them too, so only the cluster can tell if that is tracked. */
@SuppressWarnings("ArrayRecordComponent") // Keys are binary, and records are never compared.
public record JobName(long serial, byte[] key) {
    /** A tracked message starts with this many names and values. */
    public static final int WORDS = 4;

    public static final int MAX_KEY_BYTES = 1024;

    private static final int SERIALS_PER_MS = 1000;
    private static final Pattern SERIAL = Pattern.compile("[1-9][0-9]{0,17}");

    /** Null unless the fields start like those of a tracked job. */
    public static @Nullable JobName of(final List<byte[]> fields) {
        final boolean hasNames = fields.size() >= WORDS
                && Arrays.equals(fields.get(0), StreamNames.word("job-serial"))
                && Arrays.equals(fields.get(2), StreamNames.word("job-key"));
        return hasNames ? ifValid(new String(fields.get(1), ISO_8859_1), fields.get(3)) : null;
    }

    /** Null unless the ID has the form SERIAL:KEY. */
    public static @Nullable JobName parse(final byte[] id) {
        final String[] parts = new String(id, ISO_8859_1).split(":", 2);
        return parts.length == 2 ? ifValid(parts[0], parts[1].getBytes(ISO_8859_1)) : null;
    }

    private static @Nullable JobName ifValid(final String serial, final byte[] key) {
        return SERIAL.matcher(serial).matches() && isKey(key) ? new JobName(Long.parseLong(serial), key) : null;
    }

    public static boolean isKey(final byte[] key) {
        return key.length > 0 && key.length <= MAX_KEY_BYTES;
    }

    /** The reference to a key's latest job. */
    public static byte[] latestOf(final byte[] key) {
        return ("key:" + new String(key, ISO_8859_1)).getBytes(ISO_8859_1);
    }

    /** The job's ID, which is also a reference to it. */
    public byte[] id() {
        return (serial + ":" + new String(key, ISO_8859_1)).getBytes(ISO_8859_1);
    }

    public long submittedMs() {
        return serial / SERIALS_PER_MS;
    }
}

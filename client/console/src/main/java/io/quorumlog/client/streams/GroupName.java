package io.quorumlog.client.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Names a group. The handlers of a queue's dead jobs read STREAM:dead in its <em>on-dead group</em>, which is on-dead:GROUP. */
@SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
public record GroupName(byte[] stream, byte[] group) {
    private static final String ON_DEAD_PREFIX = "on-dead:";
    private static final String DEAD_SUFFIX = ":dead";

    public static boolean isOnDead(final byte[] group) {
        return text(group).startsWith(ON_DEAD_PREFIX);
    }

    /** The on-dead group of this queue, which need not exist. */
    public GroupName onDead() {
        return new GroupName(bytes(text(stream) + DEAD_SUFFIX), bytes(ON_DEAD_PREFIX + text(group)));
    }

    /** Whether this queue's policy sends its dead letters to where its on-dead group reads. */
    public boolean feedsOnDead(final GroupReader.Policy policy) {
        return Arrays.equals(policy.deadLetters(), onDead().stream());
    }

    /** The queue of this on-dead group, which need not exist. Null for any other group. */
    public @Nullable GroupName queue() {
        if (!isOnDead(group) || !text(stream).endsWith(DEAD_SUFFIX)) {
            return null;
        }
        return new GroupName(
                Arrays.copyOf(stream, stream.length - DEAD_SUFFIX.length()),
                Arrays.copyOfRange(group, ON_DEAD_PREFIX.length(), group.length));
    }

    private static String text(final byte[] name) {
        return new String(name, ISO_8859_1);
    }

    private static byte[] bytes(final String name) {
        return name.getBytes(ISO_8859_1);
    }
}

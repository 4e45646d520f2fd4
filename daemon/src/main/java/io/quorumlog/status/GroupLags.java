package io.quorumlog.status;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * How far consumer groups are behind. A group's <em>backlog</em> is its lag plus its pending messages.
 *
 * @param groups the number of groups
 * @param lag of all groups together
 * @param pending of all groups together
 * @param largest at most {@link #MAX_LISTED} groups with the largest backlog, in descending order
 */
public record GroupLags(int groups, long lag, long pending, Trouble trouble, List<Group> largest, Waiting waiting) {
    /**
     * The messages that wait for their ORDERBY key, or for the end of a pause.
     *
     * @param heldUpGroups the groups that can look no further ahead, because of one key or of their retries
     * @param groups at most {@link #MAX_WAITING_LISTED}; those that are held up come first
     */
    public record Waiting(long messages, int heldUpGroups, List<WaitingGroup> groups, Pauses pauses) {
        public static final Waiting NONE = new Waiting(0, 0, List.of(), Pauses.NONE);
    }

    /** The number of paused groups, and at most {@link #MAX_WAITING_LISTED} of them, the longest pause first. */
    public record Pauses(int count, List<PausedGroup> longest) {
        public static final Pauses NONE = new Pauses(0, List.of());
    }

    public record PausedGroup(String stream, String name, long sinceMs) {}

    /** The ID is that of the first message of the key that holds the group up, if {@code keyMessages} wait for it; that number is otherwise 0. */
    public record WaitingGroup(
            String stream, String name, long messages, String messageId, long keyMessages, boolean isHeldUp) {}

    public static final int MAX_WAITING_LISTED = 10;

    /** Of all groups, so that alerts also cover those that are not listed. */
    public record Trouble(long oldestPendingMs, long deadLetters, long removedUnread, long removedPending) {
        public static final Trouble NONE = new Trouble(0, 0, 0, 0);
    }

    public static final int MAX_LISTED = 50;
    public static final GroupLags NONE = new GroupLags(0, 0, 0, Trouble.NONE, List.of(), Waiting.NONE);

    /** The names are those of {@link #text}. A group is deferred if it is not meant to deliver anything now. */
    public record Group(
            String stream,
            String name,
            long lag,
            long pending,
            long oldestPendingMs,
            long deliveries,
            long deadLetters,
            long removedUnread,
            long removedPending,
            boolean isDeferred) {}

    /**
     * A name as printable text. A name that is not, or that has a backslash, gets {@code \xNN} for each byte outside
     * printable ASCII and for each backslash. Different names never give the same text.
     */
    public static String text(final byte[] name, final int length) {
        final String decoded = new String(name, 0, length, StandardCharsets.UTF_8);
        if (decoded.codePoints().allMatch(GroupLags::isPlain)) {
            return decoded;
        }
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            final int unit = Byte.toUnsignedInt(name[i]);
            if (unit < 0x80 && isPlain(unit)) {
                text.append((char) unit);
            } else {
                text.append("\\x").append(Character.forDigit(unit >> 4, 16)).append(Character.forDigit(unit & 15, 16));
            }
        }
        return text.toString();
    }

    /** Decoding turns invalid UTF-8 into U+FFFD. */
    private static boolean isPlain(final int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            default -> character != '\\' && character != 0xFFFD;
        };
    }
}

package io.quorumlog.client.streams;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A page of stream names, in no particular order.
 *
 * @param next the cursor of the next page; {@link #START} after the last one.
 */
public record StreamNames(List<byte[]> names, String next) {
    public static final String START = "0";

    /** The most names that a node looks at for one page. */
    public static final int MAX_COUNT = 1000;

    /** Looks at about {@code count} names, and returns those that match a glob pattern. */
    public static StreamNames scan(QuorumLogClient client, String cursor, byte[] pattern, int count) {
        Reply reply = client.command(
                word("SCAN"), word(cursor), word("MATCH"), pattern, word("COUNT"), word(Integer.toString(count)));
        List<Reply> parts = StreamReplies.array(reply, 2);
        return new StreamNames(
                StreamReplies.array(parts.get(1), 0).stream()
                        .map(StreamReplies::bytes)
                        .toList(),
                StreamReplies.text(parts.get(0)));
    }

    public boolean isLast() {
        return next.equals(START);
    }

    static byte[] word(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A name for an error message. */
    public static String quoted(final byte[] name) {
        return "'" + new String(name, StandardCharsets.UTF_8).replaceAll("\\p{Cc}", "?") + "'";
    }

    /** Visits the streams that match. It sorts each page, so that a short list is sorted and a long one takes no memory. */
    public static void forEach(final QuorumLogClient client, final byte[] pattern, final Consumer<byte[]> visitor) {
        forEachPage(client, pattern, names -> names.forEach(visitor));
    }

    public static void forEachPage(
            final QuorumLogClient client, final byte[] pattern, final Consumer<List<byte[]>> visitor) {
        StreamNames page = null;
        while (page == null || !page.isLast()) {
            page = scan(client, page == null ? START : page.next(), pattern, MAX_COUNT);
            visitor.accept(page.names().stream().sorted(Arrays::compareUnsigned).toList());
        }
    }
}

package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/** Walks through rows that start with an ID, in pages of about a megabyte. */
final class Pages {
    static final int MAX_COUNT = 1024;
    private static final long PAGE_BYTES = 1 << 20;

    interface Query {
        List<Reply> from(String start, int count) throws IOException;
    }

    private final Query query;
    private final MessageId last;
    private final int maxCount;
    private MessageId after;
    private int count;
    private Iterator<Reply> rows = Collections.emptyIterator();

    Pages(MessageId after, MessageId last, int maxCount, Query query) {
        this.after = after;
        this.last = last;
        this.maxCount = maxCount;
        this.query = query;
        count = Math.min(128, maxCount);
    }

    /** Empty at the end. */
    List<Reply> nextPage() throws IOException {
        List<Reply> page = last.isAfter(after) ? query.from("(" + after, count) : List.of();
        after = page.isEmpty() ? last : id(StreamReplies.array(page.get(page.size() - 1), 2));
        count = (int) Math.max(1, Math.min(maxCount, PAGE_BYTES * page.size() / bytes(new Reply.Array(page))));
        return page;
    }

    /** Empty at the end. */
    List<Reply> next() throws IOException {
        rows = rows.hasNext() ? rows : nextPage().iterator();
        return rows.hasNext() ? StreamReplies.array(rows.next(), 2) : List.of();
    }

    static MessageId id(List<Reply> row) {
        return StreamReplies.id(row.get(0));
    }

    private static long bytes(Reply reply) {
        long bytes = 32L + (reply instanceof Reply.Bulk bulk ? bulk.bytes().length : 0);
        if (reply instanceof Reply.Array array) {
            for (Reply each : array.values()) {
                bytes += bytes(each);
            }
        }
        return bytes;
    }
}

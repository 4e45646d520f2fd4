package io.quorumlog.client.web;

import io.quorumlog.client.json.JsonText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tells one page what is new, on that page's own thread, until the page has gone. There is no queue: a page that reads
 * slowly gets the newest of each kind when it has read the last, and holds up nobody else.
 */
final class EventStream {
    private static final long PING_MS = 10_000;
    private static final long FIRST_ANSWERS_MS = 1200;

    /** One kind of event. */
    static final class Kind {
        private final String name;
        private final long pauseMs;
        private final Supplier<byte[]> newest;
        private byte[] sent;
        private long sentMs = Long.MIN_VALUE / 2;

        /**
         * @param pauseMs between two events of the kind.
         * @param newest gives the event's data: the same array while nothing is new, null while there is none.
         */
        Kind(String name, long pauseMs, Supplier<byte[]> newest) {
            this.name = name;
            this.pauseMs = pauseMs;
            this.newest = newest;
        }
    }

    private final ClusterWatch cluster;
    private final OutputStream out;
    private final List<Kind> kinds;
    private long writtenMs;

    EventStream(ClusterWatch cluster, OutputStream out, List<Kind> kinds) {
        this.cluster = cluster;
        this.out = out;
        this.kinds = kinds;
    }

    /**
     * @throws IOException when the page has gone.
     * @throws InterruptedException when it has not read for too long.
     */
    void run(String token, String version) throws IOException, InterruptedException {
        cluster.pageOpened();
        try {
            send("hello", JsonText.object(json -> {
                json.writeStringField("token", token);
                json.writeStringField("version", version);
            }));
            // Else the page would begin with members of which nothing is known yet.
            cluster.awaitFirstAnswers(FIRST_ANSWERS_MS);
            while (!cluster.isClosed()) {
                long seen = cluster.news();
                cluster.awaitNews(seen, sendNews());
            }
        } finally {
            cluster.pageClosed();
        }
    }

    /** @return when to look again, even if nothing is new. */
    private long sendNews() throws IOException {
        long dueMs = Long.MAX_VALUE;
        for (Kind kind : kinds) {
            long nowMs = cluster.nowMs();
            if (nowMs - kind.sentMs < kind.pauseMs) {
                dueMs = Math.min(dueMs, kind.sentMs + kind.pauseMs);
                continue;
            }
            byte[] newest = kind.newest.get();
            if (newest != kind.sent) {
                kind.sent = newest;
                kind.sentMs = nowMs;
                send(kind.name, newest);
            }
        }
        if (cluster.nowMs() - writtenMs >= PING_MS) {
            write(": ping\n\n".getBytes(StandardCharsets.US_ASCII)); // who has gone is found by writing
        }
        return Math.min(dueMs, writtenMs + PING_MS);
    }

    private void send(String name, byte[] json) throws IOException {
        byte[] head = ("event: " + name + "\ndata: ").getBytes(StandardCharsets.US_ASCII);
        byte[] event = new byte[head.length + json.length + 2];
        System.arraycopy(head, 0, event, 0, head.length);
        System.arraycopy(json, 0, event, head.length, json.length);
        event[event.length - 2] = '\n';
        event[event.length - 1] = '\n';
        write(event);
    }

    private void write(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush(); // the server would hold back up to 4 KiB
        writtenMs = cluster.nowMs();
    }
}

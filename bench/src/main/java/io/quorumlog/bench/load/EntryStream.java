package io.quorumlog.bench.load;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads the entries of a log over one connection, from the first to the last and again, and discards them. One thread. */
public final class EntryStream implements AutoCloseable {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final String ENTRIES_PER_READ = "10000";

    private final NodeConnection connection;
    private final boolean isTail;
    private final long lastIndex;
    private long index; // of the entry received last
    private int available; // entries received and not taken

    /** @param lastIndex index of the log's last entry; after it, reading starts over */
    public EntryStream(final InetSocketAddress member, final boolean isTail, final long lastIndex) throws IOException {
        this.isTail = isTail;
        this.lastIndex = lastIndex;
        index = lastIndex;
        connection = NodeQuery.connect(member, Access.ANONYMOUS, TIMEOUT_NS);
    }

    /** Takes one entry, and waits until there is one. */
    public void awaitEntry() throws IOException {
        if (available == 0) {
            final List<Reply> entries = isTail ? List.of(tail()) : read();
            available = entries.size();
            index = ((Reply.Number) values(entries.get(available - 1)).get(0)).value();
        }
        available--;
    }

    private Reply tail() throws IOException {
        if (index == lastIndex) {
            send("TAIL", "1"); // This also ends the previous TAIL.
        }
        Reply reply = connection.nextReply();
        while (reply == null || reply instanceof Reply.Simple) {
            reply = connection.receive(System.nanoTime() + TIMEOUT_NS);
        }
        return reply;
    }

    private List<Reply> read() throws IOException {
        send("READ", Long.toString(index == lastIndex ? 1 : index + 1), "COUNT", ENTRIES_PER_READ);
        return values(connection.receive(System.nanoTime() + TIMEOUT_NS));
    }

    private void send(final String... words) throws IOException {
        connection.send(Requests.of(words), System.nanoTime() + TIMEOUT_NS);
    }

    private static List<Reply> values(final Reply reply) throws IOException {
        if (reply instanceof Reply.Array array && !array.values().isEmpty()) {
            return array.values();
        }
        throw new IOException("the node sent no entries: " + reply);
    }

    @Override
    public void close() {
        connection.close();
    }
}

package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamNames.word;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one stream in pages. Each request is linearizable and safe to repeat, so any node may answer it. */
public final class StreamReader {
    // A client accepts replies of 64 MiB: 3 messages of the largest possible size, or 60 at the default limit.
    private static final int FIRST_PAGE = 3;
    private static final int LONGEST_PAGE = 60;
    private static final long PAGE_BYTES = 4 << 20;

    private final QuorumLogClient client;
    private final byte[] name;
    private int pageLength = FIRST_PAGE;

    public StreamReader(QuorumLogClient client, byte[] name) {
        this.client = client;
        this.name = name;
    }

    /** Null if the stream does not exist. */
    public @Nullable StreamInfo info() {
        Reply reply = client.command(word("XINFO"), word("STREAM"), name);
        if (StreamReplies.isNoStream(reply)) {
            return null;
        }
        List<Reply> map = StreamReplies.array(reply, 0);
        return new StreamInfo(
                StreamReplies.number(StreamReplies.value(map, "length")),
                StreamReplies.id(StreamReplies.value(map, "last-generated-id")),
                StreamReplies.number(StreamReplies.value(map, "entries-added")));
    }

    /** Visits up to {@code count} messages, oldest first. The bounds are those of XRANGE. */
    public void forward(String start, String end, long count, Consumer<Message> visitor) {
        // With an open end, a fast producer would keep this going for ever.
        List<Message> newest = page("XREVRANGE", end, start, 1);
        if (!newest.isEmpty()) {
            visit("XRANGE", start, newest.get(0).id().toString(), count, visitor);
        }
    }

    /** Visits up to {@code count} messages, newest first. */
    public void backward(String end, String start, long count, Consumer<Message> visitor) {
        visit("XREVRANGE", end, start, count, visitor);
    }

    /** Finds the last {@code count} messages up to an ID. */
    public Suffix last(long count, MessageId upTo) {
        Suffix[] found = {new Suffix(upTo, 0)};
        backward(
                upTo.toString(),
                "-",
                count,
                message -> found[0] = new Suffix(message.id().previous(), found[0].length() + 1));
        return found[0];
    }

    /** The newest messages of a stream: the ID after which they start, and their number. */
    public record Suffix(MessageId after, long length) {}

    /** The next page after an ID. If there is no message yet, waits up to {@code blockMs}, which must be positive. */
    public List<Message> after(MessageId id, long blockMs) {
        Reply reply = client.command(
                word("XREAD"),
                word("COUNT"),
                word(Integer.toString(pageLength)),
                word("BLOCK"),
                word(Long.toString(blockMs)),
                word("STREAMS"),
                name,
                word(id.toString()));
        return reply instanceof Reply.Nothing
                ? List.of()
                : measured(StreamReplies.array(StreamReplies.array(reply, 1).get(0), 2)
                        .get(1));
    }

    private void visit(String command, String from, String to, long count, Consumer<Message> visitor) {
        String next = from;
        for (long left = count; left > 0; ) {
            long wanted = Math.min(left, pageLength);
            List<Message> page = page(command, next, to, wanted);
            page.forEach(visitor);
            if (page.size() < wanted) {
                return;
            }
            String last = page.get(page.size() - 1).id().toString();
            left = last.equals(to) ? 0 : left - page.size();
            next = "(" + last;
        }
    }

    private List<Message> page(String command, String from, String to, long count) {
        return measured(
                client.command(word(command), name, word(from), word(to), word("COUNT"), word(Long.toString(count))));
    }

    /** Sizes the next page by the largest message of this one. */
    private List<Message> measured(Reply reply) {
        List<Message> page = StreamReplies.messages(reply);
        sizeNextPage(page);
        return page;
    }

    private void sizeNextPage(List<Message> page) {
        page.stream()
                .mapToLong(Message::bytes)
                .max()
                .ifPresent(largest -> pageLength = (int) Math.min(LONGEST_PAGE, 1 + PAGE_BYTES / (largest + 1)));
    }

    /** Visits the message of each ID, in few round trips. It is empty if the stream does not have it. */
    public void lookUp(List<MessageId> ids, Consumer<Optional<Message>> visitor) {
        for (int done = 0; done < ids.size(); ) {
            List<MessageId> part = ids.subList(done, Math.min(ids.size(), done + pageLength));
            List<Optional<Message>> page =
                    Pipelines.ask(client, part, id -> StreamReplies.words("XRANGE", name, id, id, "COUNT", 1)).stream()
                            .map(reply -> StreamReplies.messages(reply).stream().findFirst())
                            .toList();
            sizeNextPage(page.stream().flatMap(Optional::stream).toList());
            page.forEach(visitor);
            done += part.size();
        }
    }

    /** Null if the stream does not have it. */
    public @Nullable Message message(MessageId id) {
        return page("XRANGE", id.toString(), id.toString(), 1).stream()
                .findFirst()
                .orElse(null);
    }
}

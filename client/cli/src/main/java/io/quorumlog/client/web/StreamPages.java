package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamInfo;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.client.streams.StreamReplies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Serves pages of streams, and of a stream's groups and messages. The work and the size of each page are bounded. */
@NullMarked
final class StreamPages {
    /** Streams, groups or messages per page. */
    static final int LENGTH = 10;

    /** Enough to search 100,000 names of 64 bytes. A longer search continues on the next page. */
    static final int MOST_SCANS = 500;

    private static final int MOST_FIELDS = 32;
    private static final int HEAD_BYTES = 512;

    private final Supplier<QuorumLogClient> client;

    StreamPages(Supplier<QuorumLogClient> client) {
        this.client = client;
    }

    /** The streams from {@code cursor} on whose names contain {@code text}. */
    void streams(Request request) throws IOException, Refusal {
        String cursor = Long.toString(request.number("cursor", 0, Long.MAX_VALUE, 0));
        String pattern = "*" + request.text("text").replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
        answer(request, json -> {
            QuorumLogClient log = client.get();
            StreamNames page = names(log, cursor, pattern.getBytes(StandardCharsets.UTF_8));
            json.writeNumberField("total", StreamReplies.number(log.command("DBSIZE")));
            json.writeStringField("next", page.isLast() ? null : page.next());
            json.writeArrayFieldStart("streams");
            for (byte[] name : page.names()) {
                StreamInfo info = new StreamReader(log, name).info();
                if (info != null) {
                    json.writeStartObject();
                    json.writeFieldName("name");
                    head(json, name);
                    json.writeNumberField("length", info.length());
                    json.writeStringField("lastId", info.lastId().toString());
                    writeLargestLag(json, new GroupReader(log, name));
                    json.writeEndObject();
                }
            }
            json.writeEndArray();
        });
    }

    private static void writeLargestLag(JsonGenerator json, GroupReader reader) throws IOException {
        List<GroupReader.Group> groups;
        try {
            groups = groupsOf(reader);
        } catch (StreamException e) {
            return; // A stream with too many groups for one reply must not hide the list. Choosing it shows the error.
        }
        if (!groups.isEmpty()) {
            json.writeNumberField(
                    "lag",
                    groups.stream().mapToLong(GroupReader.Group::lag).max().orElseThrow());
        }
    }

    private static List<GroupReader.Group> groupsOf(GroupReader reader) {
        return Objects.requireNonNullElse(reader.groups(), List.of());
    }

    /** The groups of {@code stream} with the largest backlog. They are sorted by name, so that rows stay in place. */
    void groups(Request request) throws IOException, Refusal {
        byte[] name = name(request.text("stream"));
        answer(request, json -> {
            GroupReader reader = new GroupReader(client.get(), name);
            List<GroupReader.Group> all = groupsOf(reader);
            List<GroupReader.Group> shown = all.stream()
                    .sorted(Comparator.comparingLong(group -> -(group.lag() + group.pending())))
                    .limit(LENGTH)
                    .sorted(Comparator.comparing(GroupReader.Group::name, Arrays::compareUnsigned))
                    .toList();
            json.writeNumberField("total", all.size());
            json.writeArrayFieldStart("groups");
            for (GroupReader.Group group : shown) {
                write(json, group, reader.oldestPending(group));
            }
            json.writeEndArray();
        });
    }

    private static void write(JsonGenerator json, GroupReader.Group group, GroupReader.@Nullable Pending oldest)
            throws IOException {
        json.writeStartObject();
        json.writeFieldName("name");
        head(json, group.name());
        json.writeNumberField("consumers", group.consumers());
        json.writeNumberField("pending", group.pending());
        json.writeNumberField("lag", group.lag());
        if (oldest != null) {
            json.writeObjectFieldStart("oldest");
            json.writeStringField("id", oldest.id().toString());
            json.writeFieldName("consumer");
            head(json, oldest.consumer());
            json.writeNumberField("idleMs", oldest.idleMs());
            json.writeNumberField("deliveries", oldest.deliveries());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    /** Takes longer steps while few names match. A step with too many matches is repeated, because it has only one cursor. */
    private static StreamNames names(QuorumLogClient log, String cursor, byte[] pattern) {
        List<byte[]> names = new ArrayList<>();
        String next = cursor;
        int step = LENGTH;
        for (int scans = 0; scans < MOST_SCANS && names.size() < LENGTH; scans++) {
            int room = LENGTH - names.size();
            StreamNames found = StreamNames.scan(log, next, pattern, step);
            if (found.names().size() > room && step > room) {
                step = Math.max(room, step / 4);
                continue;
            }
            names.addAll(found.names());
            next = found.next();
            if (found.isLast()) {
                break;
            }
            step = Math.min(StreamNames.MAX_COUNT, 2 * step);
        }
        names.sort(Arrays::compareUnsigned);
        return new StreamNames(names, next);
    }

    /** The newest messages of {@code stream}, which is in Base64, or those below the ID {@code before}. */
    void messages(Request request) throws IOException, Refusal {
        byte[] name = name(request.text("stream"));
        MessageId before = MessageId.parse(request.text("before"));
        if (request.has("before") && before == null) {
            throw new Refusal(400, "before=: must be a message ID");
        }
        answer(request, json -> {
            int[] found = {0};
            json.writeArrayFieldStart("messages");
            String end = before == null ? "+" : before.previous().toString();
            new StreamReader(client.get(), name).backward(end, "-", LENGTH + 1, message -> {
                if (++found[0] <= LENGTH) {
                    write(json, message);
                }
            });
            json.writeEndArray();
            json.writeBooleanField("hasOlder", found[0] > LENGTH);
        });
    }

    private static byte[] name(String base64) throws Refusal {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "stream=: must be a name in Base64");
        }
    }

    private static void write(JsonGenerator json, Message message) {
        List<byte[]> fields = message.fields();
        try {
            json.writeStartObject();
            json.writeStringField("id", message.id().toString());
            json.writeNumberField("moreFields", Math.max(0, fields.size() / 2 - MOST_FIELDS));
            json.writeArrayFieldStart("fields");
            for (byte[] word : fields.subList(0, Math.min(fields.size(), 2 * MOST_FIELDS))) {
                head(json, word);
            }
            json.writeEndArray();
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("written to memory", e);
        }
    }

    private static void head(JsonGenerator json, byte[] bytes) throws IOException {
        json.writeStartObject();
        json.writeNumberField("bytes", bytes.length);
        json.writeBinaryField("payload", Arrays.copyOf(bytes, Math.min(bytes.length, HEAD_BYTES)));
        json.writeEndObject();
    }

    /** The page polls, so a cluster without a leader or without streams is a state to show, not a failed request. */
    private static void answer(Request request, JsonText.Fields fields) throws IOException {
        byte[] body;
        try {
            body = JsonText.object(fields);
        } catch (QuorumLogException | StreamException e) {
            body = JsonText.object(json -> json.writeStringField("problem", e.getMessage()));
        }
        request.answer(200, "application/json", body);
    }
}

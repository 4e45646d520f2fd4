package io.quorumlog.client.cli.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.PayloadText;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** {@code xadd STREAM [*] --json}: adds the messages that {@link JsonLine} has printed, and stops at the first error. */
@NullMarked
public final class JsonMessages {
    /** What the CLI prints beside a message's fields. */
    private static final Set<String> PRINTED_KEYS = Set.of(
            "id",
            "index",
            "term",
            "timestamp_ms",
            "stream",
            "stream_base64",
            "consumer",
            "consumer_base64",
            "idle_ms",
            "deliveries");

    private static final int MAX_WARNINGS = 10;

    private final Set<String> unknownKeys = new HashSet<>();
    private final QuorumLogClient client;
    private final Output output;
    private final byte[] stream;
    private final boolean keepsIds;
    private final List<List<byte[]>> unsent = new ArrayList<>();
    private long unsentBytes;
    private long added;
    private @Nullable String previousId;

    private JsonMessages(QuorumLogClient client, Output output, byte[] stream, boolean keepsIds) {
        this.client = client;
        this.output = output;
        this.stream = stream;
        this.keepsIds = keepsIds;
    }

    /** Null if the words are another command. */
    public static @Nullable JsonMessages of(
            List<byte[]> words, Options options, QuorumLogClient client, Output output) {
        List<byte[]> rest = words.stream()
                .filter(word -> !Arrays.equals(word, bytes("--json")))
                .toList();
        boolean isJson =
                words.size() == rest.size() + 1 || (words.size() == rest.size() && options.format() == Format.JSON);
        if (!isJson
                || !(rest.size() == 2 || (rest.size() == 3 && Arrays.equals(rest.get(2), bytes("*"))))
                || !Words.command(words).equals(StreamWrites.XADD)) {
            return null;
        }
        if (Words.looksLikeOption(rest.get(1))) {
            throw Options.refusal(rest, 1, "stream");
        }
        return new JsonMessages(
                client, output, options.escaped() ? PayloadText.unescaped(rest.get(1)) : rest.get(1), rest.size() == 2);
    }

    public void run(InputStream input, ErrorLines errors) throws IOException {
        InputStream sendingWhenIdle = new FilterInputStream(input) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (available() == 0) {
                    send();
                }
                return super.read(bytes, offset, length);
            }
        };
        try (JsonParser json = JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNameLength(QuorumLogClient.MAX_PAYLOAD_BYTES)
                        .maxStringLength(2 * QuorumLogClient.MAX_PAYLOAD_BYTES)
                        .build())
                .build()
                .createParser(sendingWhenIdle)) {
            while (json.nextToken() != null) {
                unsent.add(message(json, errors));
                if (unsent.size() == QuorumLogClient.MAX_BATCH_ENTRIES
                        || unsentBytes >= QuorumLogClient.MAX_BATCH_BYTES) {
                    send();
                }
            }
            send();
        } catch (JsonProcessingException e) {
            send();
            throw new IOException(
                    "message " + (added + 1) + " and the rest were not added: " + e.getOriginalMessage(), e);
        }
    }

    private List<byte[]> message(JsonParser json, ErrorLines errors) throws IOException {
        require(json, json.isExpectedStartObjectToken(), "an object, as xrange --json prints it");
        String id = "*";
        List<byte[]> fields = new ArrayList<>();
        for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
            json.nextToken();
            if (key.equals("id") && keepsIds) {
                id = json.getText();
                require(json, id.equals("*") || MessageId.parse(id) != null, "a message ID");
            } else if (key.equals("fields") || key.equals("fields_base64")) {
                readFields(json, key.equals("fields"), fields);
            } else {
                json.skipChildren();
                if (!PRINTED_KEYS.contains(key) && unknownKeys.size() < MAX_WARNINGS && unknownKeys.add(key)) {
                    errors.line("warning: message " + (added + unsent.size() + 1) + " has the unknown key \""
                            + key.substring(0, Math.min(key.length(), 100))
                            + "\", which is ignored; only id, fields and fields_base64 are read");
                }
            }
        }
        require(json, !fields.isEmpty() && fields.size() % 2 == 0, "names and values in fields or fields_base64");
        List<byte[]> words = new ArrayList<>(List.of(bytes(StreamWrites.XADD), stream));
        // Otherwise a refused message would leave a gap that can't be filled.
        words.addAll(previousId == null || id.equals("*") ? List.of() : List.of(bytes("IFLAST"), bytes(previousId)));
        previousId = id.equals("*") ? null : id;
        words.add(bytes(id));
        words.addAll(fields);
        return words;
    }

    private void readFields(JsonParser json, boolean isText, List<byte[]> fields) throws IOException {
        require(json, json.currentToken().isStructStart(), "an object with the fields");
        for (JsonToken token = json.nextToken(); !token.isStructEnd(); token = json.nextToken()) {
            require(json, !token.isStructStart() && token != JsonToken.VALUE_NULL, "a string as a field's value");
            byte[] word = isText ? bytes(json.getText()) : json.getBinaryValue();
            require(json, !isText || new String(word, UTF_8).equals(json.getText()), "valid Unicode");
            fields.add(word);
            unsentBytes += word.length + Long.BYTES;
            require(json, unsentBytes <= 2L * QuorumLogClient.MAX_PAYLOAD_BYTES, "a message within max-entry-bytes");
        }
    }

    private static void require(JsonParser json, boolean holds, String expected) throws JsonParseException {
        if (!holds) {
            throw new JsonParseException(json, "expected " + expected);
        }
    }

    private void send() throws IOException {
        while (!unsent.isEmpty()) {
            List<Reply> replies = StreamWrites.send(client, unsent);
            for (int i = 0; i < replies.size(); i++, added++) {
                if (replies.get(i) instanceof Reply.Failure failure) {
                    throw new IOException("message " + (added + 1) + ": " + failure.text() + "; "
                            + replies.stream()
                                    .skip(i)
                                    .filter(Reply.Bulk.class::isInstance)
                                    .count() + " later ones are known to be added");
                }
                output.bytes(StreamReplies.bytes(replies.get(i))).endLine();
            }
            unsent.subList(0, replies.size()).clear();
        }
        unsentBytes = 0;
        output.flush();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}

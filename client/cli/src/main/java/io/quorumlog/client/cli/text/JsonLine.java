package io.quorumlog.client.cli.text;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.Entry;
import io.quorumlog.client.Member;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.StreamInfo;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Results as JSON, each an object on one line. */
public final class JsonLine {
    /** A figure of STATUS. The cluster's id is none, even if it has digits only. */
    private static final Pattern FIGURE = Pattern.compile("0|[1-9][0-9]{0,18}");

    private static final Pattern MEMBER = Pattern.compile("member_([0-9]+)");

    private JsonLine() {}

    public static byte[] entry(Entry entry) {
        return JsonText.object(json -> {
            place(json, entry);
            bytes(json, "payload", entry.payload());
        });
    }

    public static byte[] message(Entry entry, byte[] stream, Message message) {
        return JsonText.object(json -> {
            place(json, entry);
            bytes(json, "stream", stream);
            idAndFields(json, message);
        });
    }

    public static byte[] message(Message message) {
        return JsonText.object(json -> idAndFields(json, message));
    }

    public static byte[] stream(byte[] name, StreamInfo info) {
        return JsonText.object(json -> {
            bytes(json, "stream", name);
            json.writeNumberField("length", info.length());
            json.writeStringField("last_id", info.lastId().toString());
        });
    }

    /** @param oldest null if no message is pending. */
    public static byte[] group(byte[] stream, GroupReader.Group group, GroupReader.Pending oldest) {
        return JsonText.object(json -> {
            bytes(json, "stream", stream);
            bytes(json, "group", group.name());
            json.writeNumberField("consumers", group.consumers());
            json.writeNumberField("pending", group.pending());
            json.writeNumberField("lag", group.lag());
            json.writeStringField("last_delivered_id", group.lastDeliveredId().toString());
            json.writeFieldName("oldest_pending");
            if (oldest == null) {
                json.writeNull();
            } else {
                json.writeStartObject();
                pendingFields(json, oldest);
                json.writeEndObject();
            }
        });
    }

    public static byte[] pending(GroupReader.Pending pending) {
        return JsonText.object(json -> pendingFields(json, pending));
    }

    public static byte[] pending(GroupReader.Pending pending, Message message) {
        return JsonText.object(json -> {
            pendingFields(json, pending);
            if (message == null) {
                json.writeNullField("fields");
            } else {
                fields(json, message);
            }
        });
    }

    private static void pendingFields(JsonGenerator json, GroupReader.Pending pending) throws IOException {
        json.writeStringField("id", pending.id().toString());
        bytes(json, "consumer", pending.consumer());
        json.writeNumberField("idle_ms", pending.idleMs());
        json.writeNumberField("deliveries", pending.deliveries());
    }

    /** The reply to XPENDING without a range. */
    static byte[] pendingSummary(List<Reply> parts) {
        return JsonText.object(json -> {
            json.writeNumberField("pending", StreamReplies.number(parts.get(0)));
            json.writeStringField("first_id", parts.get(1) instanceof Reply.Bulk id ? id.text() : null);
            json.writeStringField("last_id", parts.get(2) instanceof Reply.Bulk id ? id.text() : null);
            json.writeArrayFieldStart("consumers");
            for (Reply consumer : parts.get(3) instanceof Reply.Array all ? all.values() : List.<Reply>of()) {
                List<Reply> pair = StreamReplies.array(consumer, 2);
                json.writeStartObject();
                bytes(json, "consumer", StreamReplies.bytes(pair.get(0)));
                json.writeNumberField("pending", Words.checkedNumber("pending", StreamReplies.bytes(pair.get(1))));
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    public static byte[] consumer(GroupReader.Consumer consumer) {
        return JsonText.object(json -> {
            bytes(json, "consumer", consumer.name());
            json.writeNumberField("pending", consumer.pending());
            json.writeNumberField("idle_ms", consumer.idleMs());
        });
    }

    private static void place(JsonGenerator json, Entry entry) throws IOException {
        json.writeNumberField("index", entry.index());
        json.writeNumberField("term", entry.term());
        json.writeNumberField("timestamp_ms", entry.timestampMs());
    }

    /** Text where the bytes are UTF-8, and Base64 under another name where they are not. */
    public static void bytes(JsonGenerator json, String key, byte[] bytes) throws IOException {
        if (PayloadText.isUtf8(bytes)) {
            json.writeFieldName(key);
            json.writeUTF8String(bytes, 0, bytes.length);
        } else {
            json.writeBinaryField(key + "_base64", bytes);
        }
    }

    private static void idAndFields(JsonGenerator json, Message message) throws IOException {
        json.writeStringField("id", message.id().toString());
        fields(json, message);
    }

    /** The fields are an object if that loses nothing, and otherwise an array of names and values in Base64. */
    public static void fields(JsonGenerator json, Message message) throws IOException {
        List<byte[]> fields = message.fields();
        Map<String, byte[]> byName = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i += 2) {
            byName.put(new String(fields.get(i), StandardCharsets.UTF_8), fields.get(i + 1));
        }
        if (2 * byName.size() == fields.size() && fields.stream().allMatch(PayloadText::isUtf8)) {
            json.writeObjectFieldStart("fields");
            for (Map.Entry<String, byte[]> field : byName.entrySet()) {
                bytes(json, field.getKey(), field.getValue());
            }
            json.writeEndObject();
        } else {
            json.writeArrayFieldStart("fields_base64");
            for (byte[] word : fields) {
                json.writeBinary(word);
            }
            json.writeEndArray();
        }
    }

    static byte[] member(Member member) {
        return JsonText.object(json -> {
            json.writeNumberField("id", member.id());
            json.writeStringField("peer", member.peerAddress());
            json.writeStringField("client", member.clientAddress());
            json.writeStringField("role", member.role());
        });
    }

    /** The keys of STATUS; figures are numbers, what is not known is null, and the members are an array. */
    public static byte[] status(Map<String, String> status) {
        return JsonText.object(json -> {
            List<Map.Entry<String, String>> members = new ArrayList<>();
            for (Map.Entry<String, String> line : status.entrySet()) {
                if (MEMBER.matcher(line.getKey()).matches()) {
                    members.add(line);
                } else {
                    value(json, line.getKey(), line.getValue());
                }
            }
            json.writeArrayFieldStart("members");
            for (Map.Entry<String, String> line : members) {
                json.writeStartObject();
                Matcher id = MEMBER.matcher(line.getKey());
                if (id.matches()) {
                    json.writeNumberField("id", Integer.parseInt(id.group(1)));
                }
                for (String field : line.getValue().split(",")) {
                    int equals = field.indexOf('=');
                    value(json, field.substring(0, Math.max(0, equals)), field.substring(equals + 1));
                }
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void value(JsonGenerator json, String key, String value) throws IOException {
        if (value.isEmpty()) {
            json.writeNullField(key);
        } else if (key.equals("connected")) {
            json.writeBooleanField(key, value.equals("yes"));
        } else if (FIGURE.matcher(value).matches() && !key.equals("cluster_id")) {
            json.writeNumberField(key, Long.parseLong(value));
        } else {
            json.writeStringField(key, value);
        }
    }
}

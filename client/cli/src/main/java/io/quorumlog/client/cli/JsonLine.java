package io.quorumlog.client.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.Entry;
import io.quorumlog.client.Member;
import io.quorumlog.client.json.JsonText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Results as JSON, each an object on one line. */
final class JsonLine {
    /** A figure of STATUS. The cluster's id is none, even if it has digits only. */
    private static final Pattern FIGURE = Pattern.compile("0|[1-9][0-9]{0,18}");

    private static final Pattern MEMBER = Pattern.compile("member_([0-9]+)");

    private JsonLine() {}

    /** The payload is text where it is UTF-8, and Base64 under another name where it is not. */
    static byte[] entry(Entry entry) {
        return JsonText.object(json -> {
            json.writeNumberField("index", entry.index());
            json.writeNumberField("term", entry.term());
            json.writeNumberField("timestamp_ms", entry.timestampMs());
            if (PayloadText.isUtf8(entry.payload())) {
                json.writeFieldName("payload");
                json.writeUTF8String(entry.payload(), 0, entry.payload().length);
            } else {
                json.writeBinaryField("payload_base64", entry.payload());
            }
        });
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
    static byte[] status(Map<String, String> status) {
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

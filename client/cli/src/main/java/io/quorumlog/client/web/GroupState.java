package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.Waiting;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A consumer group at one moment, and whether it is in trouble. */
@NullMarked
final class GroupState {
    private static final long OLD_MS = 60_000;
    private static final long MANY_DELIVERIES = 3;
    private static final long LARGE_LAG = 10_000;

    final byte[] stream;
    final GroupReader.Group group;
    final long atMs = System.currentTimeMillis();
    GroupReader.Policy policy = GroupReader.Policy.OFF;
    Waiting.Group waiting = Waiting.Group.NONE;
    long deadLetters;

    /** Of the oldest message that is pending or unread; 0 if that is unknown. */
    long ageMs;

    private GroupReader.@Nullable Pending oldest;

    GroupState(byte[] stream, GroupReader.Group group) {
        this.stream = stream;
        this.group = group;
    }

    void onOldestPending(GroupReader.Pending pending) {
        oldest = pending;
        ageMs = Math.max(ageMs, pending.idleMs());
        onUnfinished(pending.id());
    }

    void onUnfinished(MessageId id) {
        ageMs = Math.max(ageMs, id.isTime() ? atMs - id.ms() : 0);
    }

    @Nullable
    String trouble() {
        if (oldest != null && (oldest.idleMs() >= OLD_MS || oldest.deliveries() >= MANY_DELIVERIES)) {
            return "stuck";
        }
        if (group.lag() >= LARGE_LAG || ageMs >= OLD_MS || (group.lag() > 0 && group.consumers() == 0)) {
            return "behind";
        }
        return deadLetters > 0 ? "dead-letters" : null;
    }

    void write(JsonGenerator json) throws IOException {
        StreamJson.name(json, "stream", stream);
        StreamJson.name(json, "name", group.name());
        json.writeNumberField("consumers", group.consumers());
        json.writeNumberField("pending", group.pending());
        json.writeNumberField("lag", group.lag());
        json.writeNumberField("ageMs", ageMs);
        json.writeNumberField("deadLetters", deadLetters);
        json.writeStringField("trouble", trouble());
        json.writeStringField("lastDeliveredId", group.lastDeliveredId().toString());
        if (oldest != null) {
            json.writeObjectFieldStart("oldest");
            StreamJson.pending(json, oldest);
            json.writeEndObject();
        }
        json.writeNumberField("waiting", waiting.messages());
        StreamJson.objects(json, "keys", waiting.keys(), key -> {
            final byte[] value = key.key();
            if (value != null) {
                StreamJson.name(json, "key", value);
            }
            json.writeNumberField("waiting", key.messages());
            json.writeStringField("id", key.id().toString());
            StreamJson.name(json, "consumer", key.consumer());
            json.writeNumberField("deliveries", key.deliveries());
        });
        json.writeObjectFieldStart("policy");
        json.writeNumberField("maxPending", policy.maxPending());
        final byte[] field = policy.orderBy();
        if (field != null) {
            StreamJson.name(json, "orderBy", field);
        }
        json.writeNumberField("redeliverMs", policy.redeliverMs());
        json.writeNumberField("backoffMs", policy.backoffMs());
        json.writeNumberField("maxDeliveries", policy.maxDeliveries());
        byte[] target = policy.deadLetters();
        if (target != null) {
            StreamJson.name(json, "deadLetters", target);
        }
        json.writeEndObject();
    }
}

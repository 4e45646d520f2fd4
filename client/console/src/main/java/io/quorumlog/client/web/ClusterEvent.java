package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.json.JsonText;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/** The event {@code cluster}, for one page: how each member is. */
final class ClusterEvent {
    private static final long TIMES_MS = 1000;
    private static final long NO_TIME = 0;

    private final ClusterWatch cluster;
    private final BooleanSupplier isDemo;
    private byte[] json;
    private byte[] withoutTimes;
    private long madeMs;

    /** @param isDemo whether the console can kill and restart the members. */
    ClusterEvent(ClusterWatch cluster, BooleanSupplier isDemo) {
        this.cluster = cluster;
        this.isDemo = isDemo;
    }

    /** The same array while nothing has changed; what changes by itself, such as a node's age, does so each second. */
    byte[] newest() {
        long nowMs = cluster.nowMs();
        byte[] compared = json(NO_TIME);
        if (!Arrays.equals(compared, withoutTimes) || nowMs - madeMs >= TIMES_MS) {
            withoutTimes = compared;
            madeMs = nowMs;
            json = json(Math.max(1, nowMs));
        }
        return json;
    }

    private byte[] json(long nowMs) {
        return JsonText.object(object -> {
            object.writeBooleanField("demo", isDemo.getAsBoolean());
            if (cluster.isRestricted()) {
                object.writeBooleanField("restricted", true);
            }
            object.writeArrayFieldStart("members");
            for (ClusterWatch.Row row : cluster.rows()) {
                object.writeStartObject();
                if (row.id() == 0) {
                    object.writeNullField("id");
                } else {
                    object.writeNumberField("id", row.id());
                }
                object.writeStringField("address", row.address());
                if (row.isLearner()) {
                    object.writeBooleanField("learner", true);
                }
                object.writeBooleanField("answers", row.answers());
                if (row.answers()) {
                    answer(object, row.state(), nowMs);
                } else {
                    silence(object, row.state(), nowMs);
                }
                object.writeEndObject();
            }
            object.writeEndArray();
        });
    }

    private static void answer(JsonGenerator json, MemberWatch.State state, long nowMs) throws IOException {
        Status status = state.status();
        json.writeStringField("role", status.text("role"));
        json.writeNumberField("term", status.number("term"));
        json.writeNumberField("votedFor", status.number("voted_for"));
        json.writeNumberField("leader", status.number("leader_id"));
        json.writeNumberField("last", status.number("last_index"));
        json.writeNumberField("durable", status.number("durable_index"));
        json.writeNumberField("commit", status.number("commit_index"));
        json.writeNumberField("liveBytes", status.number("live_bytes"));
        json.writeNumberField("reclaimableBytes", status.number("reclaimable_bytes"));
        if (!status.text("reclaim_with").isEmpty()) {
            json.writeStringField("reclaimWith", status.text("reclaim_with"));
        }
        json.writeNumberField("lastClient", status.number("last_client_index"));
        json.writeNumberField("first", status.number("first_index"));
        json.writeNumberField("firstPlain", status.number("first_plain_index"));
        json.writeNumberField("uptimeMs", nowMs == NO_TIME ? 0 : status.number("uptime_ms"));
        json.writeBooleanField(
                "blank", state.sample() != null && state.sample().metrics().isBlank());
    }

    private static void silence(JsonGenerator json, MemberWatch.State state, long nowMs) throws IOException {
        json.writeStringField("problem", state == null ? "not contacted yet" : state.problem());
        json.writeNumberField("silentMs", state == null || nowMs == NO_TIME ? 0 : nowMs - state.heardMs());
    }
}

package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.streams.DeadLetterCounts;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.Rate;
import io.quorumlog.client.streams.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A consumer group at one moment, and whether it is in trouble. */
@NullMarked
final class GroupState {
    private static final long OLD_MS = 60_000;
    private static final long MANY_DELIVERIES = 3;
    private static final long LARGE_LAG = 10_000;
    private static final long MANY_RETRYING = 1000;

    final byte[] stream;
    final GroupReader.Group group;
    final long atMs = System.currentTimeMillis();
    GroupReader.Policy policy = GroupReader.Policy.OFF;
    Waiting.Group waiting = Waiting.Group.NONE;
    GroupCounts counts;

    /** Null if the user may not read the dead-letter stream. */
    DeadLetterCounts.@Nullable Count deadLetters = DeadLetterCounts.Count.NONE;

    /** Of the oldest message that is pending or unread; 0 if that is unknown. */
    long ageMs;

    /** It is examined only while jobs wait. */
    boolean hasLiveWorker;

    private @Nullable PendingJob oldest;
    private long unreadAgeMs;

    GroupState(byte[] stream, GroupReader.Group group) {
        this.stream = stream;
        this.group = group;
        hasLiveWorker = group.consumers() > 0;
        // These estimates remain if the request for the exact counts fails.
        counts = new GroupCounts(group.lag(), group.pending(), 0, 0, 0, 0, Rate.OFF);
    }

    GroupName name() {
        return new GroupName(stream, group.name());
    }

    /** The oldest job may only wait for its retry, while a later one is stuck. */
    void onOldestPending(List<PendingJob> jobs) {
        if (!jobs.isEmpty()) {
            oldest = jobs.stream().filter(PendingJob::isAbandoned).findFirst().orElse(jobs.get(0));
            ageMs = Math.max(
                    ageMs,
                    Math.max(
                            oldest.pending().idleMs(),
                            ageOf(jobs.get(0).pending().id())));
        }
    }

    void onOldestUnread(final MessageId id) {
        unreadAgeMs = ageOf(id);
        ageMs = Math.max(ageMs, unreadAgeMs);
    }

    private long ageOf(final MessageId id) {
        return id.isTime() ? atMs - id.ms() : 0;
    }

    /** All that is wrong with it. */
    List<String> troubles() {
        final List<String> reasons = new ArrayList<>();
        final boolean hasTimeout = policy.redeliverMs() > 0;
        final boolean isStuck = oldest != null
                && (oldest.isInFlight() || !counts.rate().isReached())
                && ((hasTimeout ? oldest.isAbandoned() : oldest.pending().idleMs() >= OLD_MS)
                        || oldest.pending().deliveries() >= MANY_DELIVERIES);
        // The age of a message that is stuck, or that has a timeout, is no reason of its own.
        final boolean isBehind = counts.ready() >= LARGE_LAG
                || waiting.isBacklogFull()
                || (isStuck || hasTimeout ? unreadAgeMs : ageMs) >= OLD_MS
                || (counts.ready() > 0 && !hasLiveWorker);
        if (counts.isPaused()) {
            reasons.add("paused");
        } else {
            reasons.addAll(isStuck ? List.of("stuck") : List.of());
            reasons.addAll(isBehind ? List.of("behind") : List.of());
        }
        if (counts.retrying() >= MANY_RETRYING) {
            reasons.add("retrying");
        }
        if (deadLetters != null && deadLetters.value() > 0) {
            reasons.add("dead-letters");
        }
        return reasons;
    }

    /** @param delayed the scheduled messages that will move to its stream */
    void write(JsonGenerator json, long delayed) throws IOException {
        StreamJson.name(json, "stream", stream);
        StreamJson.name(json, "name", group.name());
        json.writeNumberField("consumers", group.consumers());
        json.writeBooleanField("lacksWorker", !hasLiveWorker);
        json.writeNumberField("pending", group.pending());
        json.writeNumberField("lag", group.lag());
        json.writeNumberField("ageMs", ageMs);
        json.writeObjectField("deadLetters", deadLetters == null ? null : deadLetters.value());
        json.writeBooleanField("mayHaveMoreDeadLetters", deadLetters != null && !deadLetters.isExact());
        json.writeNumberField("ready", counts.ready());
        json.writeNumberField("inFlight", counts.inFlight());
        json.writeNumberField("retrying", counts.retrying());
        json.writeNumberField("delayed", delayed);
        json.writeNumberField("exhausted", counts.exhausted());
        json.writeNumberField("pausedSinceMs", counts.pausedSinceMs());
        json.writeArrayFieldStart("troubles");
        for (final String reason : troubles()) {
            json.writeString(reason);
        }
        json.writeEndArray();
        json.writeStringField("lastDeliveredId", group.lastDeliveredId().toString());
        if (oldest != null) {
            json.writeObjectFieldStart("oldest");
            StreamJson.pending(json, oldest);
            json.writeEndObject();
        }
        json.writeNumberField("waiting", waiting.messages());
        json.writeNumberField("undelivered", waiting.undelivered());
        json.writeBooleanField("isAtMaxPending", waiting.isFull());
        json.writeBooleanField("isBacklogFull", waiting.isBacklogFull());
        StreamJson.objects(json, "keys", waiting.keys(), key -> {
            final byte[] value = key.key();
            if (value != null) {
                StreamJson.name(json, "key", value);
            }
            final byte[] missing = key.missingField();
            if (missing != null) {
                StreamJson.name(json, "missingField", missing);
            }
            json.writeNumberField("waiting", key.messages());
            json.writeStringField("id", key.id().toString());
            StreamJson.name(json, "consumer", key.consumer());
            json.writeNumberField("deliveries", key.deliveries());
        });
        json.writeNumberField("rateLimitedUntilMs", counts.rate().limitedUntilMs());
        json.writeBooleanField("isOnDead", GroupName.isOnDead(group.name()));
        json.writeObjectFieldStart("policy");
        if (counts.rate().isOn()) {
            json.writeStringField("rate", counts.rate().text());
        }
        json.writeNumberField("maxPending", policy.maxPending());
        final byte[] field = policy.orderBy();
        if (field != null) {
            StreamJson.name(json, "orderBy", field);
        }
        json.writeBooleanField("isOrdered", policy.isOrdered());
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

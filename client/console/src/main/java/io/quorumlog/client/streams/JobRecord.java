package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.optional;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record from XJOBGET or XJOBLIST. */
public final class JobRecord {
    private final List<Reply> map;

    public JobRecord(final Reply reply) {
        map = array(reply, 0);
    }

    public String state() {
        return text("state");
    }

    /** Empty unless the job is tracked and known. */
    public String serial() {
        return text("serial");
    }

    public boolean isTracked() {
        return !serial().isEmpty();
    }

    public boolean isUnfinished() {
        return List.of("scheduled", "ready", "running", "retrying").contains(state());
    }

    public boolean isAt(final JobPlace place, final MessageId id) {
        return text("position").equals(place.at(id));
    }

    public MessageId messageId() {
        final String position = text("position");
        final MessageId id = MessageId.parse(position.substring(position.indexOf(':') + 1));
        if (id == null) {
            throw StreamReplies.unexpected("a job's position");
        }
        return id;
    }

    public long nextRunMs() {
        return optional(map, "next-run") instanceof Reply.Number time ? time.value() : 0;
    }

    public byte @Nullable [] progress() {
        return optional(map, "progress") instanceof Reply.Bulk progress ? progress.bytes() : null;
    }

    /** Only a full record has it. */
    public Message message() {
        final List<Reply> parts = array(StreamReplies.value(map, "message"), 2);
        return Message.of(parts.get(0), parts.get(1));
    }

    private String text(final String name) {
        return optional(map, name) instanceof Reply.Bulk value ? value.text() : "";
    }
}

package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.value;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Locale;

/**
 * A job of the source, without its payload.
 *
 * @param id empty for a plain job
 * @param isLatest whether its key names it
 */
record ListedJob(String id, boolean isLatest, String position) {
    /** For a full record. */
    static ListedJob of(final Reply reply) {
        final JobRecord record = new JobRecord(reply);
        final List<Reply> map = array(reply, 0);
        final List<Reply> fields = array(array(value(map, "message"), 2).get(1), 2);
        return new ListedJob(record.isTracked() ? claimedId(fields) : "", false, Server.text(value(map, "position")));
    }

    /** The ID that a message starts with; empty if it has none. */
    static String claimedId(final List<Reply> fields) {
        final JobName name = JobName.of(
                fields.stream().limit(JobName.WORDS).map(StreamReplies::bytes).toList());
        return name == null ? "" : new String(name.id(), ISO_8859_1);
    }

    boolean isTracked() {
        return !id.isEmpty();
    }

    String key() {
        return id.substring(id.indexOf(':') + 1);
    }

    JobPlace place() {
        return JobPlace.valueOf(position.substring(0, position.indexOf(':')).toUpperCase(Locale.ROOT));
    }

    ListedJob withLatestSerial(final String serial) {
        return new ListedJob(id, id.startsWith(serial + ":"), position);
    }
}

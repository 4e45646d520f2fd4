package io.quorumlog.client.cli.log;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TrimmedException;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Where an earlier run of a {@code --writer} import ended, and whether this run has the same input up to there. */
@NullMarked
public final class ImportPosition {
    /** What recovery from a survivor appends to the names of the writers that it ends. */
    private static final String ENDED = " (ended)";

    private final String name;
    private long lines;
    private long endedId;
    private @Nullable Entry lastEntry;

    /** Takes over the name. */
    public ImportPosition(QuorumLogClient client, String name) {
        this.name = name;
        lines = client.lastAppended();
        String wanted = lines > 0 ? name : name + ENDED;
        LogCommands.forEachWriter(client, writer -> {
            if (writer.get(1) instanceof Reply.Bulk listed && listed.text().equals(wanted)) {
                adopt(client, writer);
            }
        });
        if (endedId != 0 && lastEntry == null) {
            throw refusal("its last entry is trimmed, so the input can't be compared with it");
        }
    }

    private void adopt(QuorumLogClient client, List<Reply> writer) {
        long lastNumber = StreamReplies.number(writer.get(2));
        long lastIndex = StreamReplies.number(writer.get(3));
        if (lines == 0) {
            endedId = StreamReplies.number(writer.get(0));
            lines = lastNumber;
        }
        try {
            if (lines == lastNumber && lastIndex > 0) {
                lastEntry = client.readFresh(lastIndex, 1).stream().findFirst().orElse(null);
            }
        } catch (TrimmedException e) {
            // Only the number of lines can be checked.
        }
    }

    /** The number of lines that are done. */
    public long lines() {
        return lines;
    }

    /**
     * Throws unless the skipped lines fit what the log holds.
     *
     * @param lastPayload of the last append among them
     */
    public void check(long skipped, byte @Nullable [] lastPayload) {
        if (skipped < lines) {
            throw refusal("this input has only " + skipped);
        }
        if (lastEntry != null && !Arrays.equals(lastEntry.payload(), lastPayload)) {
            throw refusal("its last entry, at index " + lastEntry.index() + ", differs from this input");
        }
    }

    private CommandFailure refusal(String reason) {
        return new CommandFailure("can't resume: writer '" + name + "' has appended " + lines + " lines"
                + (endedId == 0 ? "" : " before the cluster was re-created from a survivor") + ", but " + reason
                + "; nothing was appended: use a new name for different input"
                + (endedId == 0 ? "" : ", or run writerend " + endedId));
    }
}

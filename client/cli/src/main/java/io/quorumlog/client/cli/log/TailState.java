package io.quorumlog.client.cli.log;

import io.quorumlog.client.LogTail;
import io.quorumlog.client.Position;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.internal.ClusterIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Where a tail stands, in a file: the {@link Position} of the last entry that the output has taken. The file
 * is replaced as a whole, and never ahead of the output: after a kill entries may come twice, and none is missing.
 */
final class TailState {
    private final Path file;
    private String clusterId = "";
    private Position saved; // null: there is none yet

    /** @throws CommandFailure if there is a file that can't be read, or holds something else. */
    TailState(byte[] name) {
        String text = new String(name, StandardCharsets.UTF_8);
        try {
            file = Path.of(text).toAbsolutePath();
            if (file.getFileName() == null || !Files.isWritable(file.getParent())) {
                throw new CommandFailure("can't write " + text + ": can't create files in its directory");
            }
            if (Files.notExists(file)) {
                return;
            }
            // Read as bytes: a file that is not text is then reported as another file, and not as malformed.
            String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
            if (content.isEmpty()) {
                return; // made in advance
            }
            saved = Position.parse(content);
            clusterId = saved.clusterId();
        } catch (IOException | InvalidPathException e) {
            throw new CommandFailure("can't read " + text + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(text + " is not a valid state file for tail --state");
        }
    }

    /** Opens a tail after the saved position; null if there is none yet. */
    LogTail resume(QuorumLogClient client) {
        return saved == null ? null : client.tailAfter(saved);
    }

    /** What to do about a log with a different history. */
    String advice() {
        return ", and delete " + file;
    }

    /** Like {@link #checkCluster}, but leaves a survivor's cluster to the tail, which can tell it from an old member. */
    void checkStart(String id) {
        if (!ClusterIds.areRelated(clusterId, id)) {
            checkCluster(id);
        }
    }

    /** @throws CommandFailure if the file tells of another cluster's log. */
    void checkCluster(String id) {
        if (!id.isEmpty() && !clusterId.isEmpty() && !id.equals(clusterId)) {
            throw new CommandFailure(file + " belongs to cluster " + clusterId + ", but this is cluster " + id
                    + ": delete the file to start over, or check --servers");
        }
        clusterId = id.isEmpty() ? clusterId : id;
    }

    /** The output has taken all entries up to this one. The arguments are those of a {@link Position}. */
    void save(long index, long term, long timestampMs) {
        // Term and timestamp have a line of their own, so scripts that read the first line keep working.
        byte[] content = (new Position(clusterId, index, 0, 0) + "\n"
                        + (term == 0 && timestampMs == 0 ? "" : term + " " + timestampMs + "\n"))
                .getBytes(StandardCharsets.US_ASCII);
        Path written = file.resolveSibling(file.getFileName() + ".new");
        try {
            try (FileChannel channel = FileChannel.open(
                    written,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(content));
                channel.force(true);
            }
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new CommandFailure("can't write " + file + ": " + e.getMessage());
        }
        saved = new Position(clusterId, index, term, timestampMs);
    }
}

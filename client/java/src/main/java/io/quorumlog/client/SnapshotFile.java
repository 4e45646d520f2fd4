package io.quorumlog.client;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** A snapshot that is not published yet. On Unix, its file loses its name at once, so even a crash leaves nothing behind. */
@NullMarked
final class SnapshotFile implements AutoCloseable {
    final SnapshotStore.Label label;

    private final FileChannel file;

    private SnapshotFile(final SnapshotStore.Label label) throws IOException {
        this.label = label;
        file = FileChannel.open(
                Files.createTempFile("quorumlog-", ".snapshot"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** The state's last message must be a mark. */
    static SnapshotFile write(final MachineState<?> state, final boolean isExplicit) throws IOException {
        final SnapshotFile snapshot = new SnapshotFile(
                new SnapshotStore.Label(state.mark(), state.start, state.version, state.ticks(), isExplicit));
        try {
            state.save(Channels.newOutputStream(snapshot.file));
            return snapshot;
        } catch (Throwable e) {
            snapshot.close();
            throw e;
        }
    }

    /** Throws if this new instance can't restore the snapshot. */
    void tryOn(final StateMachine empty) throws IOException {
        new MachineState<>(empty, label.start()).restore(content(), label, file.size());
    }

    InputStream content() throws IOException {
        return Channels.newInputStream(file.position(0));
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            StreamLink.LOG.log(WARNING, "can't delete the temporary file of the snapshot " + label.mark(), e);
        }
    }
}

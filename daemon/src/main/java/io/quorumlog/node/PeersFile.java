package io.quorumlog.node;

import io.quorumlog.log.Retained;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.replica.KnownPeers;
import io.quorumlog.store.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores {@link KnownPeers} in the data directory. Writes on a background thread, and retries until it succeeds. */
final class PeersFile {
    static final String NAME = "PEERS";

    private static final Logger LOG = LoggerFactory.getLogger(PeersFile.class);
    private static final int MAX_BYTES = 4096;
    private static final String CHECKSUM = "crc32c ";

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Path file;
    private KnownPeers unsaved; // guarded by this
    private Thread writer; // guarded by this; null while there is nothing to write

    PeersFile(final Path directory) {
        file = directory.resolve(NAME);
    }

    /** Returns no peers if the file is missing or damaged, so that retention waits for all members. */
    KnownPeers read() {
        try (InputStream input = Files.newInputStream(file)) {
            return parse(new String(input.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII));
        } catch (final NoSuchFileException e) {
            return KnownPeers.NONE;
        } catch (final IOException | IllegalArgumentException e) {
            LOG.warn("{} can't be read ({}): the other members' settings will be learned again", file, e.getMessage());
            return KnownPeers.NONE;
        }
    }

    private static KnownPeers parse(final String text) {
        final String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!text.equals(withChecksum(body))) {
            throw new IllegalArgumentException("its checksum is wrong");
        }
        final Map<Integer, Retained> retention = new TreeMap<>();
        for (final String line : body.lines().toList()) {
            final String[] words = line.split(" ");
            // Earlier releases have also stored lines of other kinds.
            if (words.length == 5 && words[0].equals("retention")) {
                // They have stored -1 for a member without retain-free-bytes.
                final long freeBytes = Math.max(0, Long.parseLong(words[4]));
                retention.put(
                        Integer.parseInt(words[1]),
                        new Retained(Long.parseLong(words[2]), Long.parseLong(words[3]), freeBytes));
            }
        }
        return new KnownPeers(retention);
    }

    private static String format(final KnownPeers known) {
        final StringBuilder body = new StringBuilder();

        new TreeMap<>(known.retention())
                .forEach((id, limits) -> body.append("retention " + id + " " + limits.bytes() + " " + limits.ms() + " "
                        + limits.freeBytes() + "\n"));
        return withChecksum(body.toString());
    }

    private static String withChecksum(final String body) {
        final CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.US_ASCII));
        return body + CHECKSUM + crc.getValue() + "\n";
    }

    /** Does not block. */
    synchronized void save(final KnownPeers known) {
        unsaved = known;
        if (writer == null) {
            writer = new Thread(this::writeAll, "peers-file");
            writer.setDaemon(true);
            writer.start();
        }
    }

    private void writeAll() {
        boolean hasWarned = false;
        for (KnownPeers known = next(null); known != null; ) {
            try {
                AtomicFile.write(file, format(known));
                known = next(known);
            } catch (final IOException | StorageException e) {
                if (!hasWarned) {
                    LOG.warn("{} can't be written ({}): trying again every second", file, e.getMessage());
                }
                hasWarned = true;
                LockSupport.parkNanos(RETRY_NS);
                known = next(null);
            }
        }
    }

    /** Returns the next state to write, or null if the writer thread should exit. */
    private synchronized KnownPeers next(final KnownPeers written) {
        if (unsaved.equals(written)) {
            writer = null;
            return null;
        }
        return unsaved;
    }
}

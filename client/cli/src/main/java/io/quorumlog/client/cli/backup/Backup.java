package io.quorumlog.client.cli.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.backup.Batches;
import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.backup.FileErrors;
import io.quorumlog.backup.ProgressLine;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One run of a backup. It continues the newest chain if it can. A new chain gets its name only when it is complete. */
public final class Backup {
    private static final int MAX_DAMAGED_PAGES = 5;

    private final Path directory;
    private final Path unfinished;
    private final Consumer<String> report;
    private long copiedBytes;

    public Backup(Path directory, Consumer<String> report) {
        this.directory = directory;
        this.report = report;
        unfinished = directory.resolve("unfinished");
    }

    public void verify() throws IOException {
        List<String> damage = new ArrayList<>();
        for (Path path : Chain.require(directory)) {
            try {
                Chain chain = Chain.read(path);
                ChainReader.read(chain, Long.MAX_VALUE, "verifying", batch -> true);
                report.accept(path + ": intact, " + describe(chain));
            } catch (IOException e) {
                damage.add(FileErrors.describe(e));
            }
        }
        if (!damage.isEmpty()) {
            throw new IOException(String.join("; ", damage));
        }
    }

    private static String describe(Chain chain) {
        return chain.bytes() + " bytes, complete up to entry " + chain.completeIndex() + " and "
                + Instant.ofEpochMilli(chain.completeMs());
    }

    public void run(List<ServerAddress> nodes, Access access, Duration timeout, boolean isFull, boolean isStale)
            throws IOException {
        Directories.create(directory);
        try (FileChannel lock = FileChannel.open(directory.resolve("LOCK"), CREATE, WRITE);
                RecordSource source = new RecordSource(nodes, access, timeout)) {
            if (lock.tryLock() == null) {
                throw new IOException("another backup is writing to " + directory);
            }
            source.begin(isStale);
            List<Path> chains = Chain.list(directory);
            Chain start = start(chains, source.clusterId, source.commitIndex, isFull);
            Chain chain;
            try {
                chain = copy(start, source);
            } catch (RecordSource.Trimmed e) {
                report.accept(e.getMessage() + ", so this is a full backup");
                chain = copy(newChain(source.clusterId), source);
            }
            Path path = chain.directory().equals(unfinished) ? publish(chains) : chain.directory();
            report.accept(path + ": copied " + copiedBytes + " of " + describe(chain));
            if (source.uncommitted > 0) {
                report.accept(
                        "left out: " + source.uncommitted
                                + " entries that the node does not know to be committed; after a lost majority, run --survivor first to keep them");
            }
        }
    }

    private Chain start(List<Path> chains, String clusterId, long commitIndex, boolean isFull) throws IOException {
        Chain newest = null;
        try {
            newest = chains.isEmpty() ? null : Chain.read(chains.get(chains.size() - 1));
            boolean isSame = newest == null || newest.clusterId().equals(clusterId);
            Chain last = Files.exists(unfinished.resolve(Chain.MANIFEST)) ? Chain.read(unfinished) : newest;
            final boolean goesBack = newest != null && newest.completeIndex() > commitIndex;
            if (!isFull
                    && isSame
                    && !goesBack
                    && last != null
                    && last.clusterId().equals(clusterId)) {
                for (int i = 0; i < last.segments().size(); i++) {
                    last.checkSize(i);
                }
                return last;
            }
        } catch (IOException e) {
            if (!isFull) {
                throw new IOException(FileErrors.describe(e) + "; take a new backup with --full", e);
            }
        }
        if (newest != null && !newest.clusterId().equals(clusterId)) {
            throw new IOException(directory + " holds backups of cluster " + newest.clusterId() + ", but this is "
                    + clusterId + "; use another directory");
        }
        if (newest != null && newest.completeIndex() > commitIndex) {
            throw new IOException(directory + " has newer entries than this node; use another directory");
        }
        return newChain(clusterId);
    }

    private Chain newChain(String clusterId) throws IOException {
        Directories.create(unfinished);
        Files.deleteIfExists(unfinished.resolve(Chain.MANIFEST));
        Directories.force(unfinished);
        try (Stream<Path> files = Files.list(unfinished)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".records")).toList()) {
                Files.delete(file);
            }
        }
        copiedBytes = 0;
        return new Chain(unfinished, clusterId, 0, 0, List.of());
    }

    private Chain copy(Chain chain, RecordSource source) throws IOException {
        try (ChainWriter writer = new ChainWriter(chain);
                ProgressLine progress = new ProgressLine()) {
            // Indexes are used again after a recovery, so the last entry is read once more.
            Batches batches = new Batches(chain.lastIndex());
            if (chain.lastIndex() > 0) {
                if (chain.lastIndex() <= source.commitIndex) {
                    batches = nextOrKeep(batches, chain.lastIndex(), source, writer);
                }
                if (chain.lastIndex() > source.commitIndex
                        || batches.lastChecksum()
                                != chain.segments()
                                        .get(chain.segments().size() - 1)
                                        .lastChecksum()) {
                    throw new IOException("the node's log lacks entry " + chain.lastIndex() + " of " + chain.directory()
                            + "; if the cluster was recovered, use another directory");
                }
            }
            while (writer.lastIndex < source.commitIndex) {
                batches = nextOrKeep(batches, writer.lastIndex == 0 ? 0 : writer.lastIndex + 1, source, writer);
                writer.add(batches);
                if (copiedBytes == 0 || copiedBytes >> 20 != (copiedBytes + batches.length()) >> 20) {
                    progress.show("copying: entry " + writer.lastIndex + " of " + source.commitIndex + ", "
                            + (copiedBytes >> 20) + " MiB");
                }
                copiedBytes += batches.length();
            }
            writer.finish(source.timeMs);
            return writer.chain;
        }
    }

    private Batches nextOrKeep(
            final Batches current, final long index, final RecordSource source, final ChainWriter writer)
            throws IOException {
        try {
            return next(current, index, source);
        } catch (RecordSource.Trimmed e) {
            keep(writer);
            throw e;
        }
    }

    /** The entries before a gap may be the only copy of deleted streams. */
    private void keep(final ChainWriter writer) throws IOException {
        writer.finish(0);
        if (writer.chain.directory().equals(unfinished) && writer.lastIndex > 0) {
            final Path kept =
                    Files.move(unfinished, directory.resolve("interrupted-" + System.currentTimeMillis()), ATOMIC_MOVE);
            report.accept(
                    kept + " keeps the entries up to " + writer.lastIndex + "; a restore uses it only if you name it");
        }
    }

    /** Moves to the batch that starts at an index. If it is damaged, another node is asked. */
    private static Batches next(Batches current, long index, RecordSource source) throws IOException {
        Batches batches = current;
        int damaged = 0;
        while (true) {
            try {
                if (batches.next()) {
                    return batches;
                }
            } catch (IOException e) {
                ServerAddress node = source.leaveNode();
                if (++damaged == MAX_DAMAGED_PAGES) {
                    throw new IOException(node + ": " + e.getMessage(), e);
                }
                batches = new Batches(index);
            }
            byte[] page = source.page(batches.nextIndex(), batches.nextOffset());
            batches.add(page, page.length);
        }
    }

    private Path publish(List<Path> chains) throws IOException {
        int last = chains.isEmpty()
                ? 0
                : Integer.parseInt(
                        chains.get(chains.size() - 1).getFileName().toString().substring(0, 6));
        Path path = directory.resolve(String.format(
                Locale.ROOT,
                "%06d-%s",
                last + 1,
                DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                        .format(Instant.now().atOffset(ZoneOffset.UTC))));
        Files.move(unfinished, path, ATOMIC_MOVE);
        Directories.force(directory);
        return path;
    }
}

package io.quorumlog.client.cli.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.backup.Batches;
import io.quorumlog.backup.BrokenChainException;
import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.backup.Chains;
import io.quorumlog.backup.FileErrors;
import io.quorumlog.backup.ProgressLine;
import io.quorumlog.backup.ScannedChain;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.cli.session.IdempotentChange;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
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
import org.jspecify.annotations.Nullable;

/** One run of a backup. It continues the newest chain if it can. A new chain gets its name only when it is complete. */
public final class Backup {
    private static final int MAX_DAMAGED_PAGES = 5;
    private static final long RENEWAL_NS = Duration.ofMinutes(1).toNanos();

    private final Path directory;
    private final Path unfinished;
    private final Consumer<String> report;
    private final Consumer<String> warnings;
    private Runnable renewHold = () -> {};
    private long copiedBytes;

    public Backup(Path directory, Consumer<String> report, Consumer<String> warnings) {
        this.warnings = warnings;
        this.directory = directory;
        this.report = report;
        unfinished = directory.resolve("unfinished");
    }

    public void verify() throws IOException {
        List<String> damage = new ArrayList<>();
        for (Path path : Chain.require(directory)) {
            try {
                ScannedChain scanned = ScannedChain.read(path);
                ChainReader.read(scanned.chain(), Long.MAX_VALUE, "verifying", batch -> true);
                scanned.checkFiles(Long.MAX_VALUE);
                report.accept(path + ": intact, " + describe(scanned.chain()));
                scanned.notes().forEach(report);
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

    public void run(ClusterNodes cluster, Duration timeout, boolean isFull, boolean isStale) throws IOException {
        try (RecordSource source = new RecordSource(cluster, isStale, timeout)) {
            Directories.create(directory);
            try (FileChannel lock = FileChannel.open(directory.resolve("LOCK"), CREATE, WRITE)) {
                if (lock.tryLock() == null) {
                    throw new IOException("another backup is writing to " + directory);
                }
                source.begin(isStale);
                run(source, isStale ? null : cluster.client, isFull);
            }
        }
    }

    /** @param client tells the cluster what to keep; null to tell it nothing */
    private void run(RecordSource source, @Nullable QuorumLogClient client, boolean isFull) throws IOException {
        List<Path> chains = Chain.list(directory);
        List<Chain> candidates = resumable(new Chains(chains), source, isFull);
        Chain chain = null;
        for (int i = 0; chain == null; i++) {
            Chain start = i < candidates.size() ? candidates.get(i) : newChain(source.clusterId);
            copiedBytes = 0;
            renewHold = () -> hold(client, "START", start.lastIndex());
            renewHold.run();
            try {
                chain = start.directory().equals(unfinished) ? copy(start, source) : continueChain(start, source);
            } catch (RecordSource.Trimmed e) {
                if (i > candidates.size()) {
                    throw e;
                }
                report.accept(e.getMessage() + ", so this is a full backup");
            }
        }
        Path path = chain.directory().equals(unfinished) ? publish(chains) : chain.directory();
        report.accept(path + ": copied " + copiedBytes + " of " + describe(chain));
        if (source.uncommitted > 0) {
            report.accept(
                    "left out: " + source.uncommitted
                            + " entries that the node does not know to be committed; after a lost majority, run --survivor first to keep them");
        }
        String refusal = hold(client, "DONE", chain.lastIndex());
        if (refusal != null) {
            warnings.accept(
                    "the backup is complete, but the cluster has not recorded it, so compaction may not wait for the next one: "
                            + refusal);
        }
    }

    /** Makes compaction keep the entries from an index on. Returns why it could not, or null. */
    private static @Nullable String hold(@Nullable QuorumLogClient client, String step, long index) {
        try {
            return client != null
                            && IdempotentChange.send(client, StreamReplies.words("BACKUP", step, index))
                                    instanceof Reply.Failure failure
                    ? failure.text()
                    : null;
        } catch (QuorumLogException e) {
            return e.getMessage();
        }
    }

    /** The newest chain, and then an unfinished full backup, as far as they can be continued. */
    private List<Chain> resumable(Chains chains, RecordSource source, boolean isFull) throws IOException {
        ScannedChain newest = chains.newestFirst.isEmpty() ? null : chains.newestFirst.get(0);
        if (newest != null && !newest.chain().clusterId().equals(source.clusterId)) {
            throw new IOException(directory + " holds backups of cluster "
                    + newest.chain().clusterId() + ", but this is " + source.clusterId + "; use another directory");
        }
        if (newest != null && newest.chain().completeIndex() > source.commitIndex) {
            throw new IOException(directory + " has newer entries than this node; use another directory");
        }
        List<Chain> found = new ArrayList<>();
        if (isFull) {
            return found;
        }
        Chain partial = partial(source.clusterId);
        try {
            chains.requireNewest();
            if (newest != null) {
                newest.checkFiles(Long.MAX_VALUE);
                found.add(adopt(newest.chain()));
            }
        } catch (IOException e) {
            if (partial == null) {
                throw new IOException(
                        (e instanceof BrokenChainException broken ? broken.reason : FileErrors.describe(e))
                                + "; take a new backup with --full",
                        e);
            }
        }
        if (partial != null) {
            found.add(partial);
        }
        return found;
    }

    /** Flushes the segments that the manifest lacks, before a new one names them. */
    private static Chain adopt(Chain whole) throws IOException {
        for (int i = Chain.read(whole.directory()).segments().size();
                i < whole.segments().size();
                i++) {
            Directories.force(whole.segmentFile(i));
        }
        return whole;
    }

    /** The unfinished full backup; null if there is none that can be continued. */
    private @Nullable Chain partial(String clusterId) {
        try {
            Chain partial = Chain.read(unfinished);
            for (int i = 0; i < partial.segments().size(); i++) {
                partial.checkSize(i);
            }
            // A single record may be a snapshot, whose checksum differs from that of the entry with its index.
            boolean hasEntries = partial.segments().stream().anyMatch(part -> part.firstIndex() < partial.lastIndex());
            return hasEntries && partial.clusterId().equals(clusterId) ? partial : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** What a failed {@code --full} has left may fill the disk. It goes as soon as the chain has all its entries. */
    private Chain continueChain(Chain chain, RecordSource source) throws IOException {
        try {
            if (Files.exists(unfinished)) {
                checkHistory(chain, source);
                dropUnfinished(chain);
            }
            Chain longer = copy(chain, source);
            dropUnfinished(longer);
            return longer;
        } catch (IOException e) {
            throw e instanceof RecordSource.Trimmed || Files.notExists(unfinished)
                    ? e
                    : new IOException(
                            FileErrors.describe(e) + "; " + unfinished
                                    + " is left from a full backup that failed, and may be deleted to free space",
                            e);
        }
    }

    private void dropUnfinished(Chain chain) throws IOException {
        Chain partial = partial(chain.clusterId());
        if (Files.exists(unfinished) && (partial == null || partial.lastIndex() <= chain.lastIndex())) {
            emptyUnfinished();
            try (Stream<Path> others = Files.list(unfinished)) {
                if (others.findAny().isPresent()) {
                    return;
                }
            }
            Files.delete(unfinished);
            report.accept("deleted " + unfinished + ", a full backup that did not finish; repeat it with --full");
        }
    }

    private Chain newChain(String clusterId) throws IOException {
        Directories.create(unfinished);
        emptyUnfinished();
        return new Chain(unfinished, clusterId, 0, 0, List.of());
    }

    private void emptyUnfinished() throws IOException {
        Files.deleteIfExists(unfinished.resolve(Chain.MANIFEST));
        Files.deleteIfExists(unfinished.resolve(Chain.MANIFEST + ".new"));
        Directories.force(unfinished);
        try (Stream<Path> files = Files.list(unfinished)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".records")).toList()) {
                Files.delete(file);
            }
        }
    }

    private Chain copy(Chain chain, RecordSource source) throws IOException {
        try (ChainWriter writer = new ChainWriter(chain);
                ProgressLine progress = new ProgressLine()) {
            try {
                copyNew(checkHistory(chain, source), source, writer, progress);
            } catch (RecordSource.Trimmed e) {
                keep(writer);
                throw e;
            }
            writer.finish(source.timeMs);
            return writer.chain;
        }
    }

    /** Indexes are used again after a recovery, so the last entry is read once more. Returns the reader after it. */
    private static Batches checkHistory(Chain chain, RecordSource source) throws IOException {
        Batches batches = new Batches(chain.lastIndex());
        if (chain.lastIndex() == 0) {
            return batches;
        }
        if (chain.lastIndex() <= source.commitIndex) {
            batches = next(batches, chain.lastIndex(), source);
            if (batches.lastChecksum()
                    == chain.segments().get(chain.segments().size() - 1).lastChecksum()) {
                return batches;
            }
        }
        throw new IOException("the node's log lacks entry " + chain.lastIndex() + " of " + chain.directory()
                + "; if the cluster was recovered, use another directory");
    }

    private void copyNew(Batches start, RecordSource source, ChainWriter writer, ProgressLine progress)
            throws IOException {
        Batches batches = start;
        long renewedNs = System.nanoTime();
        while (writer.lastIndex < source.commitIndex) {
            batches = next(batches, writer.lastIndex == 0 ? 0 : writer.lastIndex + 1, source);
            writer.add(batches);
            if (System.nanoTime() - renewedNs > RENEWAL_NS) {
                renewHold.run();
                renewedNs = System.nanoTime();
            }
            if (copiedBytes == 0 || copiedBytes >> 20 != (copiedBytes + batches.length()) >> 20) {
                progress.show("copying: entry " + writer.lastIndex + " of " + source.commitIndex + ", "
                        + (copiedBytes >> 20) + " MiB");
            }
            copiedBytes += batches.length();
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

package io.quorumlog.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A chain with all that its directory holds. An upload may have kept an old manifest beside later segments, and an interrupted run
 * leaves committed entries too.
 *
 * @param chain complete up to its last whole segment, whether the manifest lists that or not
 * @param damage why further files can't be used; null if there are none
 * @param notes what its user must be told
 */
public record ScannedChain(Chain chain, @Nullable BrokenChainException damage, List<String> notes) {
    public static ScannedChain read(final Path directory) throws IOException {
        final Chain listed = Chain.read(directory);
        final List<Path> files = unlistedFiles(listed);
        final List<String> notes = new ArrayList<>();
        Chain chain =
                new Chain(directory, listed.clusterId(), listed.lastIndex(), listed.completeMs(), listed.segments());
        for (final Path file : files) {
            final int number = chain.segments().size();
            final Path last = files.get(files.size() - 1);
            final Chain longer = file.equals(chain.segmentFile(number)) ? extend(chain) : null;
            if (longer != null) {
                chain = longer;
                notes.add(file + " is used, although the MANIFEST beside it is older; a later segment may be missing");
            } else if (last.equals(chain.segmentFile(number))) {
                notes.add(file + " is left out: it is incomplete or damaged, as after an interrupted run or upload");
            } else {
                final String reason =
                        chain.segmentFile(number) + " is missing or damaged, although " + last + " follows it";
                return new ScannedChain(chain, new BrokenChainException(reason, chain, number), notes);
            }
        }
        return new ScannedChain(chain, null, notes);
    }

    private static List<Path> unlistedFiles(final Chain chain) throws IOException {
        final Path first = chain.segmentFile(chain.segments().size());
        try (Stream<Path> files = Files.list(chain.directory())) {
            return files.filter(file ->
                            file.getFileName().toString().matches("[0-9]{8}\\.records") && file.compareTo(first) >= 0)
                    .sorted()
                    .toList();
        }
    }

    /** Adds the next segment. Returns null if that is damaged, or ends within a batch. */
    private static @Nullable Chain extend(final Chain chain) throws IOException {
        final Batches batches = new Batches(chain.lastIndex() + 1);
        final CRC32C crc = new CRC32C();
        final byte[] bytes = new byte[ChainReader.READ_BYTES];
        long size = 0;
        long wholeBytes = 0;
        long lastMs = 0;
        int lastChecksum = 0;
        try (InputStream in =
                Files.newInputStream(chain.segmentFile(chain.segments().size()))) {
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                size += length;
                crc.update(bytes, 0, length);
                batches.add(bytes, length);
                while (batches.next()) {
                    wholeBytes += batches.length();
                    lastMs = batches.timestampMs();
                    lastChecksum = batches.lastChecksum();
                }
            }
        } catch (FileSystemException e) {
            throw e;
        } catch (IOException e) {
            return null;
        }
        if (size == 0 || wholeBytes != size) {
            return null;
        }
        final long last = batches.nextIndex() - 1;
        final List<Chain.Part> segments = new ArrayList<>(chain.segments());
        segments.add(new Chain.Part(chain.lastIndex() + 1, last, size, crc.getValue(), lastChecksum));
        return new Chain(chain.directory(), chain.clusterId(), last, Math.max(chain.completeMs(), lastMs), segments);
    }

    /** Fails if a segment with entries up to this index is missing or has the wrong size. */
    public void checkFiles(final long lastIndex) throws IOException {
        for (int i = 0; i < chain.segments().size() && chain.segments().get(i).firstIndex() <= lastIndex; i++) {
            chain.checkSize(i);
        }
        if (damage != null && lastIndex > chain.lastIndex()) {
            throw damage;
        }
    }
}

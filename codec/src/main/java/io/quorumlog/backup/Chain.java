package io.quorumlog.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * One full backup and its increments: a directory with segments, which hold consecutive log records, and a manifest.
 *
 * @param completeIndex the last entry of the last finished run; later segments are those of an interrupted one
 * @param completeMs it has all entries that were acknowledged before this time
 */
public record Chain(Path directory, String clusterId, long completeIndex, long completeMs, List<Part> segments) {
    public static final String MANIFEST = "MANIFEST";
    private static final String FORMAT = "quorumlog-backup 1";
    private static final String CHECKSUM = "checksum ";
    private static final int MAX_MANIFEST_BYTES = 64 << 20;

    /**
     * A segment's line in the manifest. A segment ends with a whole atomic batch.
     *
     * @param lastChecksum of its last record, by which the next run recognizes the same history
     */
    public record Part(long firstIndex, long lastIndex, long bytes, long checksum, int lastChecksum) {}

    /** The directories of a backup's finished chains, by number. */
    public static List<Path> list(final Path backup) throws IOException {
        try (Stream<Path> paths = Files.list(backup)) {
            return paths.filter(path -> path.getFileName().toString().matches("[0-9]{6}-[0-9]{8}T[0-9]{6}Z"))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            throw new IOException(backup + " is not a directory", e);
        }
    }

    /** Like {@link #list}, but also takes the directory of one chain, and fails if there is none. */
    public static List<Path> require(final Path backup) throws IOException {
        final List<Path> chains = Files.exists(backup.resolve(MANIFEST)) ? List.of(backup) : list(backup);
        if (chains.isEmpty() || (chains.contains(backup) && read(backup).completeIndex == 0)) {
            throw new IOException(backup + " holds no finished backup");
        }
        return chains;
    }

    public static Chain read(final Path directory) throws IOException {
        final Path file = directory.resolve(MANIFEST);
        if (Files.notExists(file) || Files.size(file) > MAX_MANIFEST_BYTES) {
            throw new IOException(file + " is missing or damaged");
        }
        final String text = Files.readString(file, ISO_8859_1);
        final String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!withChecksum(body).equals(text)) {
            throw new IOException(file + " is damaged: its checksum is wrong");
        }
        if (!body.startsWith(FORMAT + "\n")) {
            throw new IOException(file + " was written by a newer version; this one reads " + FORMAT);
        }
        final List<String[]> lines =
                body.lines().map(line -> line.split(" ", -1)).toList();
        return new Chain(
                directory,
                lines.get(1)[1],
                Long.parseLong(lines.get(2)[1]),
                Long.parseLong(lines.get(2)[2]),
                lines.stream()
                        .skip(3)
                        .map(words -> new Part(
                                Long.parseLong(words[1]),
                                Long.parseLong(words[2]),
                                Long.parseLong(words[3]),
                                Long.parseLong(words[4]),
                                Integer.parseInt(words[5])))
                        .toList());
    }

    public String manifest() {
        final StringBuilder text = new StringBuilder(
                FORMAT + "\ncluster " + clusterId + "\ncomplete " + completeIndex + " " + completeMs + "\n");
        for (final Part part : segments) {
            text.append("segment " + part.firstIndex + " " + part.lastIndex + " " + part.bytes + " " + part.checksum
                    + " " + part.lastChecksum + "\n");
        }
        return withChecksum(text.toString());
    }

    private static String withChecksum(final String body) {
        final CRC32C crc = new CRC32C();
        crc.update(body.getBytes(ISO_8859_1));
        return body + CHECKSUM + crc.getValue() + "\n";
    }

    public Path segmentFile(final int number) {
        return directory.resolve(String.format(Locale.ROOT, "%08d.records", number + 1));
    }

    /** Including those of an interrupted run; 0 if there is no entry. */
    public long lastIndex() {
        return segments.isEmpty() ? 0 : segments.get(segments.size() - 1).lastIndex;
    }

    public long bytes() {
        return segments.stream().mapToLong(Part::bytes).sum();
    }

    public void checkSize(final int number) throws IOException {
        final Path file = segmentFile(number);
        if (Files.notExists(file)) {
            throw new BrokenChainException(file + " is missing", this, number);
        }
        if (Files.size(file) != segments.get(number).bytes) {
            throw new BrokenChainException(
                    file + " has " + Files.size(file) + " bytes instead of " + segments.get(number).bytes,
                    this,
                    number);
        }
    }
}

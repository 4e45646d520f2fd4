package io.quorumlog.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that a release has written under one name. The help of {@code scripts/old-version} says what they hold. */
public record StoredData(StoredRelease release, String name) {
    private static final Path DIRECTORY = Version.ROOT.resolve("daemon/system-tests/src/test/resources/old");

    /** Returns the data of all releases that has a file with this suffix. */
    static List<StoredData> withFile(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(DIRECTORY, 2)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .map(file -> StoredRelease.of(file.getParent().getFileName().toString())
                            .data(file.getFileName().toString().replace(suffix, "")))
                    .toList();
        }
    }

    /** Returns a file of the release whose commit starts with these seven digits. */
    public static Path file(String commit, String fileName) {
        return DIRECTORY.resolve(commit).resolve(fileName).toAbsolutePath();
    }

    Path file(String suffix) {
        return file(release.commit, name + suffix);
    }

    /** Gives the members of a stopped cluster their data directories. */
    void unpackInto(ProcessCluster cluster) throws IOException {
        unpack(file(".zip"), cluster.directory());
    }

    /** Unpacks a ZIP archive. */
    public static void unpack(Path archive, Path directory) throws IOException {
        try (InputStream file = Files.newInputStream(archive);
                ZipInputStream entries = new ZipInputStream(file)) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    Files.createDirectories(path.getParent());
                    Files.copy(entries, path);
                }
            }
        }
    }

    @Override
    public String toString() {
        return name + " of " + release;
    }
}

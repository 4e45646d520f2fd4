package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds data directories that are in use, by the lock that every node holds on a file in its directory. */
final class DirectoryLocks {
    static final String FILE_NAME = "LOCK";

    private DirectoryLocks() {}

    /** Names the directories in or below these paths that are or may be in use. A path need not exist. */
    static Optional<String> describeHeld(List<Path> paths) throws IOException {
        List<Path> locks = new ArrayList<>();
        List<String> unsearchable = new ArrayList<>();
        for (Path path : paths) {
            if (Files.exists(path)) {
                search(path, locks, unsearchable);
            }
        }
        if (!locks.isEmpty() && !unsearchable.isEmpty()) {
            return Optional.of(unsearchable.get(0));
        }
        String held = locks.stream()
                .filter(DirectoryLocks::isHeld)
                .map(lock -> String.valueOf(lock.getParent()))
                .collect(Collectors.joining(" and "));
        return held.isEmpty() ? Optional.empty() : Optional.of(held);
    }

    private static void search(Path path, List<Path> locks, List<String> unsearchable) throws IOException {
        Files.walkFileTree(path.toRealPath(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.endsWith(FILE_NAME) && Files.isRegularFile(file)) {
                    locks.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                unsearchable.add(path + " (possibly; it can't be searched: " + e + ")");
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** A lock file that this user can't open counts as held. */
    private static boolean isHeld(Path lock) {
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            return channel.tryLock() == null;
        } catch (IOException | OverlappingFileLockException e) {
            return true;
        }
    }
}

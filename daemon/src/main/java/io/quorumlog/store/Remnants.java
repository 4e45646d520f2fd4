package io.quorumlog.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;

/**
 * What may hold messages in a data directory, apart from the log: the files that a repair has set aside, and the JVM's crash reports
 * and heap dumps. A node never deletes them, because they may be the only copy of some data, or the only evidence of a fault.
 */
@NullMarked
public final class Remnants {
    public static final String GLOB = "{damaged-*,hs_err_pid*.log,*.hprof}";

    private Remnants() {}

    /** Lists their absolute paths on another thread. */
    static Future<List<String>> find(final Path directory) {
        final FutureTask<List<String>> listing = new FutureTask<>(() -> list(directory));
        final Thread thread = new Thread(listing, "remnants");
        thread.setDaemon(true);
        thread.start();
        return listing;
    }

    private static List<String> list(final Path directory) throws IOException {
        final List<String> found = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory.toAbsolutePath(), GLOB)) {
            paths.forEach(path -> found.add(path.toString()));
        }
        return found.stream().sorted().toList();
    }
}

package io.quorumlog.store;

import io.quorumlog.log.PathListing;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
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
    static PathListing find(final Path directory) {
        final AtomicReference<PathListing.Result> result = new AtomicReference<>();
        final Thread thread = new Thread(() -> result.set(list(directory)), "remnants");
        thread.setDaemon(true);
        thread.start();
        return result::get;
    }

    private static PathListing.Result list(final Path directory) {
        final List<String> found = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory.toAbsolutePath(), GLOB)) {
            paths.forEach(path -> found.add(path.toString()));
        } catch (final IOException | DirectoryIteratorException e) {
            return new PathListing.Result(List.of(), e.toString());
        }
        return new PathListing.Result(found.stream().sorted().toList(), null);
    }
}

package io.quorumlog.log;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Paths that another thread lists. The event loop polls it, so it offers no way to wait. */
@NullMarked
public interface PathListing {
    PathListing EMPTY = () -> new Result(List.of(), null);

    /** The paths, or why they could not be listed. */
    record Result(List<String> paths, @Nullable String failure) {}

    /** Returns null until the listing has ended. */
    @Nullable
    Result poll();
}

package io.quorumlog.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Orders the chains of a backup by their content, because their numbers start again when the directory is lost. */
public final class Chains {
    /** Those that could be read. */
    public final List<ScannedChain> newestFirst = new ArrayList<>();

    private final Map<Path, IOException> unreadable = new LinkedHashMap<>();

    /** Fails if they are of several clusters. */
    public Chains(final List<Path> directories) throws IOException {
        final Map<String, Path> clusters = new TreeMap<>();
        for (final Path directory : directories) {
            try {
                newestFirst.add(0, ScannedChain.read(directory));
                clusters.put(newestFirst.get(0).chain().clusterId(), directory);
            } catch (IOException e) {
                unreadable.put(directory, e);
            }
        }
        if (clusters.size() > 1) {
            throw new IOException(
                    "the directory has backups of several clusters, so move those of one elsewhere, or name the chain to restore: "
                            + String.join(
                                    ", ",
                                    clusters.entrySet().stream()
                                            .map(each -> each.getValue() + " is of cluster " + each.getKey())
                                            .toList()));
        }
        newestFirst.sort(Comparator.comparingLong(each -> -each.chain().lastIndex()));
    }

    /** Returns why each of the other chains can't be read. Fails if one of them may be the newest. */
    public List<String> requireNewest() throws IOException {
        final List<String> reasons = new ArrayList<>();
        for (final Map.Entry<Path, IOException> each : unreadable.entrySet()) {
            final String reason = FileErrors.describe(each.getValue());
            if (newestFirst.isEmpty()
                    || start(each.getKey())
                                    .compareTo(start(newestFirst.get(0).chain().directory()))
                            > 0) {
                throw new IOException(reason, each.getValue());
            }
            reasons.add(reason);
        }
        return reasons;
    }

    /** A chain's time, followed by its number. */
    private static String start(final Path directory) {
        final String name = directory.getFileName().toString();
        return name.substring(name.indexOf('-')) + name;
    }
}

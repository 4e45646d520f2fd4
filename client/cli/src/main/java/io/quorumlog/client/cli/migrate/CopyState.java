package io.quorumlog.client.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.client.cli.backup.Directories;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state file: which streams and groups of the target belong to this copy, and the highest ID that it may have written to each
 * stream. Lines are only appended, and flushed before the target changes.
 */
final class CopyState implements AutoCloseable {
    private static final String FINISHED = "finished";
    private static final String ABSENT = "absent";
    private static final String SOURCE_RUN = "source-run";
    /** A second value of SOURCE_RUN. */
    private static final String MAY_EVICT = "may-evict";

    private static final String SOURCE = "source";
    private static final String REPLICATION_ID = "replication-id";
    private static final String GROUP = "group";
    private static final String TRACKED = "tracked";
    private static final String FORMAT = "quorumlog-copy 2 ";

    /** Of version 0.4, which has fewer kinds of lines. */
    private static final String FIRST_FORMAT = "quorumlog-copy 1 ";

    final Map<String, MessageId> streams = new TreeMap<>();

    /** Another run would undo the target's changes to these. */
    final Set<String> finished = new HashSet<>();

    /** The values of the other kinds of lines. */
    private final Map<String, Set<String>> facts = Map.of(
            SOURCE_RUN,
            new HashSet<>(),
            SOURCE,
            new HashSet<>(),
            REPLICATION_ID,
            new HashSet<>(),
            GROUP,
            new HashSet<>(),
            TRACKED,
            new HashSet<>());

    private final Path path;
    private final FileChannel file;
    private final StringBuilder unsaved = new StringBuilder();
    private String header = "";

    CopyState(Path path) throws IOException {
        this.path = path;
        file = FileChannel.open(path, CREATE, READ, WRITE);
    }

    /** The file in the working directory: that of these servers, or else one of the source's replica or former primary. */
    static Path defaultPath(Server source, String purpose) throws IOException {
        Path own = Path.of("quorumlog-copy-" + Integer.toHexString(purpose.hashCode()) + ".state");
        if (Files.exists(own)) {
            return own;
        }
        List<String> wanted = source.replicationIds().stream()
                .map(id -> REPLICATION_ID + " " + id)
                .toList();
        try (DirectoryStream<Path> others = Files.newDirectoryStream(Path.of(""), "quorumlog-copy-*.state")) {
            for (Path other : others) {
                try (BufferedReader lines = Files.newBufferedReader(other, ISO_8859_1)) {
                    if (isSameCopy(Objects.requireNonNullElse(lines.readLine(), ""), purpose)
                            && lines.lines().anyMatch(wanted::contains)) {
                        return other;
                    }
                }
            }
        }
        return own;
    }

    /** Whether a header has this purpose, apart from the source's address or cluster ID. */
    private static boolean isSameCopy(String header, String purpose) {
        String address = "^[^ /]+";
        return (header.startsWith(FORMAT) || header.startsWith(FIRST_FORMAT))
                && header.substring(FORMAT.length())
                        .replaceFirst(address, "")
                        .equals(purpose.replaceFirst(address, ""));
    }

    /** @param purpose the source, the target and the prefix */
    void load(String purpose) throws IOException {
        if (file.tryLock() == null) {
            throw new IOException("another copy is using " + path);
        }
        header = FORMAT + purpose;
        // Closing another channel would release the lock.
        BufferedReader lines = new BufferedReader(Channels.newReader(file, ISO_8859_1));
        long size = file.size();
        long end = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            boolean isTorn = end + line.length() >= size;
            if (end == 0
                    && !(isTorn
                            ? header.startsWith(line) || (FIRST_FORMAT + purpose).startsWith(line)
                            : isSameCopy(line, purpose))) {
                throw new IOException(path
                        + " is not the state of a copy with these servers and this --prefix; use another --state file");
            }
            if (isTorn) {
                break;
            }
            if (end > 0) {
                read(line);
            } else {
                header = line;
            }
            end += line.length() + 1;
        }
        file.truncate(end).position(end);
        unsaved.append(end == 0 ? header + "\n" : "");
        save();
        Directories.force(path.toAbsolutePath().getParent());
    }

    private void read(String line) throws IOException {
        final String[] words = line.split(" ", -1);
        final MessageId id = MessageId.parse(words[0]);
        if (words.length != 2
                || (id == null && !Set.of(FINISHED, ABSENT).contains(words[0]) && !facts.containsKey(words[0]))) {
            throw new IOException(path + " is damaged");
        }
        final String name = URLDecoder.decode(words[1], ISO_8859_1);
        if (id != null) {
            streams.put(name, id);
        } else if (words[0].equals(ABSENT)) {
            streams.remove(name);
        } else {
            facts.getOrDefault(words[0], finished).add(name);
        }
    }

    private void append(final String word, final String name) {
        unsaved.append(word + " " + URLEncoder.encode(name, ISO_8859_1) + "\n");
    }

    private Set<String> values(final String kind) {
        return facts.getOrDefault(kind, Set.of());
    }

    private void add(final String kind, final String value) {
        if (values(kind).add(value)) {
            append(kind, value);
        }
    }

    /** The source of the first run. */
    String firstSource() {
        return header.split(" ", -1)[2];
    }

    /** Whether earlier runs have copied from this server, or from one that replicates the same data. */
    boolean knows(final Server source) {
        return firstSource().equals(source.identity())
                || values(SOURCE).contains(source.identity())
                || source.replicationIds().stream().anyMatch(values(REPLICATION_ID)::contains);
    }

    void addSource(final Server source) {
        add(SOURCE, source.identity());
        add(SOURCE_RUN, source.runId());
        if (source.mayEvict()) {
            add(SOURCE_RUN, MAY_EVICT);
        }
        source.replicationIds().forEach(id -> add(REPLICATION_ID, id));
    }

    /** Whether a restart, an eviction or a change of the source has happened since the first run. */
    boolean maySourceHaveLostData() {
        return values(SOURCE_RUN).size() > 1 || values(SOURCE).stream().anyMatch(each -> !each.equals(firstSource()));
    }

    boolean maySourceHaveEvicted() {
        return values(SOURCE_RUN).contains(MAY_EVICT);
    }

    void addGroup(final String stream, final String group) {
        add(GROUP, pair(stream, group));
    }

    boolean hasGroup(final String stream, final String group) {
        return values(GROUP).contains(pair(stream, group));
    }

    /** The jobs that a queue has in this stream are tracked on the target. Queues may share a dead-letter stream. */
    void addTracked(final SourceQueue queue, final String stream) {
        add(TRACKED, pair(stream, queue.name()));
    }

    boolean isTracked(final SourceQueue queue, final String stream) {
        return values(TRACKED).contains(pair(stream, queue.name()));
    }

    private static String pair(final String stream, final String other) {
        return stream.length() + ":" + stream + other;
    }

    void set(String stream, MessageId id) {
        if (!id.equals(streams.put(stream, id))) {
            append(id.toString(), stream);
        }
    }

    /** A stream that the target creates later does not belong to this copy. */
    void finish(final List<String> names, final Set<String> onTarget) {
        streams.keySet().stream().filter(name -> !onTarget.contains(name)).forEach(name -> append(ABSENT, name));
        names.forEach(name -> append(FINISHED, name));
        save();
    }

    void save() {
        if (unsaved.isEmpty()) {
            return;
        }
        try {
            Channels.newOutputStream(file).write(unsaved.toString().getBytes(ISO_8859_1));
            file.force(true);
            unsaved.setLength(0);
        } catch (IOException e) {
            throw new StreamException(path + ": " + e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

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
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state file: which streams of the target belong to this copy, and the highest ID that it may have written to each. Lines are
 * only appended, and flushed before the target changes.
 */
final class CopyState implements AutoCloseable {
    private static final String FINISHED = "finished";
    private static final String ABSENT = "absent";
    private static final String SOURCE_RUN = "source-run";

    final Map<String, MessageId> streams = new TreeMap<>();

    /** Another run would undo the target's changes to these. */
    final Set<String> finished = new HashSet<>();

    /** Every {@code run_id} that the source has had. */
    private final Set<String> sourceRuns = new HashSet<>();

    private final Path path;
    private final FileChannel file;
    private final StringBuilder unsaved = new StringBuilder();

    CopyState(Path path) throws IOException {
        this.path = path;
        file = FileChannel.open(path, CREATE, READ, WRITE);
    }

    void load(String purpose) throws IOException {
        if (file.tryLock() == null) {
            throw new IOException("another copy is using " + path);
        }
        String header = "quorumlog-copy 1 " + purpose;
        // Closing another channel would release the lock.
        BufferedReader lines = new BufferedReader(Channels.newReader(file, ISO_8859_1));
        long size = file.size();
        long end = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            boolean isTorn = end + line.length() >= size;
            if (end == 0 && !(isTorn ? header.startsWith(line) : header.equals(line))) {
                throw new IOException(path
                        + " is not the state of a copy with these servers and this --prefix; use another --state file");
            }
            if (isTorn) {
                break;
            }
            if (end > 0) {
                read(line);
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
                || (id == null && !Set.of(FINISHED, ABSENT, SOURCE_RUN).contains(words[0]))) {
            throw new IOException(path + " is damaged");
        }
        final String name = URLDecoder.decode(words[1], ISO_8859_1);
        if (id != null) {
            streams.put(name, id);
        } else if (words[0].equals(ABSENT)) {
            streams.remove(name);
        } else {
            (words[0].equals(FINISHED) ? finished : sourceRuns).add(name);
        }
    }

    private void append(final String word, final String name) {
        unsaved.append(word + " " + URLEncoder.encode(name, ISO_8859_1) + "\n");
    }

    void addSourceRun(final String runId) {
        if (sourceRuns.add(runId)) {
            append(SOURCE_RUN, runId);
        }
    }

    boolean hasSourceRestarted() {
        return sourceRuns.size() > 1;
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

package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Decides which streams a run copies, and names those that it leaves out. */
final class Selection {
    /** As the source calls them. */
    final Set<String> names = new TreeSet<>();

    final Set<String> finishedEarlier = new TreeSet<>();

    /** The target has them from other clients. */
    final Set<String> skipped = new TreeSet<>();

    private final Server source;
    private final Server target;
    private final String pattern;
    private final String prefix;
    private final boolean skipsExisting;
    private final Set<String> heldBack = new TreeSet<>();
    private final Findings holdBackAdvice = new Findings();
    private Set<String> onSource = Set.of();

    Selection(
            final Server source,
            final Server target,
            final String pattern,
            final String prefix,
            final boolean skipsExisting) {
        this.source = source;
        this.target = target;
        this.pattern = pattern;
        this.prefix = prefix;
        this.skipsExisting = skipsExisting;
    }

    void scan(final CopyState state) throws IOException {
        onSource = source.streams(pattern);
        names.clear();
        names.addAll(onSource);
        // The source may have deleted a stream that was copied.
        namesOnTarget(pattern).stream().filter(state.streams::containsKey).forEach(names::add);
        names.stream().filter(state.finished::contains).forEach(finishedEarlier::add);
        names.removeAll(finishedEarlier);
        names.removeAll(skipped);
        names.removeAll(heldBack);
    }

    /**
     * Leaves out those of a tracked queue's streams that this run would copy.
     *
     * @param mayBeFinished whether the queue may have finished all messages that its other streams lack
     */
    void holdBack(final List<String> streams, final boolean mayBeFinished) {
        final List<String> held = streams.stream().filter(names::contains).toList();
        if (held.isEmpty()) {
            return;
        }
        heldBack.addAll(held);
        names.removeAll(held);
        final String advice = mayBeFinished
                ? " that may have been finished. Unless that stream was deleted or trimmed too, run this again with "
                        + (held.size() == 1 ? "--match " + Findings.ofNames(held) : "a --match for only these")
                        + ", because a copy of the whole queue would run the finished jobs again"
                : "; copy all of its streams with --prefix, which also runs the jobs again that have ended since";
        holdBackAdvice.add("not copied: " + Findings.ofNames(held)
                + ", because another stream of their tracked queue lacks messages" + advice);
    }

    boolean leavesOutStreams() {
        return !skipped.isEmpty() || !finishedEarlier.isEmpty();
    }

    boolean isSourceEmpty() {
        return onSource.isEmpty();
    }

    Set<String> namesOnTarget(final String wanted) throws IOException {
        return target.streams(prefix.replaceAll("[\\\\*?\\[]", "\\\\$0") + wanted).stream()
                .map(key -> key.substring(prefix.length()))
                .collect(Collectors.toSet());
    }

    /** Fails unless the state file fits both sides. */
    void check(final CopyState state, final Path path) throws IOException {
        final List<String> lost = new ArrayList<>();
        for (final String name : finishedEarlier) {
            lost.addAll(isLost(name, state) ? List.of(name) : List.of());
        }
        if (!lost.isEmpty()) {
            throw new StreamException(path + " says that these streams are finished, but " + target.name
                    + " lacks them: " + Findings.ofNames(lost)
                    + "; to copy them again, use a new --state file, or leave them out with --match");
        }
        if (names.isEmpty() && finishedEarlier.isEmpty() && skipped.isEmpty() && !pattern.equals("*")) {
            throw new StreamException("no stream on " + source.name + " matches " + Server.shown(pattern));
        }
        final Set<String> existing = existing(state);
        if (!existing.isEmpty() && !skipsExisting) {
            throw new StreamException(Findings.ofNames(
                            existing.stream().map(name -> prefix + name).toList())
                    + (existing.size() == 1 ? " exists on " : " exist on ") + target.name + ", but not in " + path
                    + "; use --skip-existing, --prefix or --match, or the --state of the earlier run");
        }
        skipped.addAll(existing);
        names.removeAll(skipped);
    }

    /** The streams that this run copies, and those that earlier runs have finished. */
    Set<String> ofAllRuns() {
        final Set<String> all = new TreeSet<>(names);
        all.addAll(finishedEarlier);
        return all;
    }

    /** Fails if all streams are finished or skipped. */
    void requireStreams(final Path path) {
        if (names.isEmpty() && !finishedEarlier.isEmpty()) {
            throw new StreamException(
                    path + " says that this copy is finished; another run would undo the target's changes since");
        }
        if (names.isEmpty() && !skipped.isEmpty()) {
            throw new StreamException("nothing is left to copy, because " + target.name
                    + " has every stream already; to copy them under other names, use --prefix");
        }
    }

    /** Whether the target has lost a finished stream, although its clients may have created that again. */
    private boolean isLost(final String name, final CopyState state) throws IOException {
        final RemoteStream.Counters wanted = new RemoteStream(source, name).counters();
        final RemoteStream.Counters found = new RemoteStream(target, prefix + name).counters();
        final MessageId copied = state.streams.getOrDefault(name, MessageId.ZERO);
        return wanted != null
                && (found == null
                        || copied.isAfter(found.lastId())
                        || (wanted.lastId().equals(copied) && found.added() < wanted.added()));
    }

    /** The keys of the target that other clients have written. */
    private Set<String> existing(final CopyState state) throws IOException {
        final Set<String> existing = new TreeSet<>();
        for (final String name : names) {
            if (!state.streams.containsKey(name)) {
                target.send(
                        count -> existing.addAll(StreamReplies.number(count) > 0 ? Set.of(name) : Set.of()),
                        "EXISTS",
                        prefix + name);
            } else if (skipsExisting && isAhead(new RemoteStream(target, prefix + name), name, state)) {
                existing.add(name);
            }
        }
        target.drain();
        return existing;
    }

    /** Whether a stream has a message after the last one that this copy may have written. */
    private static boolean isAhead(final RemoteStream stream, final String name, final CopyState state)
            throws IOException {
        final RemoteStream.Counters found = stream.counters();
        return found != null && found.lastId().isAfter(state.streams.getOrDefault(name, MessageId.ZERO));
    }

    List<String> omissions() throws IOException {
        final List<String> lines = new ArrayList<>();
        if (!finishedEarlier.isEmpty()) {
            lines.add("not copied: " + finishedEarlier.size() + " streams that an earlier run has finished");
        }
        if (!skipped.isEmpty()) {
            lines.add("not copied: " + skipped.size() + " streams that the target has already: "
                    + Findings.ofNames(skipped));
        }
        lines.addAll(holdBackAdvice.lines());
        final long others = StreamReplies.number(source.call("DBSIZE")) - onSource.size();
        if (others > 0) {
            lines.add("not copied: " + others + " keys that are not streams, or do not match");
        }
        return lines;
    }
}

package io.quorumlog.client.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.backup.ProgressLine;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One run of import or export, with ordinary commands. It only reads the source. */
public final class Migration {
    private static final int STREAMS_PER_STEP = 256;
    private static final int MAX_ATTEMPTS = 12;

    /** The two sides of a stream expire at most this far apart. */
    private static final long EXPIRY_SLACK_MS = 5000;

    private interface Step {
        void run() throws IOException;
    }

    private final Server source;
    private final Server target;
    private final String pattern;
    private final String prefix;
    private final boolean trustsSource;
    private final ProgressLine progress = new ProgressLine();
    private final Set<String> names = new TreeSet<>();
    private String activity = "copying";
    private int maxCount = Pages.MAX_COUNT;
    private boolean hasNack;
    private boolean isSourceEmpty;
    private long finishedEarlier;
    private long deletedStreams;
    private long lostPolicies;
    private long visited;

    // What the comparison has counted.
    private long messages;
    private long groups;
    private long pending;
    private long deleted;

    public Migration(Server source, Server target, String pattern, final String prefix, final boolean trustsSource) {
        this.trustsSource = trustsSource;
        this.source = source;
        this.target = target;
        this.pattern = pattern;
        this.prefix = prefix;
    }

    /** Without a state file, it uses one in the working directory. Returns the summary. */
    public List<String> run(@Nullable Path stateFile, boolean finishes) throws IOException {
        source.identify();
        target.identify();
        if (source.identity().equals(target.identity())) {
            throw new IOException("the source and the target are the same cluster");
        }
        if (finishes && source.isRedisWith("role", "slave")) {
            throw new IOException(
                    source.name + " is a replica, which may be behind; copy from its primary, or promote it");
        }
        String purpose = String.join(" ", source.identity(), target.identity(), URLEncoder.encode(prefix, ISO_8859_1));

        Path path = stateFile != null
                ? stateFile
                : Path.of("quorumlog-copy-" + Integer.toHexString(purpose.hashCode()) + ".state");
        List<String> summary = new ArrayList<>();
        try (progress;
                CopyState state = new CopyState(path)) {
            state.load(purpose);
            retry(() -> {
                scan(state);
                checkNames(state, path);
            });

            List<String> all = List.copyOf(names);
            for (int i = 0; i < all.size(); i += STREAMS_PER_STEP) {
                List<String> some = all.subList(i, Math.min(all.size(), i + STREAMS_PER_STEP));
                retry(() -> copyNew(some, state));
            }
            summary.add("copied " + visited + " new messages from " + source.name + " to " + target.name
                    + "; the state is in " + path);
            if (finishes) {
                finish(state, summary);
            } else {
                summary.add(
                        "not copied yet: groups, deletions, empty streams and expiry; stop the source's clients, and run this again with --finish");
            }
            retry(() -> summary.addAll(flushAndListOmissions(finishes)));
            if (finishes) {
                retry(() -> state.finish(all, namesOnTarget("*")));
            }
        }
        return summary;
    }

    private void scan(CopyState state) throws IOException {
        names.clear();
        names.addAll(source.streams(pattern));
        isSourceEmpty = names.isEmpty();
        // The source may have deleted a stream that was copied.
        namesOnTarget(pattern).stream().filter(state.streams::containsKey).forEach(names::add);
        finishedEarlier = names.stream().filter(state.finished::contains).count();
        names.removeAll(state.finished);
    }

    private Set<String> namesOnTarget(final String wanted) throws IOException {
        return target.streams(prefix.replaceAll("[\\\\*?\\[]", "\\\\$0") + wanted).stream()
                .map(key -> key.substring(prefix.length()))
                .collect(Collectors.toSet());
    }

    private void checkNames(final CopyState state, final Path path) throws IOException {
        if (names.isEmpty() && finishedEarlier > 0) {
            throw new StreamException(
                    path + " says that this copy is finished; another run would undo the target's changes since");
        }
        if (names.isEmpty() && !pattern.equals("*")) {
            throw new StreamException("no stream on " + source.name + " matches " + Server.shown(pattern));
        }
        for (String name : names) {
            String key = prefix + name;
            if (target.clusterId != null && key.length() > MessageEntry.MAX_NAME_LENGTH) {
                throw new StreamException("the name of stream " + Server.shown(key) + " exceeds "
                        + MessageEntry.MAX_NAME_LENGTH + " bytes; rename it, or leave it out with --match");
            }
            if (!state.streams.containsKey(name)) {
                target.send(
                        count -> {
                            if (StreamReplies.number(count) > 0) {
                                throw new StreamException(
                                        Server.shown(key) + " exists on " + target.name + ", and " + path
                                                + " does not list it; use --prefix or --match, or the --state of the earlier run");
                            }
                        },
                        "EXISTS",
                        key);
            }
        }
        target.drain();
    }

    private StreamCopy copier(String name) {
        return new StreamCopy(
                new RemoteStream(source, name), new RemoteStream(target, prefix + name), maxCount, count -> {
                    visited += count;
                    if (count > 1 || visited % 1024 == 1) {
                        progress.show(activity + ": " + visited + " messages");
                    }
                });
    }

    /** Returns the target's last ID, and fails if this copy has not written that. */
    private MessageId ownLastId(String name, CopyState state) throws IOException {
        RemoteStream.Counters found = copier(name).target().counters();
        if (found != null && found.lastId().isAfter(state.streams.getOrDefault(name, MessageId.ZERO))) {
            throw new StreamException("another client has added messages to " + Server.shown(prefix + name) + " on "
                    + target.name + "; delete that stream there to copy it again");
        }
        return found == null ? MessageId.ZERO : found.lastId();
    }

    private void copyNew(List<String> some, CopyState state) throws IOException {
        List<Step> copies = new ArrayList<>();
        state.addSourceRun(source.runId());
        for (String name : some) {
            StreamCopy stream = copier(name);
            MessageId after = ownLastId(name, state);
            RemoteStream.Counters wanted = stream.source().counters();
            MessageId last = wanted != null && wanted.lastId().isAfter(after) ? wanted.lastId() : after;
            state.set(name, last);
            copies.add(() -> stream.copy(after, last));
        }
        state.save();
        for (Step copy : copies) {
            copy.run();
        }
        target.drain();
    }

    private void finish(CopyState state, List<String> summary) throws IOException {
        activity = "comparing";
        visited = 0;
        retry(() -> hasNack = target.attempt("XNACK", "", "", "FAIL", "IDS", 1, 1) instanceof Reply.Failure failure
                && failure.code().equals("NOGROUP"));
        for (String name : names) {
            retry(() -> finishStream(name, state));
        }
        retry(() -> scan(state));

        for (String name : List.copyOf(names)) {
            progress.show("comparing: " + groups + " groups");
            retry(() -> prove(name));
        }
        summary.add("finished: both sides have the same " + names.size() + " streams, " + messages + " messages, "
                + groups + " groups and " + pending + " pending messages");
        if (deletedStreams > 0) {
            summary.add("deleted: the copies of " + deletedStreams + " streams that the source no longer has");
        }
        // Policies come last, because they change the target.
        for (String name : source.clusterId == null ? Set.<String>of() : names) {
            retry(() -> lostPolicies +=
                    PolicyCopy.copy(copier(name).source(), copier(name).target(), prefix));
        }
        if (lostPolicies > 0) {
            summary.add("not copied: " + lostPolicies + " group policies and age limits, which Redis does not have");
        }
        if (deleted > 0) {
            summary.add("not copied: " + deleted + " pending IDs of deleted messages");
        }
    }

    private void finishStream(String name, CopyState state) throws IOException {
        StreamCopy stream = copier(name);
        ownLastId(name, state);
        RemoteStream.Counters wanted = stream.source().counters();
        final RemoteStream.Counters found = stream.target().counters();
        state.addSourceRun(source.runId());
        if (!trustsSource
                && state.hasSourceRestarted()
                && found != null
                && (wanted == null || stream.hasExtraMessages(found.lastId()))) {
            throw new StreamException(
                    source.name + " may have lost messages of " + Server.shown(name)
                            + " in a restart; leave it out with --match to keep their copies, or add --trust-source to delete them");
        }
        if (wanted == null) {
            if (found != null) {
                if (isSourceEmpty && !trustsSource) {
                    throw new StreamException(source.name
                            + " has no streams left; if that is intended, add --trust-source to delete their copies");
                }
                target.call("DEL", prefix + name);
                deletedStreams++;
            }
            return;
        }
        if (wanted.lastId().isAfter(state.streams.getOrDefault(name, MessageId.ZERO))) {
            throw new StreamException(changed(stream.source()));
        }
        stream.finish(wanted);
        new GroupCopy(stream.source(), stream.target(), wanted.added()).copy(hasNack);
        target.drain();
        long ttlMs = stream.source().ttlMs();
        target.call(
                ttlMs == -1 ? new Object[] {"PERSIST", prefix + name} : new Object[] {"PEXPIRE", prefix + name, ttlMs});
    }

    private void prove(String name) throws IOException {
        RemoteStream original = copier(name).source();
        RemoteStream copy = copier(name).target();
        RemoteStream.Counters wanted = original.counters();
        RemoteStream.Counters found = copy.counters();
        long ttlMs = original.ttlMs();
        long copiedTtlMs = copy.ttlMs();
        boolean expiresAlike = (ttlMs == -1) == (copiedTtlMs == -1) && Math.abs(ttlMs - copiedTtlMs) < EXPIRY_SLACK_MS;
        if (wanted == null ? found == null || (expiresAlike && ttlMs != -1) : expiresAlike && copiedTtlMs == -2) {
            names.remove(name);
            return;
        }
        GroupCopy compared = new GroupCopy(original, copy, wanted == null ? 0 : wanted.added());
        if (wanted == null || !wanted.equals(found) || !expiresAlike || !compared.isEqual()) {
            throw new StreamException(changed(original));
        }
        messages += wanted.length();
        groups += compared.groups;
        pending += compared.pending;
        deleted += compared.deleted;
    }

    static String changed(RemoteStream stream) {
        return "stream " + Server.shown(stream.key())
                + " differs after the copy; stop its producers, consumers and policies, check the target's table-bytes, and run --finish again";
    }

    private List<String> flushAndListOmissions(boolean finishes) throws IOException {
        List<String> lines = new ArrayList<>();
        long others = StreamReplies.number(source.call("DBSIZE")) - names.size() - finishedEarlier;
        if (finishedEarlier > 0) {
            lines.add("not copied: " + finishedEarlier + " streams that an earlier run has finished");
        }
        if (others > 0) {
            lines.add("not copied: " + others + " keys that are not streams, or do not match");
        }
        if (!source.otherDatabases.isEmpty()) {
            lines.add("not copied: " + String.join(", ", source.otherDatabases));
        }
        lines.add("not copied: consumers' idle times, idempotent IDs and their settings"
                + (source.clusterId == null ? "" : ", plain entries, writers"));
        if (source.isRedisWith("cluster_enabled", "1")) {
            lines.add("not copied: the other shards of this Redis Cluster; run this for each primary");
        }
        if (finishes && target.clusterId == null && !target.save()) {
            lines.add("not flushed: " + target.name + " does not allow BGSAVE, so its own settings decide");
        }
        return lines;
    }

    private void retry(Step step) throws IOException {
        for (int attempt = 0; ; attempt++) {
            try {
                if (attempt > 0) {
                    source.identify();
                    target.identify();
                }
                step.run();
                maxCount = Pages.MAX_COUNT;
                return;
            } catch (IOException | UnavailableException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new IOException(e.getMessage() + "; run this again to continue", e);
                }
                // A page has exceeded the limit on a reply.
                maxCount =
                        e.getCause() instanceof ReplyParser.MalformedException ? Math.max(1, maxCount / 32) : maxCount;
                source.close();
                target.close();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100L * attempt));
            }
        }
    }
}

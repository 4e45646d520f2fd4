package io.quorumlog.client.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.backup.ProgressLine;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One run of import or export, with ordinary commands. It only reads the source. */
public final class Migration {
    private static final int STREAMS_PER_STEP = 256;
    private static final int MAX_ATTEMPTS = 12;

    /** The two sides of a stream expire at most this far apart. */
    static final long EXPIRY_SLACK_MS = 5000;

    interface Step {
        void run() throws IOException;
    }

    private final Server source;
    private final Server target;
    private final String prefix;
    private final boolean trustsSource;
    private final Consumer<String> report;
    private final Selection selection;
    private final Set<String> names;
    private final Preflight preflight;
    private final TrackedCopy tracked;
    private final Findings gaps = new Findings();
    private final MissingSetup missingSetup;

    /** The gaps of the skipped streams. */
    private final Map<String, Gap> incomplete = new HashMap<>();

    private final Findings keptGroups = new Findings();
    private final Findings replacedGroups = new Findings();
    private final ProgressLine progress = new ProgressLine();
    private String activity = "comparing";
    private int maxCount = Pages.MAX_COUNT;
    private boolean hasNack;
    private long deletedStreams;
    private long delayedRetries;
    private final Findings lostSettings = new Findings();
    private long visited;

    // What the comparison has counted.
    private long messages;
    private long groups;
    private long pending;
    private long deleted;

    public Migration(
            Server source,
            Server target,
            String pattern,
            String prefix,
            boolean trustsSource,
            boolean skipsExisting,
            Consumer<String> report) {
        this.trustsSource = trustsSource;
        this.source = source;
        this.target = target;
        this.prefix = prefix;
        this.report = report;
        selection = new Selection(source, target, pattern, prefix, skipsExisting);
        names = selection.names;
        preflight = new Preflight(target);
        missingSetup = new MissingSetup(prefix);
        tracked = new TrackedCopy(source, target, prefix);
    }

    /** Without a state file, it uses one in the working directory. */
    public void run(@Nullable Path stateFile, boolean finishes) throws IOException {
        source.identify();
        target.identify();
        checkServers(finishes);
        String purpose = String.join(" ", source.identity(), target.identity(), URLEncoder.encode(prefix, ISO_8859_1));
        Path path = stateFile != null ? stateFile : CopyState.defaultPath(source, purpose);
        List<String> summary = new ArrayList<>();
        try (progress;
                CopyState state = new CopyState(path)) {
            state.load(purpose);
            retry(() -> {
                checkSource(state, path);
                selection.scan(state);
                selection.check(state, path);
            });
            findGaps(state);
            retry(() -> tracked.select(selection, incomplete, state));
            if (!tracked.hasQueues() && gaps.isEmpty() && missingSetup.errors().isEmpty()) {
                selection.requireStreams(path);
            }

            activity = "copying";
            visited = 0;
            List<String> all = List.copyOf(names);
            for (int i = 0; i < all.size(); i += STREAMS_PER_STEP) {
                List<String> some = all.subList(i, Math.min(all.size(), i + STREAMS_PER_STEP));
                retry(() -> copyNew(some, state));
            }
            if (!preflight.misfits.isEmpty()) {
                throw new StreamException("the other messages are copied, but this does not fit " + target.name + ": "
                        + preflight.misfits.join(". Also, "));
            }
            summary.add("copied " + visited + " new messages from " + source.name + " to " + target.name
                    + "; the state is in " + path);
            if (finishes && !preflight.obstacles.isEmpty()) {
                throw new StreamException("the messages are copied, but the copy can't be finished: "
                        + preflight.obstacles.join(". Also, "));
            }
            if (finishes) {
                finish(state, summary);
            } else {
                summary.add(
                        "not copied yet: groups, deletions, empty streams and expiry; stop the source's clients, and run this again with --finish");
            }
            summary.addAll(preflight.warnings(finishes, path));
            retry(() -> summary.addAll(flushAndListOmissions(finishes)));
            if (finishes) {
                retry(() -> state.finish(all, selection.namesOnTarget("*")));
                summary.addAll(tracked.run(state, this::retry));
            }
        }
        summary.addAll(missingSetup.summary());
        summary.forEach(report);
        requireComplete();
    }

    /** Compares the streams that this run leaves alone. The target may do as it likes with what an earlier run has finished. */
    private void findGaps(CopyState state) throws IOException {
        for (String name : selection.skipped) {
            retry(() -> {
                Gap gap = Gap.of(copier(name), MessageId.ZERO, moves(name));
                if (!gap.isEmpty()) {
                    gaps.add(gap.describe());
                    incomplete.put(name, gap);
                }
                missingSetup.check(copier(name), state.streams.containsKey(name));
            });
        }
        for (String name : selection.finishedEarlier) {
            retry(() -> {
                Gap gap = Gap.of(copier(name), state.streams.getOrDefault(name, MessageId.ZERO), moves(name));
                if (!gap.isEmpty()) {
                    gaps.add(gap.describe());
                }
            });
        }
    }

    /** Null unless the stream is a schedule. */
    private @Nullable Moves moves(String name) throws IOException {
        List<Reply> settings = source.clusterId == null
                ? List.of()
                : PolicyCopy.settings(copier(name).source());
        return StreamReplies.optional(settings, "schedule-target") instanceof Reply.Bulk queue
                ? new Moves(copier(Server.text(queue)))
                : null;
    }

    private void requireComplete() {
        List<String> errors = new ArrayList<>(tracked.errors());
        if (!gaps.isEmpty()) {
            errors.add("the skipped streams on " + target.name + " lack messages of " + source.name + ": "
                    + gaps.join("; ")
                    + ". To get those back, follow \"If a stream exists again\" in the manual; any that were finished then run again."
                    + " If you don't need them, leave the streams out with --match");
        }
        errors.addAll(missingSetup.errors());
        if (!errors.isEmpty()) {
            throw new StreamException(String.join(". Also, ", errors));
        }
    }

    private void checkServers(boolean finishes) throws IOException {
        if (source.identity().equals(target.identity())) {
            throw new IOException("the source and the target are the same cluster");
        }
        if (finishes && source.isReplica()) {
            throw new IOException(
                    source.name
                            + " is a replica, which may be behind; copy from its primary with the same state file, or promote it");
        }
        if (finishes && source.hidesRole() && !trustsSource) {
            throw new IOException(
                    source.name
                            + " denies INFO and HELLO, so it may be a replica that is behind; if it is the primary, add --trust-source");
        }
    }

    /** The copy may continue from another address, as from a replica's primary, but never from another shard. */
    private void checkSource(CopyState state, Path path) throws IOException {
        if (state.knows(source) || state.streams.isEmpty()) {
            return;
        }
        String mismatch = path + " is the state of a copy from " + state.firstSource();
        if (source.streams("*").stream().noneMatch(state.streams::containsKey)) {
            throw new StreamException(
                    mismatch + ", and " + source.name + " has none of its streams; use another --state file");
        }
        if (!trustsSource) {
            throw new StreamException(
                    mismatch + "; if " + source.name
                            + " has the same data, as its primary or another restore does, add --trust-source; otherwise use another --state file");
        }
    }

    private StreamCopy copier(String name) {
        return new StreamCopy(
                new RemoteStream(source, name),
                new RemoteStream(target, prefix + name),
                maxCount,
                count -> {
                    visited += count;
                    if (count > 1 || visited % 1024 == 1) {
                        progress.show(activity + ": " + visited + " messages");
                    }
                },
                preflight.misfits);
    }

    /** Returns the target's last ID, and fails if this copy has not written that. */
    private MessageId ownLastId(String name, CopyState state) throws IOException {
        RemoteStream.Counters found = copier(name).target().counters();
        if (found != null && found.lastId().isAfter(state.streams.getOrDefault(name, MessageId.ZERO))) {
            throw new StreamException(
                    "another client has added messages to " + Server.shown(prefix + name) + " on " + target.name
                            + "; use --skip-existing, or if you don't need those messages, delete that stream there");
        }
        return found == null ? MessageId.ZERO : found.lastId();
    }

    private void copyNew(List<String> some, CopyState state) throws IOException {
        List<Step> copies = new ArrayList<>();
        state.addSource(source);
        for (String name : some) {
            StreamCopy stream = copier(name);
            if (!preflight.check(stream.source(), prefix + name)) {
                continue;
            }
            MessageId after = ownLastId(name, state);
            if (state.streams.containsKey(name)) {
                PolicyCopy.unprotectCopy(stream.source(), stream.target());
            }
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
        retry(() -> selection.scan(state));

        for (String name : List.copyOf(names)) {
            progress.show("comparing: " + groups + " groups");
            retry(() -> prove(name, state));
        }
        String result =
                selection.leavesOutStreams() ? "copied and compared only " : "finished: both sides have the same ";
        summary.add(result + names.size() + " streams, " + messages + " messages, " + groups + " groups and " + pending
                + " pending messages");
        if (deletedStreams > 0) {
            summary.add("deleted: the copies of " + deletedStreams + " streams that the source no longer has");
        }
        if (!keptGroups.isEmpty()) {
            summary.add("kept: groups that only the target has: " + keptGroups.join(", "));
        }
        if (!replacedGroups.isEmpty()) {
            summary.add("replaced by the source's, with their positions and policies: the target's own groups "
                    + replacedGroups.join(", "));
        }
        // Policies come last, because they change the target.
        final Set<String> configured = source.clusterId == null ? Set.of() : names;
        for (final String name : configured) {
            retry(() -> configure(PolicyCopy.policies(copier(name).source(), prefix)));
            if (target.clusterId == null) {
                retry(() ->
                        delayedRetries += PolicyCopy.delayedRetries(copier(name).source()));
            }
        }
        if (delayedRetries > 0) {
            summary.add("due at once, because Redis has no delays: " + delayedRetries
                    + " pending messages that wait for a retry");
        }
        for (final String name : configured) {
            retry(() -> configure(PolicyCopy.queueSettings(copier(name).source(), prefix)));
        }
        if (!lostSettings.isEmpty()) {
            summary.add("not copied, because Redis does not have them: " + lostSettings.join(", "));
        }
        if (deleted > 0) {
            summary.add("not copied: " + deleted + " pending IDs of deleted messages");
        }
    }

    private void configure(final List<List<Object>> commands) throws IOException {
        for (final List<Object> words : commands) {
            if (target.clusterId != null) {
                target.call(words.toArray());
            } else {
                lostSettings.add(
                        Server.shown(words.stream().map(PolicyCopy::text).collect(Collectors.joining(" "))));
            }
        }
    }

    private void finishStream(String name, CopyState state) throws IOException {
        StreamCopy stream = copier(name);
        ownLastId(name, state);
        RemoteStream.Counters wanted = stream.source().counters();
        final RemoteStream.Counters found = stream.target().counters();
        if (found != null && !found.equals(wanted)) {
            source.identify(); // It may have evicted the stream a moment ago.
        }
        state.addSource(source);
        if (!trustsSource
                && (state.maySourceHaveLostData() || source.deniesInfo())
                && found != null
                && (wanted == null || stream.hasExtraMessages(found.lastId()))) {
            throw new StreamException(source.name + " may have lost messages of " + Server.shown(name)
                    + (state.maySourceHaveEvicted()
                            ? ", because a run saw maxmemory with a policy that evicts keys"
                            : " in a restart, a failover or an eviction")
                    + "; leave it out with --match to keep their copies, or add --trust-source to delete them");
        }
        List<String> foreign = found == null
                ? List.of()
                : new GroupCopy(stream.source(), stream.target(), 0).foreign(state, replacedGroups);
        if (wanted == null) {
            if (found != null) {
                if (selection.isSourceEmpty() && !trustsSource) {
                    throw new StreamException(source.name
                            + " has no streams left; if that is intended, add --trust-source to delete their copies");
                }
                stream.delete(foreign);
                deletedStreams++;
            }
            return;
        }
        if (wanted.lastId().isAfter(state.streams.getOrDefault(name, MessageId.ZERO))) {
            throw new StreamException(changed(stream.source()));
        }
        stream.finish(wanted, foreign, () -> ownLastId(name, state));
        state.set(name, wanted.lastId());
        foreign.forEach(group -> keptGroups.add(Server.shown(group) + " of " + Server.shown(prefix + name)));
        new GroupCopy(stream.source(), stream.target(), wanted.added()).copy(hasNack, state);
        target.drain();
        long ttlMs = stream.source().ttlMs();
        if (ttlMs == -2) {
            throw new IOException(changed(stream.source())); // The next attempt finds out why it is gone.
        }
        target.call(
                ttlMs == -1 ? new Object[] {"PERSIST", prefix + name} : new Object[] {"PEXPIRE", prefix + name, ttlMs});
    }

    private void prove(String name, CopyState state) throws IOException {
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
        if (wanted == null || !wanted.equals(found) || !expiresAlike || !compared.isEqual(state)) {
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
        List<String> lines = selection.omissions();
        if (source.deniesInfo()) {
            lines.add(
                    "not checked: whether " + source.name + " has other databases, has restarted or has evicted streams"
                            + (source.hidesRole() ? ", or is a replica" : "") + ", because it denies INFO");
        }
        if (!source.otherDatabases.isEmpty()) {
            lines.add("not copied: " + String.join(", ", source.otherDatabases));
        }
        lines.add("not copied: consumers' idle times, idempotent IDs and their settings"
                + (source.clusterId == null ? "" : ", plain entries, writers"));
        if (source.isShard()) {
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

package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates queues, and checks their settings. Each method makes one attempt. Thread-safe. */
final class QueueSetup implements Policies.Source {
    static final Duration REFRESH = Duration.ofMinutes(1);

    private static final String TRACKED_GROUP = "jobs-group";

    private static final int MAX_REMEMBERED = 10_000;

    /** What a producer must know of a stream. */
    record Settings(Duration idmpDuration, long idmpMaxSize, boolean isSchedule, long readNs) {}

    /**
     * What a worker must know of a group.
     *
     * @param isLimited whether it has ORDERBY or MAXPENDING
     * @param deadLetters the stream for them, which only a group of onDead lacks
     */
    record Policy(
            String queue,
            String group,
            long timeoutMs,
            long backoffMs,
            boolean isLimited,
            int attempts,
            @Nullable String deadLetters) {
        /** Returns for how long a handler may run without a renewal. Under a limit, that is its attempt's timeout. */
        Duration expiry(final long attempt) {
            return isLimited ? timeoutOf(attempt) : ChronoUnit.FOREVER.getDuration();
        }

        Duration timeoutOf(final long attempt) {
            final long doubledMs = (long) (timeoutMs * Math.pow(2, attempt - 1.0));
            return Duration.ofMillis(Math.max(timeoutMs, Math.min(doubledMs, backoffMs)));
        }
    }

    private final Link link;
    private final ReadAhead reads;
    private final Map<String, Settings> known = new ConcurrentHashMap<>();

    /** The options of the lazy declarations that have yet to succeed. A queue can have several, such as one for each group. */
    private final Map<String, List<Map<String, String>>> undeclared = new ConcurrentHashMap<>();

    private final Map<String, Integer> defaultAttempts = new ConcurrentHashMap<>();

    QueueSetup(final Link link) {
        this.link = link;
        reads = new ReadAhead(link);
    }

    static JobsException missing(final String stream, final String queue) {
        return new JobsException(
                JobsException.Kind.MISSING,
                "the stream '" + stream + "' does not exist; declare the queue, or run: queue create " + queue
                        + " --scheduled");
    }

    /** Throws unless the queue, or its stream for scheduled jobs, is usable. */
    Settings checked(final String queue, final boolean isScheduled) {
        declareIfLazy(queue);
        final String stream = isScheduled ? NewJob.scheduledStream(queue) : queue;
        final Settings old = known.get(stream);
        if (old != null && Link.since(old.readNs()).compareTo(REFRESH) < 0) {
            return old;
        }
        final Map<String, Reply> config = config(stream);
        if (config.isEmpty()) {
            throw missing(stream, queue);
        }
        if (isScheduled) {
            checkPurpose(queue, config);
        }
        if (known.size() >= MAX_REMEMBERED) {
            known.clear();
        }
        final Settings settings = new Settings(
                Duration.ofSeconds(Replies.number(config.get("idmp-duration"))),
                Replies.number(config.get("idmp-maxsize")),
                Stream.of("schedule-field", "replaceby")
                        .anyMatch(name -> !Replies.text(config.get(name)).isEmpty()),
                System.nanoTime());
        known.put(stream, settings);
        return settings;
    }

    /** Returns how many of a producer's IDs the stream remembered at the last check, or else 1. */
    long knownIdmpMaxSize(final String stream) {
        final Settings settings = known.get(stream);
        return settings == null ? 1 : settings.idmpMaxSize();
    }

    /** Empty if the stream does not exist. */
    private Map<String, Reply> config(final String stream) {
        return unless(JobsException.Kind.MISSING, () -> Replies.map(reads.call("XINFO", "CONFIG", stream)))
                .orElse(Map.of());
    }

    /** Asks the cluster. It returns false if the user may not see the queue. */
    boolean isTracked(final String queue) {
        return unless(JobsException.Kind.FORBIDDEN, () -> trackedGroup(queue).isPresent())
                .orElse(false);
    }

    /** Asks the cluster for the group that decides the states of the queue's tracked jobs. */
    Optional<String> trackedGroup(final String queue) {
        return Optional.ofNullable(config(queue).get(TRACKED_GROUP)).map(Replies::text);
    }

    static <T> Optional<T> unless(final JobsException.Kind kind, final Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (JobsException e) {
            if (e.kind() == kind) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** An operator may have turned SCHEDULE off for a while. */
    private static void checkPurpose(final String queue, final Map<String, Reply> config) {
        final List<String> found = Stream.of("schedule-field", "schedule-target", "replaceby")
                .map(name -> Replies.text(config.get(name)))
                .toList();
        if (!found.equals(List.of(Fields.TIME, queue, Fields.KEY)) && !found.equals(List.of("", "", Fields.KEY))) {
            throw new JobsException("the stream '" + NewJob.scheduledStream(queue)
                    + "' serves another purpose; delete it, or give the queue another name");
        }
    }

    List<String> groups(final String queue) {
        return Replies.list(reads.call("XINFO", "GROUPS", queue)).stream()
                .map(group -> Replies.text(Replies.map(group).get("name")))
                .toList();
    }

    /** Checks the queue, and returns the named group, or else its only one. */
    String group(final String queue, final @Nullable String namedGroup) {
        checked(queue, false);
        return namedGroup == null ? onlyGroup(queue, groups(queue)) : namedGroup;
    }

    private static String onlyGroup(final String queue, final List<String> groups) {
        if (groups.isEmpty()) {
            throw new JobsException(
                    JobsException.Kind.MISSING, "the queue '" + queue + "' has 0 consumer groups; declare it");
        }
        if (groups.size() > 1) {
            throw severalGroups(queue, groups);
        }
        return groups.get(0);
    }

    private static JobsException severalGroups(final String queue, final List<String> groups) {
        return new JobsException(
                "the queue '" + queue + "' has " + groups.size() + " consumer groups; name one of them");
    }

    @Override
    public String streamOf(final String queue) {
        return queue;
    }

    @Override
    public List<Policy> policies(final List<JobQueue> queues, final @Nullable String group) {
        try {
            readAhead(queues.stream().map(JobQueue::name).toList());
            return queues.stream()
                    .map(queue -> policy(queue.name(), group == null ? queue.group : group))
                    .toList();
        } finally {
            reads.clear();
        }
    }

    private void readAhead(final List<String> queues) {
        final List<List<Object>> ofStreams = new ArrayList<>();
        for (final String queue : queues) {
            ofStreams.add(List.of("XINFO", "CONFIG", queue));
            ofStreams.add(List.of("XINFO", "GROUPS", queue));
            if (undeclared.containsKey(queue)) {
                ofStreams.add(List.of("XINFO", "CONFIG", NewJob.scheduledStream(queue)));
            }
        }
        reads.fetch(ofStreams);
        final List<List<Object>> ofGroups = new ArrayList<>();
        for (final String queue : queues) {
            for (final String group : visibleGroups(queue)) {
                ofGroups.add(List.of("XINFO", "CONFIG", queue, group));
                if (undeclared.getOrDefault(queue, List.of()).stream().anyMatch(each -> each.containsKey("rate"))) {
                    ofGroups.add(List.of("XINFO", "WAITING", queue, group, "FULL"));
                }
            }
        }
        reads.fetch(ofGroups);
    }

    private List<String> visibleGroups(final String queue) {
        try {
            return groups(queue);
        } catch (JobsException e) {
            // The step that needs the groups reads this reply again, and decides whether the error matters.
            return List.of();
        }
    }

    private Policy policy(final String queue, final @Nullable String namedGroup) {
        final String group = group(queue, namedGroup);
        final Map<String, Reply> policy = Replies.map(reads.call("XINFO", "CONFIG", queue, group));
        if (Replies.number(policy.get("redeliver")) == 0 || Replies.number(policy.get("maxdeliver")) == 0) {
            throw new JobsException("a worker needs a group with REDELIVER and DEADLETTER; run: queue create " + queue
                    + " --group " + group + " --timeout 30s --attempts 5");
        }
        return new Policy(
                queue,
                group,
                Replies.number(policy.get("redeliver")),
                Replies.number(policy.get("backoff")),
                policy.containsKey("maxpending"),
                (int) Replies.number(policy.get("maxdeliver")),
                Replies.text(policy.get("deadletter")));
    }

    void raiseDefaultAttempts(final String queue, final int attempts) {
        defaultAttempts.merge(queue, attempts, Math::max);
    }

    void declareLater(final String queue, final Map<String, String> options) {
        undeclared.merge(
                queue,
                List.of(options),
                (earlier, added) -> Stream.concat(earlier.stream(), added.stream())
                        .distinct()
                        .toList());
    }

    /** Returns the options that it has applied. It takes no lock, so that no caller waits beyond its own timeout. */
    List<Map<String, String>> declareIfLazy(final String queue) {
        final List<Map<String, String>> declarations = undeclared.getOrDefault(queue, List.of());
        if (!declarations.isEmpty()) {
            declarations.forEach(options -> declare(queue, options));
            undeclared.remove(queue, declarations);
        }
        return declarations;
    }

    void declareAllIfLazy(final List<String> queues) {
        final List<String> lazy =
                queues.stream().filter(undeclared::containsKey).toList();
        if (lazy.isEmpty()) {
            return;
        }
        try {
            readAhead(lazy);
            lazy.forEach(this::declareIfLazy);
        } finally {
            reads.clear();
        }
    }

    /** Creates what is missing, as far as the user may see that. */
    void declare(final String queue, final Map<String, String> options) {
        final QueueUpdate update = new QueueUpdate(reads, queue, options);
        final String later = NewJob.scheduledStream(queue);
        final Map<String, Reply> config = config(queue);
        final List<String> groups =
                config.isEmpty() ? List.of() : update.read(() -> groups(queue)).orElse(null);
        final Map<String, Reply> laterConfig =
                unless(JobsException.Kind.FORBIDDEN, () -> config(later)).orElse(null);
        final boolean hasSchedule = laterConfig != null && !laterConfig.isEmpty();
        final List<List<Object>> commands = new ArrayList<>();
        if (groups != null) {
            final String group = options.getOrDefault("group", groups.isEmpty() ? "workers" : groups.get(0));
            if (!groups.contains(group)) {
                commands.addAll(newGroup(queue, group, options));
                update.planForNewGroup();
            } else if (groups.size() == 1 || options.containsKey("group")) {
                update.planFor(group);
            } else if (update.isWanted()) {
                throw severalGroups(queue, groups);
            }
            commands.addAll(update.commands);
        }
        // After DEL, a scheduled job creates the stream again, but without its settings.
        final boolean wasDeleted =
                hasSchedule && groups != null && groups.isEmpty() && !config.containsKey("trimacked");
        if (config.isEmpty() || wasDeleted) {
            commands.add(List.of("XCFGSET", queue, "TRIMACKED", options.getOrDefault("trimacked", "0")));
        } else if (options.containsKey("trimacked")) {
            QueueUpdate.logDifference(queue, "trimacked", options.get("trimacked"), config);
        }
        if (laterConfig != null && laterConfig.isEmpty()) {
            commands.add(List.of("XCFGSET", later, "SCHEDULE", Fields.TIME, queue, "REPLACEBY", Fields.KEY));
        } else if (laterConfig != null) {
            checkPurpose(queue, laterConfig);
        }
        final List<List<Object>> tracking = tracking(queue, groups == null ? List.of() : groups, config, options);
        commands.addAll(tracking);
        if (commands.isEmpty()) {
            return;
        }
        reads.forget(queue);
        // With XREQUIRE, nothing runs if another process has created the group first.
        commands.add(List.of("XREQUIRE", queue));
        try {
            link.transaction(commands);
            update.logChanges();
            if (!tracking.isEmpty() && !config.isEmpty()) {
                Log.info("the existing queue '" + queue + "' now tracks jobs");
            }
        } catch (JobsException e) {
            if (!e.hasCode("BUSYGROUP")) {
                throw tracking.isEmpty() ? update.explain(e) : Remedies.explainDeclaration(e, queue);
            }
            declare(queue, options);
        }
    }

    /** Returns the commands that turn tracking on, if that is wanted and needed. */
    private List<List<Object>> tracking(
            final String queue,
            final List<String> groups,
            final Map<String, Reply> config,
            final Map<String, String> options) {
        if (!options.containsKey(QueueOptions.TRACKED)) {
            return List.of();
        }
        final Optional<String> named = Optional.ofNullable(options.get("group"));
        final Optional<String> keepMs = Optional.ofNullable(options.get(QueueOptions.KEEP_RESULTS));
        if (config.containsKey(TRACKED_GROUP)) {
            named.ifPresent(group -> QueueUpdate.logDifference(queue, TRACKED_GROUP, group, config));
            keepMs.ifPresent(ms -> QueueUpdate.logDifference(queue, QueueOptions.KEEP_RESULTS, ms, config));
            return List.of();
        }
        final String group = named.orElseGet(() -> groups.isEmpty() ? "workers" : onlyGroup(queue, groups));
        final String outcomes = queue + ":outcomes";
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(List.of("XCFGSET", queue, "JOBS", group, NewJob.scheduledStream(queue), outcomes));
        keepMs.ifPresent(ms -> commands.add(List.of("XCFGSET", outcomes, "MAXAGE", ms)));
        return commands;
    }

    private List<List<Object>> newGroup(final String queue, final String group, final Map<String, String> options) {
        QueueOptions.backoffMistake(queue, options).ifPresent(mistake -> {
            throw new JobsException(mistake);
        });
        final Policy declared = QueueOptions.policy(queue, options, defaultAttempts.getOrDefault(queue, 0));
        final List<Object> policy = new ArrayList<>(List.of("XGROUP", "POLICY", queue, group));
        policy.addAll(List.of("REDELIVER", declared.timeoutMs(), "BACKOFF", declared.backoffMs()));
        policy.addAll(List.of("MAXDELIVER", declared.attempts(), "DEADLETTER", queue + Fields.DEAD_SUFFIX));
        Stream.of("maxpending", "orderby")
                .filter(options::containsKey)
                .forEach(name -> policy.addAll(List.of(name, options.get(name))));
        if (options.containsKey("unordered")) {
            policy.add("UNORDERED");
        }
        final List<Object> create = List.of("XGROUP", "CREATE", queue, group, 0, "MKSTREAM");
        return options.containsKey("rate")
                ? List.of(
                        create,
                        policy,
                        List.of("XGROUP", "RATE", queue, group, options.get("rate"), options.get("rate-ms")))
                : List.of(create, policy);
    }
}

package io.quorumlog.jobs.internal.setup;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares and opens queues, and checks their settings. Each method makes one attempt. Thread-safe. */
public final class QueueSetup implements PolicySource {
    public static final Duration REFRESH = Duration.ofMinutes(1);

    private static final String TRACKED_GROUP = "jobs-group";

    private static final int MAX_REMEMBERED = 10_000;

    /** What a producer must know of a stream. */
    public record Settings(Duration idmpDuration, long idmpMaxSize, boolean isSchedule, long readNs) {}

    /**
     * What a worker must know of a group.
     *
     * @param isLimited whether it has ORDERBY or MAXPENDING
     * @param deadLetters the stream for them, which only a group of onDead lacks
     */
    public record Policy(
            String queue,
            String group,
            long timeoutMs,
            long backoffMs,
            boolean isLimited,
            int attempts,
            @Nullable String deadLetters) {
        /** Returns for how long a handler may run without a renewal. Under a limit, that is its attempt's timeout. */
        public Duration expiry(final long attempt) {
            return isLimited ? timeoutOf(attempt) : ChronoUnit.FOREVER.getDuration();
        }

        public Duration timeoutOf(final long attempt) {
            final long doubledMs = (long) (timeoutMs * Math.pow(2, attempt - 1.0));
            return Duration.ofMillis(Math.max(timeoutMs, Math.min(doubledMs, backoffMs)));
        }
    }

    private final Link link;
    private final Map<String, Settings> known = new ConcurrentHashMap<>();

    /** The options of the lazy declarations that have yet to succeed. A queue can have several, such as one for each group. */
    private final Map<String, List<Map<String, String>>> undeclared = new ConcurrentHashMap<>();

    private final Map<String, Integer> defaultAttempts = new ConcurrentHashMap<>();

    /** The pairs of a queue and a group for which this client has declared attempts. */
    private final Set<List<String>> withDeclaredAttempts = ConcurrentHashMap.newKeySet();

    public QueueSetup(final Link link) {
        this.link = link;
    }

    public static JobsException missing(final String stream, final String queue) {
        return Errors.of(
                JobsException.Kind.MISSING,
                "the stream '" + stream + "' does not exist; declare the queue, or run: queue create " + queue
                        + " --scheduled");
    }

    /** Throws unless the queue, or its stream for scheduled jobs, is usable. */
    public Settings checked(final String queue, final boolean isScheduled) {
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
    public long knownIdmpMaxSize(final String stream) {
        final Settings settings = known.get(stream);
        return settings == null ? 1 : settings.idmpMaxSize();
    }

    /** Empty if the stream does not exist. */
    private Map<String, Reply> config(final String stream) {
        return unless(JobsException.Kind.MISSING, () -> Replies.map(link.call("XINFO", "CONFIG", stream)))
                .orElse(Map.of());
    }

    /** Asks the cluster. It returns false if the user may not see the queue. */
    public boolean isTracked(final String queue) {
        return unless(JobsException.Kind.FORBIDDEN, () -> trackedGroup(queue).isPresent())
                .orElse(false);
    }

    /** Asks the cluster for the group that decides the states of the queue's tracked jobs. */
    public Optional<String> trackedGroup(final String queue) {
        return Optional.ofNullable(config(queue).get(TRACKED_GROUP)).map(Replies::text);
    }

    public static <T> Optional<T> unless(final JobsException.Kind kind, final Supplier<T> request) {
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
            throw Errors.of("the stream '" + NewJob.scheduledStream(queue)
                    + "' serves another purpose; delete it, or give the queue another name");
        }
    }

    public List<String> groups(final String queue) {
        return Replies.list(link.call("XINFO", "GROUPS", queue)).stream()
                .map(group -> Replies.text(Replies.map(group).get("name")))
                .toList();
    }

    /** Checks the queue, and returns the named group, or else its only one. */
    public String group(final String queue, final @Nullable String namedGroup) {
        checked(queue, false);
        if (namedGroup != null) {
            return namedGroup;
        }
        return Replies.text(open(List.of(QueueCommand.open(queue, null))).get(0).get("group"));
    }

    private List<Map<String, Reply>> open(final List<QueueCommand> commands) {
        final Iterator<Reply> replies = link.callAll(
                        commands.stream().map(QueueCommand::words).toList())
                .iterator();
        return commands.stream().map(command -> command.report(replies.next())).toList();
    }

    @Override
    public String streamOf(final String queue) {
        return queue;
    }

    @Override
    public List<Policy> policies(final List<NamedQueue> queues, final @Nullable String group) {
        declareAllIfLazy(queues.stream().map(NamedQueue::name).toList());
        final List<QueueCommand> commands = queues.stream()
                .map(queue -> QueueCommand.open(queue.name(), group == null ? queue.group() : group))
                .toList();
        final Iterator<Map<String, Reply>> replies = open(commands).iterator();
        return queues.stream()
                .map(queue -> policy(queue.name(), replies.next()))
                .toList();
    }

    /** Raises a group's attempts to those of a retry policy, unless this client has declared them. Returns its policy after that. */
    public Policy allowAttempts(final Policy old, final int attempts) {
        if (attempts <= old.attempts() || withDeclaredAttempts.contains(List.of(old.queue(), old.group()))) {
            return old;
        }
        final QueueCommand command = QueueCommand.open(old.queue(), old.group()).with("mindeliver", attempts);
        return policy(old.queue(), command.apply(link));
    }

    private static Policy policy(final String queue, final Map<String, Reply> reply) {
        final String group = Replies.text(reply.get("group"));
        final Map<String, Reply> policy = Replies.map(Objects.requireNonNull(reply.get("policy")));
        if (Replies.number(policy.get("redeliver")) == 0 || Replies.number(policy.get("maxdeliver")) == 0) {
            throw Errors.of("a worker needs a group with REDELIVER and DEADLETTER; run: queue create " + queue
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

    public void raiseDefaultAttempts(final String queue, final int attempts) {
        defaultAttempts.merge(queue, attempts, Math::max);
    }

    /** A repeated update moves to the end, because the latest one must run last. */
    public void declareLater(final String queue, final Map<String, String> options) {
        final boolean updates = options.containsKey(Declaration.UPDATE);
        undeclared.merge(queue, List.of(options), (pending, added) -> {
            final Stream<Map<String, String>> earlier =
                    pending.stream().filter(each -> !(updates && each.equals(options)));
            return Stream.concat(earlier, added.stream()).distinct().toList();
        });
    }

    /** Returns the options that it has applied. It takes no lock, so that no caller waits beyond its own timeout. */
    public List<Map<String, String>> declareIfLazy(final String queue) {
        final List<Map<String, String>> declarations = undeclared.getOrDefault(queue, List.of());
        if (!declarations.isEmpty()) {
            declarations.forEach(options -> declare(queue, options));
            undeclared.remove(queue, declarations);
        }
        return declarations;
    }

    /** The queues whose declarations change nothing share one round trip. */
    public void declareAllIfLazy(final List<String> queues) {
        final Map<String, List<Map<String, String>>> lazy = new LinkedHashMap<>();
        queues.forEach(queue -> lazy.put(queue, undeclared.getOrDefault(queue, List.of())));
        final List<List<Object>> reads = new ArrayList<>();
        lazy.forEach((queue, declarations) -> declarations.forEach(
                options -> reads.add(declaration(queue, options).words())));
        final Iterator<Reply> allReplies = link.callAll(reads).iterator();
        lazy.forEach((queue, declarations) -> {
            final List<Reply> replies =
                    declarations.stream().map(_ -> allReplies.next()).toList();
            if (replies.stream().anyMatch(Reply.Failure.class::isInstance)) {
                // Each declaration must see the changes of the earlier ones, so all of them are repeated.
                declareIfLazy(queue);
                return;
            }
            for (int i = 0; i < replies.size(); i++) {
                final QueueCommand command = declaration(queue, declarations.get(i));
                onDeclared(command, command.report(replies.get(i)));
            }
            undeclared.remove(queue, declarations);
        });
    }

    public void declare(final String queue, final Map<String, String> options) {
        final QueueCommand command = declaration(queue, options);
        onDeclared(command, command.apply(link));
    }

    private QueueCommand declaration(final String queue, final Map<String, String> options) {
        final QueueCommand command = QueueCommand.declare(queue, options);
        final int attempts = defaultAttempts.getOrDefault(queue, 0);
        return attempts < 1 || options.containsKey("maxdeliver") ? command : command.with("mindeliver", attempts);
    }

    private void onDeclared(final QueueCommand command, final Map<String, Reply> reply) {
        if (command.options().containsKey("maxdeliver")) {
            withDeclaredAttempts.add(List.of(command.queue(), Replies.text(reply.get("group"))));
        }
    }
}

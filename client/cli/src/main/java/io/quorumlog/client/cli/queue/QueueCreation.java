package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.NamedOptions;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.RetentionWarning;
import io.quorumlog.client.cli.stream.StreamWrites;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.OutcomeStreams;
import io.quorumlog.client.streams.Rate;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.StreamSettings;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.text.TimeText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code queue create}: sends what a queue still lacks in one transaction. A command that fails there would not stop the others, so it
 * first checks what the nodes could refuse.
 */
final class QueueCreation {
    static final String TRIM_ACKED = "--trim-acked";
    static final String SCHEDULED = "--scheduled";
    static final String TRACKED = "--tracked";

    private static final String TIMEOUT = "--timeout";
    private static final String BACKOFF = "--backoff";
    private static final String RATE = "--rate";
    private static final String ATTEMPTS = "--attempts";
    private static final String MAX_IN_FLIGHT = "--max-in-flight";
    private static final String STRICT_ORDER = "--strict-order";
    private static final String ORDER_BY = "--order-by";
    private static final String DELAY_STREAM = "--delay-stream";
    private static final String KEEP_ENDED = "--keep-ended";
    private static final String KEEP_RESULTS = "--keep-results";

    static final Set<String> VALUED = Set.of(
            QueueCommand.GROUP,
            TIMEOUT,
            BACKOFF,
            RATE,
            ATTEMPTS,
            MAX_IN_FLIGHT,
            STRICT_ORDER,
            ORDER_BY,
            DELAY_STREAM,
            KEEP_ENDED,
            KEEP_RESULTS,
            KeepDeadPlan.OPTION);

    private static final long DEFAULT_TIMEOUT_MS = 30_000;
    private static final long DEFAULT_BACKOFF_MS = 600_000;
    private static final long DEFAULT_ATTEMPTS = 5;
    private static final long MAX_ORDERED_IN_FLIGHT = 100_000;
    private static final int MAX_TRACKED_NAME_BYTES = 960;
    private static final long MAX_TIMEOUT_DAYS = 36_500;
    private static final Duration MIN_RATE_SPAN = Duration.ofMillis(100);
    private static final Duration MAX_RATE_SPAN = Duration.ofDays(31);
    private static final String TIME_FIELD = "at";

    // The fields that the job libraries use.
    private static final String JOB_TIME_FIELD = "job-at";
    private static final String JOB_KEY_FIELD = "job-key";

    private final Session session;
    private final QuorumLogClient client;
    private final byte[] stream;
    private final NamedOptions options;
    private final List<byte[][]> commands = new ArrayList<>();

    QueueCreation(final Session session, final byte[] stream, final NamedOptions options) {
        this.session = session;
        this.stream = stream;
        this.options = options;
        client = session.client();
    }

    void run(final ReplyPrinter printer) {
        final GroupReader reader = new GroupReader(client, stream);
        final List<GroupReader.Group> groups = reader.groups();
        final List<GroupReader.Group> known = groups == null ? List.of() : groups;
        final byte[] group = QueueCommand.groupName(session, stream, known, options);
        require(
                !GroupName.isOnDead(group),
                "the group '" + escaped(group) + "' is reserved for handlers of dead jobs; create it by adding "
                        + OnDeadPlan.OPTION + " to its queue, or change it with xgroup policy");
        final Optional<GroupReader.Group> existing =
                known.stream().filter(each -> Arrays.equals(each.name(), group)).findFirst();
        final boolean hasGroup = existing.isPresent();
        final StreamSettings settings = StreamSettings.of(client, stream);
        require(
                settings.scheduleTarget() == null,
                "'" + escaped(stream) + "' is a stream for scheduled jobs; create the queue on its target");
        if (!hasGroup) {
            commands.add(words("XGROUP", "CREATE", stream, group, 0, "MKSTREAM"));
        }
        final GroupReader.Policy policy = planPolicy(group, hasGroup ? reader.policy(group) : GroupReader.Policy.OFF);
        options.value(RATE)
                .ifPresent(word -> planRate(
                        group,
                        rate(Words.text(word)),
                        existing.map(reader::counts).orElse(GroupCounts.NONE).rate()));
        // After DEL, a scheduled job creates the stream again, but without its settings.
        final boolean isNew = groups == null || (groups.isEmpty() && isTargetOfItsSchedule());
        final boolean trims =
                settings.trimsAcknowledged() || isNew || options.has(TRIM_ACKED) || options.has(KEEP_ENDED);
        final long kept = options.value(KEEP_ENDED).map(QueueCreation::keptJobs).orElse(settings.keptMessages());
        if (trims && (!settings.trimsAcknowledged() || kept != settings.keptMessages())) {
            commands.add(words("XCFGSET", stream, "TRIMACKED", kept));
        }
        options.value(DELAY_STREAM)
                .map(session::payload)
                .ifPresent(later -> planSchedule(later, "SCHEDULE", TIME_FIELD, stream));
        final StreamSettings.Jobs tracked = settings.jobs();
        final boolean hasOtherSchedule =
                tracked != null && !Arrays.equals(tracked.schedule(), withSuffix(":scheduled"));
        if (options.has(SCHEDULED) || (options.has(TRACKED) && !hasOtherSchedule)) {
            planScheduledJobs();
        }
        if (options.has(TRACKED)) {
            planTracking(group, tracked);
        }
        final Optional<byte[][]> keepResults = planKeptResults(tracked);
        if (options.has(OnDeadPlan.OPTION)) {
            commands.addAll(new OnDeadPlan(client, new GroupName(stream, group), policy).commands());
        }
        options.value(KeepDeadPlan.OPTION)
                .flatMap(value -> KeepDeadPlan.command(client, policy, value))
                .ifPresent(commands::add);
        if (commands.isEmpty() && keepResults.isEmpty()) {
            session.errors().line("nothing was sent, because the queue has these settings already");
            return;
        }
        if (!commands.isEmpty()) {
            send(commands, printer);
        }
        // If JOBS is refused, MAXAGE must not reach a stream that has another purpose.
        keepResults.ifPresent(command -> send(List.<byte[][]>of(command), printer));
        if (!trims) {
            session.errors().line("the stream existed, so it keeps finished jobs; to remove them, add " + TRIM_ACKED);
        }
        RetentionWarning.check(stream, session);
    }

    private boolean isTargetOfItsSchedule() {
        final StreamSettings scheduled = StreamSettings.of(client, withSuffix(":scheduled"));
        return Arrays.equals(scheduled.scheduleTarget(), stream);
    }

    /** A group without a policy gets the defaults, and another one keeps what is not named. */
    private GroupReader.Policy planPolicy(final byte[] group, final GroupReader.Policy old) {
        final byte[] orderBy = options.value(ORDER_BY).map(session::payload).orElse(old.orderBy());
        final long inFlight =
                number(MAX_IN_FLIGHT, old.maxPending(), orderBy == null ? Integer.MAX_VALUE : MAX_ORDERED_IN_FLIGHT);
        final boolean needsTimeout = old.isOff() || orderBy != null || inFlight > 0 || options.has(BACKOFF);
        final long timeoutMs = durationMs(TIMEOUT)
                .orElse(old.redeliverMs() == 0 && needsTimeout ? DEFAULT_TIMEOUT_MS : old.redeliverMs());
        final long backoffMs = durationMs(BACKOFF).orElse(old.isOff() ? DEFAULT_BACKOFF_MS : old.backoffMs());
        require(
                !options.has(BACKOFF) || backoffMs >= timeoutMs,
                BACKOFF + " is the longest wait, so it can't be below the timeout of " + timeoutMs + " ms");
        final long attempts = number(ATTEMPTS, old.isOff() ? DEFAULT_ATTEMPTS : old.maxDeliveries(), Integer.MAX_VALUE);
        require(
                attempts > 0 || !options.has(TRACKED),
                "tracked jobs need a dead-letter stream, so add " + ATTEMPTS + " N");

        final byte[] deadLetters =
                attempts == 0 ? null : Objects.requireNonNullElse(old.deadLetters(), withSuffix(":dead"));
        final GroupReader.Policy policy = new GroupReader.Policy(
                timeoutMs,
                backoffMs == 0 ? 0 : Math.max(backoffMs, timeoutMs),
                attempts,
                deadLetters,
                inFlight,
                orderBy,
                isUnordered(old, inFlight, orderBy != null));
        if (Arrays.deepEquals(policy.options().toArray(), old.options().toArray())) {
            return policy;
        }
        if (deadLetters != null && old.deadLetters() == null) {
            require(
                    !leadsTo(deadLetters, stream, new HashSet<>()),
                    "the messages of '" + escaped(deadLetters)
                            + "' lead back to the queue, so it can't take its dead letters");
        }
        commands.add(policyCommand(stream, group, policy));
        return policy;
    }

    static byte[][] policyCommand(final byte[] stream, final byte[] group, final GroupReader.Policy policy) {
        return words(Stream.concat(Stream.of("XGROUP", "POLICY", stream, group), policy.options().stream())
                .toArray());
    }

    private boolean isUnordered(final GroupReader.Policy old, final long inFlight, final boolean hasOrderBy) {
        final String strictOrder =
                options.value(STRICT_ORDER).map(Words::text).orElse(old.isUnordered() ? "off" : "on");
        if (strictOrder.equalsIgnoreCase("on")) {
            return false;
        }
        if (!strictOrder.equalsIgnoreCase("off")) {
            throw new CommandFailure(
                    "nothing was sent: " + STRICT_ORDER + " needs on or off, not '" + strictOrder + "'", Options.WRONG);
        }
        require(!hasOrderBy, "a queue with " + ORDER_BY + " needs " + STRICT_ORDER + " on");
        require(inFlight > 0, STRICT_ORDER + " off needs " + MAX_IN_FLIGHT);
        return true;
    }

    private void planRate(final byte[] group, final Rate rate, final Rate old) {
        if (!rate.text().equals(old.text())) {
            commands.add(
                    rate.isOn()
                            ? words("XGROUP", "RATE", stream, group, rate.messages(), rate.spanMs())
                            : words("XGROUP", "RATE", stream, group, "OFF"));
        }
    }

    private byte[] withSuffix(final String suffix) {
        return (new String(stream, StandardCharsets.ISO_8859_1) + suffix).getBytes(StandardCharsets.ISO_8859_1);
    }

    private void planScheduledJobs() {
        final byte[] later = withSuffix(":scheduled");
        final StreamSettings old = StreamSettings.of(client, later);
        final boolean hasJobFields = Arrays.deepEquals(
                new byte[][] {old.scheduleField(), old.keyField()}, words(JOB_TIME_FIELD, JOB_KEY_FIELD));
        require(
                (old.scheduleTarget() == null || hasJobFields)
                        && !Arrays.equals(
                                later,
                                options.value(DELAY_STREAM)
                                        .map(session::payload)
                                        .orElse(null)),
                "'" + escaped(later) + "' has other fields than " + JOB_TIME_FIELD + " and " + JOB_KEY_FIELD
                        + ", so it serves another purpose");
        require(
                old.scheduleTarget() != null || old.keyField() == null,
                "'" + escaped(later) + "' is suspended, as after an import; to resume it, run: xcfgset "
                        + escaped(later) + " schedule " + JOB_TIME_FIELD + " " + escaped(stream));
        planSchedule(later, "SCHEDULE", JOB_TIME_FIELD, stream, "REPLACEBY", JOB_KEY_FIELD);
    }

    private void planTracking(final byte[] group, final StreamSettings.@Nullable Jobs old) {
        if (old != null) {
            require(
                    Arrays.equals(old.group(), group),
                    "a stream tracks the jobs of only one group, and that is '" + escaped(old.group()) + "'");
            return;
        }
        final byte[] schedule = withSuffix(":scheduled");
        final byte[] outcomes = withSuffix(OutcomeStreams.SUFFIX);
        require(
                stream.length + group.length + schedule.length + outcomes.length <= MAX_TRACKED_NAME_BYTES,
                "with " + TRACKED
                        + ", the names of the queue, its group, its schedule and its outcome stream can have at most "
                        + MAX_TRACKED_NAME_BYTES + " bytes together");
        require(
                canHoldOutcomes(outcomes),
                "'" + escaped(outcomes)
                        + "' serves another purpose, so it can't hold outcomes; delete it, or choose another name for the queue");
        commands.add(words("XCFGSET", stream, "JOBS", group, schedule, outcomes));
    }

    private boolean canHoldOutcomes(final byte[] name) {
        final List<GroupReader.Group> groups = new GroupReader(client, name).groups();
        final boolean isEmpty = StreamReplies.number(client.command(words("XLEN", name))) == 0;
        return groups == null || (groups.isEmpty() && (isEmpty || OutcomeStreams.endsInOutcome(client, name)));
    }

    private Optional<byte[][]> planKeptResults(final StreamSettings.@Nullable Jobs old) {
        require(
                !options.has(KEEP_RESULTS) || options.has(TRACKED) || old != null,
                "only tracked jobs have results, so add " + TRACKED);
        final byte[] outcomes = old == null ? withSuffix(OutcomeStreams.SUFFIX) : old.outcomes();
        final Optional<Long> keepMs = durationMs(KEEP_RESULTS).filter(ms -> old == null || ms != old.keepMs());
        if (keepMs.isPresent() && old != null && new GroupReader(client, outcomes).groups() == null) {
            // Repeating the setting creates the deleted outcome stream again.
            commands.add(words("XCFGSET", stream, "JOBS", old.group(), old.schedule(), outcomes));
        }
        return keepMs.map(ms -> words("XCFGSET", outcomes, "MAXAGE", ms));
    }

    private void planSchedule(final byte[] later, final Object... settings) {
        final byte[] target = StreamSettings.of(client, later).scheduleTarget();
        if (Arrays.equals(target, stream)) {
            return;
        }
        final String name = "'" + escaped(later) + "'";
        require(target == null, name + " has the scheduled jobs of another stream");
        final List<GroupReader.Group> groups = new GroupReader(client, later).groups();
        final boolean isEmpty = StreamReplies.number(client.command(words("XLEN", later))) == 0;
        require(
                groups == null || (groups.isEmpty() && isEmpty),
                name + " has groups or messages; choose a new stream for scheduled jobs");
        require(
                !leadsTo(stream, later, new HashSet<>())
                        && commands.stream().noneMatch(command -> Arrays.equals(command[command.length - 1], later)),
                name + " is the queue, or gets its dead letters; choose a new stream for scheduled jobs");
        commands.add(words(Stream.concat(Stream.of("XCFGSET", later), Arrays.stream(settings))
                .toArray()));
    }

    /** Whether dead letters or scheduled messages can get from one stream to another, as far as the user may see. */
    private boolean leadsTo(final byte @Nullable [] from, final byte[] to, final Set<String> seen) {
        if (from == null || Arrays.equals(from, to) || !seen.add(escaped(from))) {
            return Arrays.equals(from, to);
        }
        final Reply groups = client.command(words("XINFO", "GROUPS", from));
        return !(groups instanceof Reply.Failure)
                && (leadsTo(StreamSettings.of(client, from).scheduleTarget(), to, seen)
                        || GroupReader.groupsOf(groups).stream()
                                .anyMatch(group -> leadsTo(
                                        new GroupReader(client, from)
                                                .policy(group.name())
                                                .deadLetters(),
                                        to,
                                        seen)));
    }

    private void send(final List<byte[][]> batch, final ReplyPrinter printer) {
        require(
                batch.stream().flatMap(Arrays::stream).allMatch(word -> word.length <= MessageEntry.MAX_NAME_LENGTH),
                "a name, also that of the dead-letter stream, can have at most " + MessageEntry.MAX_NAME_LENGTH
                        + " bytes");
        final List<Reply> replies = StreamReplies.array(
                StreamWrites.checked(List.of(words("exec")), client.transaction(batch)), batch.size());
        batch.forEach(command -> printer.line(typed(command)));
        for (final Reply reply : replies) {
            // Another run may have created the group meanwhile.
            if (reply instanceof Reply.Failure failure && !failure.code().equals("BUSYGROUP")) {
                throw new CommandFailure("one of these commands failed, and the others took effect: " + failure.text());
            }
        }
    }

    static String typed(final byte[][] command) {
        return Arrays.stream(command).map(QueueCreation::quoted).collect(Collectors.joining(" "));
    }

    /** As redis-cli and this client read a word. */
    private static String quoted(final byte[] word) {
        final String text = escaped(word);
        return text.matches("[^\\s\"'\\\\]+") ? text : '"' + text.replace("\"", "\\\"") + '"';
    }

    private long number(final String option, final long otherwise, final long most) {
        final long number = options.value(option)
                .map(word -> Words.number(Words.text(word)))
                .orElse(otherwise);
        if (number > most || (options.has(option) && number < 1)) {
            throw new CommandFailure(
                    "nothing was sent: " + option + " needs a number from 1 to " + most, Options.WRONG);
        }
        return number;
    }

    private static long keptJobs(final byte[] word) {
        final long count = Words.number(Words.text(word));
        if (count < 0 || count > Integer.MAX_VALUE) {
            throw new CommandFailure(
                    "nothing was sent: " + KEEP_ENDED + " needs a number of jobs from 0 to " + Integer.MAX_VALUE
                            + ", not '" + escaped(word) + "'",
                    Options.WRONG);
        }
        return count;
    }

    /** A bare 30 could be meant as seconds. */
    private Optional<Long> durationMs(final String option) {
        return options.value(option).map(word -> {
            final Duration duration = TimeText.duration(Words.text(word));
            if (duration == null || duration.toDays() >= MAX_TIMEOUT_DAYS || duration.toMillis() < 1) {
                throw new CommandFailure(
                        "nothing was sent: " + option + " needs a duration with a unit, such as 30s or 5m",
                        Options.WRONG);
            }
            return duration.toMillis();
        });
    }

    private static Rate rate(final String text) {
        if (text.equalsIgnoreCase("off")) {
            return Rate.OFF;
        }
        final String[] parts = text.replaceFirst("/(?=[a-z])", "/1").split("/", -1);
        final long messages = Words.number(parts[0]);
        final Duration span = parts.length == 2 ? TimeText.duration(parts[1]) : null;
        if (messages < 1
                || messages > Integer.MAX_VALUE
                || span == null
                || span.compareTo(MIN_RATE_SPAN) < 0
                || span.compareTo(MAX_RATE_SPAN) > 0) {
            throw new CommandFailure(
                    "nothing was sent: " + RATE
                            + " needs a number of jobs and a span from 100ms to 31d, such as 10/1s, or off",
                    Options.WRONG);
        }
        return new Rate(messages, span.toMillis(), 0);
    }

    static void require(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new CommandFailure("nothing was sent: " + otherwise);
        }
    }
}

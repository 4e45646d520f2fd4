package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares one declaration with an existing queue. It plans the changes of the options update and keepDead, and logs other differences. */
final class QueueUpdate {
    /** The options that an update applies, by the names that the cluster reports them with. */
    private static final Map<String, String> LABELS = Map.of(
            "redeliver", "timeout", "backoff", "backoff", "maxdeliver", "attempts", QueueOptions.KEEP_DEAD, "keepDead");

    private static final List<String> UPDATED_OF_POLICY = List.of("redeliver", "backoff", "maxdeliver");
    private static final Set<String> NOT_OF_POLICY = Set.of(
            "group",
            "trimacked",
            QueueOptions.TRACKED,
            QueueOptions.KEEP_RESULTS,
            QueueOptions.KEEP_DEAD,
            QueueOptions.UPDATE);

    /** They belong in the declaration's transaction. */
    final List<List<Object>> commands = new ArrayList<>();

    private final ReadAhead reads;
    private final String queue;
    private final Map<String, String> options;
    private final List<String> changes = new ArrayList<>();
    private @Nullable String limitedStream;

    QueueUpdate(final ReadAhead reads, final String queue, final Map<String, String> options) {
        this.reads = reads;
        this.queue = queue;
        this.options = options;
    }

    /** Returns the values of a declaration that it applies to an existing queue. */
    static Map<String, String> updatedValues(final Map<String, String> options) {
        final Map<String, String> values = new HashMap<>(options);
        values.keySet().retainAll(options.containsKey(QueueOptions.UPDATE) ? LABELS.keySet() : Set.of());
        return values;
    }

    static JobsException shortBackoff(final String queue, final long backoffMs, final long timeoutMs) {
        return new JobsException("the queue '" + queue + "' can't have a backoff of " + backoffMs
                + " ms, which is below its timeout of " + timeoutMs + " ms");
    }

    boolean isWanted() {
        return !updatedValues(options).isEmpty();
    }

    /** Returns nothing if the user may not see this, unless an update would then be left out. */
    <T> Optional<T> read(final Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (JobsException e) {
            if (e.kind() != JobsException.Kind.FORBIDDEN) {
                throw e;
            }
            if (isWanted()) {
                throw explain(e);
            }
            return Optional.empty();
        }
    }

    void planForNewGroup() {
        planKeepDead(queue + Fields.DEAD_SUFFIX, /* isNewGroup= */ true);
    }

    void planFor(final String group) {
        final Map<String, Reply> actual = Replies.map(reads.call("XINFO", "CONFIG", queue, group));
        if (options.containsKey("rate")) {
            actual.putAll(Replies.map(reads.call("XINFO", "WAITING", queue, group, "FULL")));
        }
        final Set<String> updated = updatedValues(options).keySet();
        options.forEach((name, wanted) -> {
            if (!NOT_OF_POLICY.contains(name) && !updated.contains(name)) {
                logDifference(queue, name, wanted, actual);
            }
        });
        final String named = Replies.text(actual.get("deadletter"));
        final String deadLetters = named.isEmpty() ? queue + Fields.DEAD_SUFFIX : named;
        if (UPDATED_OF_POLICY.stream().anyMatch(updated::contains)) {
            planPolicy(group, actual, deadLetters);
        }
        planKeepDead(deadLetters, /* isNewGroup= */ false);
    }

    /** As with queue create, a group without a policy gets the defaults, and another one keeps what is not given. */
    private void planPolicy(final String group, final Map<String, Reply> old, final String deadLetters) {
        final QueueSetup.Policy defaults = QueueOptions.policy(queue, Map.of(), 0);
        final long oldTimeoutMs = Replies.number(old.get("redeliver"));
        final long oldAttempts = Replies.number(old.get("maxdeliver"));
        final boolean isOff = oldTimeoutMs == 0 && oldAttempts == 0;
        final boolean needsTimeout = oldTimeoutMs == 0 && (isOff || options.containsKey("backoff"));
        final long timeoutMs = given("redeliver", needsTimeout ? defaults.timeoutMs() : oldTimeoutMs);
        final long wantedBackoffMs =
                given("backoff", isOff ? defaults.backoffMs() : Replies.number(old.get("backoff")));
        if (options.containsKey("backoff") && wantedBackoffMs < timeoutMs) {
            throw shortBackoff(queue, wantedBackoffMs, timeoutMs);
        }
        final long backoffMs = wantedBackoffMs == 0 ? 0 : Math.max(wantedBackoffMs, timeoutMs);
        final long attempts = given("maxdeliver", isOff ? defaults.attempts() : oldAttempts);

        final Map<String, Long> values = Map.of("redeliver", timeoutMs, "backoff", backoffMs, "maxdeliver", attempts);
        final List<Object> command = new ArrayList<>(List.of("XGROUP", "POLICY", queue, group));
        for (final String name : UPDATED_OF_POLICY) {
            final long value = values.getOrDefault(name, 0L);
            if (value != 0) {
                command.addAll(List.of(name.toUpperCase(Locale.ROOT), value));
            }
            if (value != Replies.number(old.get(name))) {
                noteChange(name, Long.toString(value), old);
            }
        }
        if (attempts != 0) {
            command.addAll(List.of("DEADLETTER", deadLetters));
        }
        command.addAll(limits(old));
        if (!changes.isEmpty()) {
            commands.add(command);
        }
    }

    /** XGROUP POLICY replaces the whole policy, so it must repeat these. */
    private static List<Object> limits(final Map<String, Reply> policy) {
        final List<Object> words = new ArrayList<>();
        if (Replies.number(policy.get("maxpending")) != 0) {
            words.addAll(List.of("MAXPENDING", Replies.number(policy.get("maxpending"))));
        }
        if (Replies.number(policy.get("unordered")) != 0) {
            words.add("UNORDERED");
        }
        if (policy.get("orderby") instanceof Reply.Bulk field) {
            words.addAll(List.of("ORDERBY", field.bytes()));
        }
        return words;
    }

    private long given(final String name, final long otherwise) {
        return options.containsKey(name) ? Long.parseLong(options.get(name)) : otherwise;
    }

    /** Without an update, only a new group sets the limit, because it deletes letters that an operator may want to keep. */
    private void planKeepDead(final String stream, final boolean isNewGroup) {
        final String wanted = options.get(QueueOptions.KEEP_DEAD);
        if (wanted == null) {
            return;
        }
        final boolean maySet = isNewGroup || isWanted();
        final Map<String, Reply> actual = QueueSetup.unless(JobsException.Kind.FORBIDDEN, () -> config(stream))
                .orElse(maySet ? Map.of() : null);
        if (actual == null || wanted.equals(Replies.text(actual.get(QueueOptions.KEEP_DEAD)))) {
            return;
        }
        if (!isWanted() && (!isNewGroup || actual.containsKey(QueueOptions.KEEP_DEAD))) {
            logDifference(queue, QueueOptions.KEEP_DEAD, wanted, actual);
            return;
        }
        limitedStream = stream;
        commands.add(List.of("XCFGSET", stream, "KEEPLAST", wanted));
        if (!isNewGroup || !actual.isEmpty()) {
            noteChange(QueueOptions.KEEP_DEAD, wanted, actual);
        }
    }

    private Map<String, Reply> config(final String stream) {
        return QueueSetup.unless(JobsException.Kind.MISSING, () -> Replies.map(reads.call("XINFO", "CONFIG", stream)))
                .orElse(Map.of());
    }

    private void noteChange(final String name, final String value, final Map<String, Reply> old) {
        final String unit = name.equals("redeliver") || name.equals("backoff") ? " ms" : "";
        final String before = Replies.text(old.get(name));
        changes.add("the queue '" + queue + "' now has " + LABELS.get(name) + "=" + value + unit + " instead of "
                + (before.isEmpty() ? "off" : before + unit));
    }

    void logChanges() {
        changes.forEach(Log::info);
    }

    JobsException explain(final JobsException error) {
        if (limitedStream != null) {
            return Remedies.ifForbidden(error, "keepDead needs the right manage on " + queue + " and " + limitedStream);
        }
        final String remedy = "the option update needs the right manage=" + queue + ", and add on its dead letters";
        return isWanted() ? Remedies.ifForbidden(error, remedy) : error;
    }

    static void logDifference(
            final String queue, final String name, final String wanted, final Map<String, Reply> actual) {
        final String value = Replies.text(actual.get(name));
        if (!value.equals(wanted)) {
            Log.warn("the queue '" + queue + "' keeps " + name + "=" + (value.isEmpty() ? "off" : value)
                    + ", although it is declared with " + wanted + "; change it with queue create"
                    + (LABELS.containsKey(name) ? ", or with the option update" : ""));
        }
    }
}

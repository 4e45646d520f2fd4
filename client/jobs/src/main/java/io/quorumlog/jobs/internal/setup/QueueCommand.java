package io.quorumlog.jobs.internal.setup;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One XQUEUE request. The cluster decides what it changes, so this only sends it, and reports the reply. */
public record QueueCommand(String mode, String queue, Map<String, String> options) {
    private static final Map<String, String> LABELS = Map.of(
            "redeliver", "timeout",
            "maxdeliver", "attempts",
            "keeplast", "keepDead",
            "maxpending", "maxInFlight",
            "orderby", "orderBy");

    public static QueueCommand open(final String queue, final @Nullable String group) {
        return new QueueCommand("OPEN", queue, group == null ? Map.of() : Map.of("group", group));
    }

    /** Takes the values of {@link Declaration}. */
    static QueueCommand declare(final String queue, final Map<String, String> values) {
        final Map<String, String> options = new TreeMap<>(values);
        final String mode = options.remove(Declaration.UPDATE) == null ? "DECLARE" : "UPDATE";
        return new QueueCommand(mode, queue, options).with("scheduled", 1);
    }

    public QueueCommand with(final String option, final Object value) {
        final Map<String, String> next = new TreeMap<>(options);
        next.put(option, value.toString());
        return new QueueCommand(mode, queue, next);
    }

    /** Outside a transaction, the request only reads, and fails if it would change something. */
    public List<Object> words() {
        final List<Object> words = new ArrayList<>(List.of("XQUEUE", mode, queue));
        options.forEach((option, value) -> words.addAll(List.of(option.toUpperCase(Locale.ROOT), value)));
        return words;
    }

    /** Sends the request in a transaction, where it may change the queue, and reports the reply. */
    public Map<String, Reply> apply(final Link link) {
        final Reply reply;
        try {
            reply = link.transaction(List.of(words())).get(0);
        } catch (JobsException e) {
            throw explain(e);
        }
        return report(reply);
    }

    /** Logs a reply's differences, and returns its parts. It throws for an error. */
    Map<String, Reply> report(final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            throw explain(Errors.of(failure.text()));
        }
        final Map<String, Reply> parts = Replies.map(reply);
        if (parts.get("differences") instanceof Reply.Array rows) {
            for (final Reply row : rows.values()) {
                final List<String> words =
                        Replies.list(row).stream().map(Replies::text).toList();
                log(words.get(0), words.get(1), words.get(2), words.get(3));
            }
        }
        return parts;
    }

    private void log(final String verdict, final String option, final String stored, final String declared) {
        if (verdict.equals("kept")) {
            Log.warn("the queue '" + queue + "' keeps " + option + "=" + stored + ", although it is declared with "
                    + declared + "; change it with queue create"
                    + (Declaration.UPDATABLE.contains(option) ? ", or with the option update" : ""));
        } else if (option.equals(Declaration.TRACKED)) {
            Log.info("the queue '" + queue + "' now tracks jobs");
        } else {
            Log.info("the queue '" + queue + "' now has " + LABELS.getOrDefault(option, option) + "="
                    + withUnit(option, declared) + " instead of " + withUnit(option, stored));
        }
    }

    private static String withUnit(final String option, final String value) {
        final boolean isTime = option.equals("redeliver") || option.equals("backoff");
        return isTime && !value.equals("off") ? value + " ms" : value;
    }

    private JobsException explain(final JobsException error) {
        if (Errors.text(error).equals("ERR no such key")) {
            return QueueSetup.missing(queue, queue);
        }
        return Errors.hasAborted(error) ? Errors.of(Errors.text(error)) : error;
    }
}

package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.json.JsonSpaces;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.queue.ActionResult;
import io.quorumlog.client.queue.FailureRecord;
import io.quorumlog.client.queue.JobAction;
import io.quorumlog.client.queue.JobFilter;
import io.quorumlog.client.queue.JobHistory;
import io.quorumlog.client.queue.JobSearch;
import io.quorumlog.client.queue.JobSelection;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.MessageId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code queue jobs} and {@code queue failures --id}, and {@code queue retry}, {@code requeue} and {@code delete}, which change the jobs that it finds. */
final class JobsCommand {
    static final String ALL = "--all";

    static final String STATE = "--state";
    private static final String MATCH = "--match";
    private static final String ID = ScheduledCommand.ID;
    private static final String KEY = ScheduledCommand.KEY;

    private final Session session;
    private final QueueReader queue;
    private final Arguments options;
    private final ReplyPrinter printer;
    private final JobFilter filter;
    private final byte @Nullable [] reference;

    JobsCommand(final Session session, final QueueReader queue, final Arguments options, final ReplyPrinter printer) {
        this.session = session;
        this.queue = queue;
        this.options = options;
        this.printer = printer;
        reference = reference();
        filter = new JobFilter(states(), text(), reference == null ? id() : null, reference);
        if (!queue.isTracked() && (reference != null || filter.states.stream().noneMatch(queue::has))) {
            throw wrong(
                    "only tracked jobs have a key, a job ID, or the states done and canceled, and this group has none;"
                            + " queue create --tracked enables them");
        }
    }

    static boolean choosesJobs(final Arguments options) {
        return Stream.of(ALL, STATE, MATCH, ID, KEY).anyMatch(options::has);
    }

    void list() {
        final JobLines lines = new JobLines(printer, filter.namesOneJob());
        search(new JobSearch(queue, filter, lines::print), () -> false);
        if (lines.isEmpty()) {
            session.errors().line("no job was found; " + queue.retention());
            explainMatching();
        }
    }

    /** Prints the failed attempts of the job that the options name. */
    void listAttempts() {
        final JobHistory history = new JobHistory(queue);
        final List<FailureRecord> failures = reference == null ? attemptsById(history) : history.of(reference);
        failures.forEach(failure -> AttemptLines.print(failure, printer));
        if (failures.isEmpty()) {
            session.errors()
                    .line(
                            "no failed attempt is recorded for this job; records expire after seven days, or sooner if many jobs fail");
        }
    }

    private List<FailureRecord> attemptsById(final JobHistory history) {
        final JobState state = options.has(STATE) ? states().iterator().next() : null;
        final List<List<FailureRecord>> found = history.allWith(Objects.requireNonNull(id()), state);
        if (found.size() > 1) {
            throw new CommandFailure(
                    "jobs in different states have this ID, so add " + STATE + " as queue jobs prints it");
        }
        return found.isEmpty() ? List.of() : found.get(0);
    }

    void change(final JobAction action) {
        final String scope = "queue " + action.text() + " applies to " + names(action.states()) + " jobs";
        if (Collections.disjoint(states(), action.states())) {
            throw wrong(scope + "; see help queue");
        }
        if (action == JobAction.DELETE && options.has(ID) && reference == null && !options.has(STATE)) {
            throw wrong("jobs in different states can have the same ID, so add " + STATE + " as queue jobs prints it");
        }
        final JobSelection selection = new JobSelection(queue, action);
        search(selection.search(queue, filter), selection::isFull);
        if (selection.size() == 0) {
            explainMatching();
        }
        if (filter.namesOneJob() && selection.size() != 1) {
            throw new CommandFailure("nothing was changed: " + scope + ", and that " + (options.has(KEY) ? "key" : "ID")
                    + " names " + selection.text()
                    + (selection.size() > 1 ? "; add " + STATE + " or " + MATCH : " among those"));
        }
        if (selection.size() == 0) {
            session.errors().line("no job matches; " + scope);
        } else if (!filter.namesOneJob()) {
            confirm(action.text() + " " + selection.text());
        }
        final ActionResult result = apply(selection);
        if (!result.isComplete() || (filter.namesOneJob() && result.changed() == 0)) {
            throw new CommandFailure("not all jobs were " + action.pastTense);
        }
        if (selection.isFull()) {
            throw new CommandFailure("one run takes at most " + selection.size() + " jobs, so more may match");
        }
    }

    private void explainMatching() {
        if (!options.has(MATCH)) {
            return;
        }
        final String suggestion = JsonSpaces.remove(Words.text(text()))
                .map(compact -> "; to search without JSON's spaces, use " + asArgument(compact))
                .orElse("");
        session.errors().unmaskedLine(MATCH + " is case-sensitive" + suggestion);
    }

    /** A shell and the prompt escape an apostrophe differently, so the user must quote such a text. */
    private String asArgument(final String text) {
        final String typed = session.isEscaped() ? escaped(text.getBytes(StandardCharsets.UTF_8)) : text;
        return typed.contains("'") ? "the text " + typed : MATCH + " '" + typed + "'";
    }

    private void confirm(final String plan) {
        if (options.has(Confirmation.YES)) {
            session.errors().line("about to " + plan);
        } else if (!session.confirmation().ask("Do you want to " + plan + "?")) {
            throw new CommandFailure("nothing was changed; to " + plan + ", add " + Confirmation.YES);
        }
    }

    private ActionResult apply(final JobSelection selection) {
        try (LongTask task = new LongTask(session.errors(), printer)) {
            final ActionResult result = selection.apply(soFar -> task.mayContinue(soFar::text));
            if (printer.isJson()) {
                final byte[] line = JsonText.object(json -> {
                    json.writeNumberField("selected", selection.size());
                    json.writeNumberField("changed", result.changed());
                    json.writeStringField("text", result.text());
                });
                printer.line(new String(line, StandardCharsets.UTF_8));
            } else {
                printer.line(result.text());
            }
            printer.flush();
            return result;
        }
    }

    private void search(final JobSearch search, final BooleanSupplier hasEnough) {
        final Supplier<String> progress = () -> "searched " + search.examined() + " messages so far; Ctrl-C stops";
        try (LongTask task = new LongTask(session.errors(), printer)) {
            try {
                final boolean isComplete = search.run(() -> !hasEnough.getAsBoolean() && task.mayContinue(progress));
                if (!isComplete && !hasEnough.getAsBoolean()) {
                    throw new CommandFailure("the search is incomplete");
                }
            } finally {
                printer.flush();
                search.uncovered().forEach(gap -> session.errors().line("not searched: " + gap));
            }
        }
    }

    private Set<JobState> states() {
        final Set<JobState> all = EnumSet.allOf(JobState.class);
        final byte[] word = options.value(STATE).orElse(null);
        if (word == null) {
            return all;
        }
        return EnumSet.of(JobState.parse(Words.text(word))
                .orElseThrow(() -> wrong(STATE + " needs one of " + names(all) + ", not '" + escaped(word) + "'")));
    }

    private byte[] text() {
        final byte[] text = options.value(MATCH).map(session::payload).orElse(new byte[0]);
        // An unset variable in a script must not select every job.
        if (options.has(MATCH) && text.length == 0) {
            throw wrong(MATCH + " needs a text that is not empty");
        }
        return text;
    }

    /** Null unless the options name a tracked job. */
    private byte @Nullable [] reference() {
        final byte[] key = options.value(KEY).map(session::payload).orElse(null);
        if (key == null) {
            return options.value(ID)
                    .map(session::payload)
                    .map(JobName::parse)
                    .map(JobName::id)
                    .orElse(null);
        }
        if (options.has(ID)) {
            throw wrong("name the job with either " + KEY + " or " + ID);
        }
        if (!JobName.isKey(key)) {
            throw wrong(KEY + " needs 1 to " + JobName.MAX_KEY_BYTES + " bytes, not " + key.length);
        }
        return JobName.latestOf(key);
    }

    private @Nullable MessageId id() {
        final byte[] word = options.value(ID).orElse(null);
        final MessageId id = word == null ? null : MessageId.parse(Words.text(word));
        if (word != null && id == null) {
            throw wrong(ID + " needs an ID as queue jobs prints it, not '" + escaped(word) + "'");
        }
        return id;
    }

    private String names(final Set<JobState> states) {
        return states.stream().filter(queue::has).map(JobState::text).collect(Collectors.joining(", "));
    }

    private static CommandFailure wrong(final String reason) {
        return new CommandFailure("nothing was sent: " + reason, Options.WRONG);
    }
}

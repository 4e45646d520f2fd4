package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.jobs.internal.tracked.States;
import io.quorumlog.jobs.internal.values.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** Interprets one case of tracked.txt or history.txt, with the test client or a real node. */
final class TrackedCases {
    private static final String HUGE = "x".repeat(70_000);
    private static final Duration LATER = Duration.ofHours(1);
    private static final QueueOptions OPTIONS = QueueOptions.defaults().attempts(1);

    /** Runs a queue's due jobs one by one. */
    interface Drain {
        void run(JobQueue queue, JobHandler handler) throws Exception;
    }

    private final Jobs jobs;
    private final Drain drain;
    private JobQueue queue;
    private final Map<String, JobHandle> handles = new ConcurrentHashMap<>();
    private final List<String> during = new CopyOnWriteArrayList<>();
    private @Nullable Job running;
    private String sentId = "";

    private TrackedCases(final Jobs jobs, final Drain drain) {
        this.jobs = jobs;
        this.drain = drain;
        queue = jobs.declare(UUID.randomUUID().toString(), OPTIONS);
    }

    static Map<String, Executable> byName(final Jobs jobs, final Drain drain) throws IOException {
        final Map<String, Executable> cases = new LinkedHashMap<>();
        final List<String> all = new ArrayList<>(SharedCases.lines("tracked.txt"));
        all.addAll(SharedCases.lines("history.txt"));
        for (final String text : String.join("\n", all).split("\n(?=case )", -1)) {
            final List<String> lines = text.lines().toList();
            cases.put(lines.get(0), () -> new TrackedCases(jobs, drain).run(lines.subList(1, lines.size())));
        }
        return cases;
    }

    private void run(final List<String> steps) throws Exception {
        for (final String step : steps) {
            if (step.startsWith("during ")) {
                during.add(step.substring("during ".length()));
            } else {
                check(step);
            }
        }
        assertEquals(List.of(), during, "no handler has run these steps");
    }

    private void check(final String step) throws Exception {
        final String[] sides = step.replaceFirst("^eventually ", "").split(" -> ", 2);
        final List<String> words =
                Stream.of(sides[0].split(" ")).map(this::expand).toList();
        if (sides.length == 1) {
            call(words);
            return;
        }
        final String expected = sides[1];
        if (step.startsWith("progress ") || step.startsWith("eventually ")) {
            ScriptedLink.until(
                    () -> assertDoesNotThrow(() -> answer(words, expected)).equals(expected));
        }
        assertEquals(expected, answer(words, expected), step);
    }

    private String expand(final String word) {
        final String[] parts = word.split("\\$", 2);
        if (parts.length == 2) {
            return parts[0] + handle(parts[1]).id();
        }
        return word.replaceFirst("longest$", "k".repeat(1024))
                .replaceFirst("sent$", sentId)
                .replaceFirst("cut$", "post-" + Character.highSurrogate(0x1F600));
    }

    private String answer(final List<String> words, final String expected) throws Exception {
        try {
            return call(words).toString().replace(HUGE, "huge");
        } catch (JobNotDoneException e) {
            return "not-done " + States.word(e.status().state());
        } catch (WaitTimeoutException e) {
            return "timeout " + States.word(e.status().orElseThrow().state());
        } catch (JobRefusedException e) {
            return "refused " + e.reason();
        } catch (IllegalArgumentException e) {
            return "invalid";
        } catch (JobsException e) {
            final String word = expected.replaceFirst("^error ", "");
            return "error " + (String.valueOf(e.getMessage()).contains(word) ? word : e.getMessage());
        }
    }

    private Object call(final List<String> words) throws Exception {
        final List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
            case "track" -> track(rest);
            case "declare" -> jobs.declare(queue.name(), with(QueueOptions.defaults(), rest));
            case "send" -> sentId = queue.send(fields(rest.get(0)));
            case "send-later" -> sentId = queue.sendIn(LATER, fields(rest.get(0)));
            case "send-once" -> queue.sendOnce(rest.get(0), fields(rest.get(1)));
            case "schedule" -> queue.schedule(rest.get(0), LATER, fields(rest.get(1)));
            case "repeat" -> queue.repeat(rest.get(0), Rule.every(Duration.ofDays(300)), fields(rest.get(1)));
            case "take" -> handles.put(rest.get(0), first(state(rest.get(1))));
            case "pause" -> queue.pause();
            case "resume" -> queue.resume();
            case "set-result" -> job().setResult(value(rest.get(0)));
            case "set-progress" -> job().setProgress(rest.get(0));
            case "follow-up" -> job().followUp(queue.name(), fields(rest.get(0)));
            case "reject" -> throw JobFailure.reject(rest.get(0));
            default -> {
                return askQueue(words.get(0), rest);
            }
        }
        return "no answer";
    }

    private Object askQueue(final String call, final List<String> rest) throws Exception {
        return switch (call) {
            case "submit" -> submit(rest.get(0), rest.get(1), rest.subList(2, rest.size()));
            case "submit-all" -> submitAll(rest);
            case "cancel-key" -> truth(queue.cancel(rest.get(0)));
            case "list" ->
                join(queue.listJobs(states(rest)).map(TrackedCases::describe).sorted());
            case "newest" -> join(queue.listNewestFirst(state(rest.get(0))).map(TrackedCases::describe));
            case "retry-all" -> describe(queue.retryAll(state(rest.get(0))));
            case "cancel-all" -> describe(queue.cancelAll(state(rest.get(0))));
            case "counts" -> describe(queue.counts());
            case "paused" -> queue.isPaused();
            case "drain" -> drain();
            case "handled-failures" -> describe(queue.failures(job().id()));
            case "failures-of" -> describe(queue.failures(rest.get(0)));
            case "checkpoint" -> job().lastProgress().orElse("none");
            case "fields" -> join(job().fields().keySet().stream());
            default -> askHandle(call, handle(rest.get(0)), rest.subList(1, rest.size()));
        };
    }

    /** A busy machine can miss the second that a wait allows its last poll. Such a timeout says nothing of the job. */
    private static JobStatus waitBriefly(final JobHandle handle) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return handle.await(Duration.ofMillis(50));
            } catch (WaitTimeoutException e) {
                if (attempt == 20
                        || e.status()
                                .filter(status -> status.state().isUnfinished())
                                .isPresent()) {
                    throw e;
                }
            }
        }
    }

    private Object askHandle(final String call, final JobHandle handle, final List<String> rest)
            throws InterruptedException {
        return switch (call) {
            case "state" -> States.word(handle.status().state());
            case "value" -> handle.status().job().text("v");
            case "type" -> handle.status().type().orElse("none");
            case "attempts" -> handle.status().attempts();
            case "progress" -> handle.status().progress().orElse("none");
            case "error" -> handle.status().error().orElse("none");
            case "result" -> handle.status().result();
            case "failures" -> describe(handle.failures());
            case "failure-parts" -> newestParts(handle.failures());
            case "ran" -> latestAttempt(handle.status());
            case "max-attempts" ->
                handle.status().maxAttempts().map(String::valueOf).orElse("none");
            case "last-progress" -> handle.status().lastProgress().orElse("none");
            case "times" -> times(handle.status());
            case "due" -> handle.status().job().dueAt().isPresent();
            case "same" ->
                handle.status().id().equals(handle(rest.get(0)).status().id());
            case "wait" -> States.word(waitBriefly(handle).state());
            case "cancel" -> truth(handle.cancel(states(rest)));
            case "retry" -> truth(handle.retry(states(rest)));
            case "is" -> job().id().equals(handle.id()) && job().key().equals(handle.key());
            default -> throw new AssertionError("unknown call " + call);
        };
    }

    private void track(final List<String> options) {
        queue = jobs.declare(queue.name() + String.join("", options), with(OPTIONS.tracked(), options));
    }

    private static QueueOptions with(final QueueOptions base, final List<String> words) {
        QueueOptions options = base;
        for (final String word : words) {
            final String[] parts = word.split("=", 2);
            options = switch (parts[0]) {
                case "ordered" -> options.orderBy(Fields.KEY);
                case "attempts" -> options.attempts(Integer.parseInt(parts[1]));
                case "keep-dead" -> options.keepDead(Integer.parseInt(parts[1]));
                case "update" -> options.update();
                default -> throw new AssertionError("unknown option " + word);
            };
        }
        return options;
    }

    private String submit(final String name, final String value, final List<String> options) {
        final Map<String, String> fields = new HashMap<>(fields(value));
        options.stream()
                .filter(option -> option.startsWith("type="))
                .forEach(option -> fields.put(Fields.TYPE, option.substring("type=".length())));
        Submission submission = Submission.of(fields);
        for (final String option : options) {
            final String[] parts = option.split("=", 2);
            submission = switch (parts[0]) {
                case "key" -> submission.key(parts[1]);
                case "until" -> submission.until(Until.valueOf(parts[1].toUpperCase(Locale.ROOT)));
                case "replace" -> submission.replace();
                case "later" -> submission.delay(LATER);
                case "at-once" -> submission.delay(Duration.ZERO);
                case "type" -> submission;
                default -> throw new AssertionError("unknown option " + option);
            };
        }
        handles.put(name, queue.submit(submission));
        return describe(handle(name));
    }

    private String submitAll(final List<String> keys) {
        final List<Submission> all =
                keys.stream().map(key -> Submission.of(fields(key)).key(key)).toList();
        return join(queue.submitAll(all).stream().map(TrackedCases::describe));
    }

    private String drain() throws Exception {
        final List<String> values = new CopyOnWriteArrayList<>();
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        drain.run(queue, job -> {
            values.add(job.text("v"));
            running = job;
            try {
                while (!during.isEmpty()) {
                    check(during.remove(0));
                }
            } catch (JobFailure rejection) {
                throw rejection;
            } catch (Exception | AssertionError e) {
                failures.add(e);
            }
        });
        assertEquals(List.of(), failures);
        return join(values.stream());
    }

    private Job job() {
        return Objects.requireNonNull(running);
    }

    private JobHandle first(final JobState state) {
        return queue.listJobs(state).findFirst().orElseThrow().handle();
    }

    private JobHandle handle(final String name) {
        final String[] parts = name.split(":", 2);
        return switch (parts[0]) {
            case "key" -> queue.job(parts[1]);
            case "id" -> queue.jobById(handle(parts[1]).id());
            default -> Objects.requireNonNull(handles.get(name));
        };
    }

    private static String value(final String word) {
        return word.equals("huge") ? HUGE : word;
    }

    private static Map<String, String> fields(final String word) {
        return Map.of("v", value(word));
    }

    private static JobState state(final String word) {
        return JobState.valueOf(word.toUpperCase(Locale.ROOT));
    }

    private static JobState[] states(final List<String> words) {
        return words.stream().map(TrackedCases::state).toArray(JobState[]::new);
    }

    private static String truth(final Enum<?> result) {
        return Map.of("CANCELED", "true", "RETRIED", "true", "NOT_FOUND", "false")
                .getOrDefault(result.name(), "null");
    }

    private static String times(final JobStatus status) {
        final Stream<Optional<String>> names = Stream.of(
                status.submittedAt().map(time -> "submitted"),
                status.nextRun().map(time -> "next-run"),
                status.endedAt().map(time -> "ended"));
        return join(names.flatMap(Optional::stream));
    }

    private static String latestAttempt(final JobStatus status) {
        return join(Stream.of(
                        status.startedAt().map(time -> "started"),
                        status.worker().map(name -> "worker"))
                .flatMap(Optional::stream));
    }

    private static String newestParts(final List<FailedAttempt> failures) {
        final FailedAttempt newest = failures.get(failures.size() - 1);
        final Stream<Optional<String>> names = Stream.of(
                Optional.of("worker").filter(name -> !newest.worker().isEmpty()),
                newest.startedAt().map(time -> "started"),
                Optional.of("ended").filter(name -> newest.endedAt().toEpochMilli() > 0),
                Optional.of("timed-out").filter(name -> newest.timedOut()),
                newest.errorClass().map(text -> "class"),
                newest.stack().map(text -> "stack"));
        return join(names.flatMap(Optional::stream));
    }

    private static String describe(final List<FailedAttempt> failures) {
        return join(failures.stream()
                .map(each -> each.attempt() + ":" + each.error().orElse("none")));
    }

    private static String describe(final JobHandle handle) {
        return handle.added() ? "added" : "joined";
    }

    private static String describe(final JobStatus status) {
        return status.job().text("v") + ":" + States.word(status.state());
    }

    private static String describe(final BulkResult result) {
        return result.changed() + " " + result.refused() + " " + result.superseded();
    }

    private static String describe(final JobCounts counts) {
        return counts.scheduled() + " " + counts.ready() + " " + counts.dead();
    }

    private static String join(final Stream<String> words) {
        return words.reduce((left, right) -> left + " " + right).orElse("none");
    }
}

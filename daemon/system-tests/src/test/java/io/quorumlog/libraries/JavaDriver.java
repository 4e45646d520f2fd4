package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.HandlerOptions;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobNotDoneException;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobRouter;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobStatus;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Overlap;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.jobs.RetryPolicy;
import io.quorumlog.jobs.Rule;
import io.quorumlog.jobs.ScheduledJob;
import io.quorumlog.jobs.SendException;
import io.quorumlog.jobs.Submission;
import io.quorumlog.jobs.WaitTimeoutException;
import io.quorumlog.jobs.Worker;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Makes one call of the library for each line of its input, and prints "reply ok …" or "reply error …". A line has a command, its
 * arguments, and fields or options as name=value. A job's field "n" names it, and "do" lists the steps of its handler.
 */
final class JavaDriver {
    record Welcome(String account) {}

    private static final JobCodec<Welcome> CODEC = JobCodec.of(
            welcome -> JsonMapper.shared().writeValueAsString(welcome),
            text -> JsonMapper.shared().readValue(text, Welcome.class));
    private static final JobType<Welcome> WELCOME = JobType.of("welcome", CODEC).field("account", Welcome::account);

    private Jobs jobs;
    private Worker worker;

    public static void main(final String[] arguments) {
        final JavaDriver driver = new JavaDriver();
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> {
            try {
                say("reply ok " + driver.call(line.split(" ", -1)));
            } catch (SendException e) {
                say("reply error added=" + e.added().size() + " uncertain=" + e.uncertain() + " " + describe(e));
            } catch (JobsException e) {
                say("reply error " + describe(e));
            } catch (RuntimeException | InterruptedException e) {
                say("reply error " + e.getMessage());
            }
        });
        driver.jobs.close();
    }

    private static String describe(final JobsException error) {
        return "kind=" + error.kind() + " " + error.getMessage();
    }

    private static String describeFailure(final FailedAttempt failure) {
        final String cause =
                failure.timedOut() ? "timed-out" : failure.errorClass().orElseThrow();
        return failure.attempt() + " " + failure.worker() + " " + cause;
    }

    private static void say(final String line) {
        System.out.println(line);
    }

    private static Duration ms(final String number) {
        return Duration.ofMillis(Long.parseLong(number));
    }

    private Object call(final String[] words) throws InterruptedException {
        final Map<String, Object> fields = new LinkedHashMap<>();
        Stream.of(words)
                .map(word -> word.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(
                        pair[0], pair[1].startsWith("0x") ? HexFormat.of().parseHex(pair[1].substring(2)) : pair[1]));
        final JobQueue queue = jobs != null && words.length > 1 ? jobs.queue(words[1]) : null;
        Object result = "";
        switch (words[0]) {
            case "connect" -> {
                final QuorumLogClient.Builder builder =
                        QuorumLogClient.builder().environment(System.getenv());
                jobs = Jobs.connect(words.length > 2 ? builder.servers(words[2]) : builder, ms(words[1]));
            }
            case "declare" -> jobs.declare(words[1], options(fields));
            case "send" -> result = queue.send(fields);
            case "sendValues" -> queue.send(Map.of("number", 17, "flag", true));
            case "sendObject" -> queue.send(Map.of("thing", new Object()));
            case "sendJson" -> queue.send(Map.of("data", fields.get("data")));
            case "sendTyped" -> queue.send(WELCOME.job(new Welcome(words[2])));
            case "sendOnce" -> result = queue.sendOnce(words[2], fields);
            case "sendAll" ->
                queue.sendAll(IntStream.range(0, Integer.parseInt(words[2]))
                        .mapToObj(n -> Map.of("n", "" + n, "pad", "x".repeat(Integer.parseInt(words[3]))))
                        .toList());
            case "sendTogether" ->
                Stream.of("a", "b")
                        .map(n -> CompletableFuture.runAsync(
                                () -> queue.send(Map.of("n", n)), task -> new Thread(task).start()))
                        .toList()
                        .forEach(CompletableFuture::join);
            case "burst" ->
                IntStream.range(0, Integer.parseInt(words[2]))
                        .mapToObj(n -> CompletableFuture.runAsync(
                                () -> queue.send(Map.of("n", n)), task -> new Thread(task).start()))
                        .toList()
                        .forEach(CompletableFuture::join);
            case "sendIn" -> result = queue.sendIn(ms(words[2]), fields);
            case "schedule" -> queue.schedule(words[2], Instant.ofEpochMilli(Long.parseLong(words[3])), fields);
            case "every" -> queue.repeat(words[2], Rule.every(ms(words[3])), fields);
            case "everyRun" -> queue.repeat(words[2], Rule.every(ms(words[3])).overlap(Overlap.ALLOW), fields);
            case "skipped" -> {
                final ScheduledJob first = queue.scheduled(1).get(0);
                result = first.rule().orElseThrow() + " " + first.skippedRuns();
            }
            case "yearly" -> queue.repeat(words[2], Rule.cron("0 9 1 7 *", ZoneId.of(words[3])), fields);
            case "cancel" -> result = queue.cancel(words[2]);
            case "scheduled" ->
                result = queue.scheduled(1000).stream()
                        .map(next -> next.job().key().orElse("-") + "@"
                                + next.nextRun().orElseThrow().toEpochMilli())
                        .collect(Collectors.joining(" "));
            case "start" -> worker = worker(words[1], fields).start(this::handle);
            case "route" ->
                worker(words[1], fields)
                        .start(new JobRouter().on(WELCOME, (welcome, job) -> say("welcome " + welcome.account())));
            case "counts" -> result = queue.counts().toString().replaceAll(".*\\[|[,\\]]", "");
            case "run" -> worker(words[1], fields).run(this::handle);
            case "state" -> result = worker.state();
            case "problem" -> result = worker.problem().orElse("");
            case "stop" -> worker.stop();
            case "close" -> worker.close();
            case "disconnect" -> jobs.close();
            case "pause" -> queue.pause();
            case "resume" -> queue.resume();
            case "paused" -> result = queue.isPaused() ? "yes" : "no";
            case "workers" ->
                result = queue.workers().stream()
                        .map(info -> info.name() + " " + info.running())
                        .collect(Collectors.joining(", "));
            case "failures" ->
                result = queue.failures(words[2]).stream()
                        .map(JavaDriver::describeFailure)
                        .collect(Collectors.joining(", "));
            case "stack" ->
                result = queue.failures(words[2]).get(0).stack().orElseThrow().replace('\n', ' ');
            case "watch" -> Stream.of(words).skip(2).forEach(key -> watch(queue, key));
            default -> result = callTracked(queue, words, fields);
        }
        return result;
    }

    /** The word after the queue is a key, a list of keys, or a state. Results and progress are a {@link Welcome} as JSON. */
    private static Object callTracked(final JobQueue queue, final String[] words, final Map<String, Object> fields)
            throws InterruptedException {
        final String first = words[2];
        return switch (words[0]) {
            case "submit" -> submitted(queue.submit(Submission.of(fields).key(first)));
            case "replace" ->
                submitted(queue.submit(Submission.of(fields).key(first).replace()));
            case "replaceLater" ->
                submitted(
                        queue.submit(Submission.of(fields).key(first).replace().delay(Duration.ofHours(1))));
            case "submitLater" ->
                submitted(queue.submit(Submission.of(fields).key(first).delay(Duration.ofHours(1))));
            case "submitAll" -> submitAll(queue, first.split(",", -1));
            case "status" -> stateOf(queue.job(first).status());
            case "progress" ->
                queue.job(first).status().progress(CODEC).map(Welcome::account).orElse("-");
            case "wait" -> await(queue.job(first), ms(words[3]));
            case "waitById" -> await(queue.jobById(first), ms(words[3]));
            case "cancelJob" -> queue.job(first).cancel(states(words, 3));
            case "cancelById" -> queue.jobById(first).cancel();
            case "retryJob" -> queue.job(first).retry();
            case "list" ->
                queue.listJobs(states(words, 2))
                        .map(status -> status.key().orElse("-"))
                        .collect(Collectors.joining(" "));
            case "cancelAll" ->
                "changed=" + queue.cancelAll(states(words, 2)[0]).changed();
            case "retryAll" -> "changed=" + queue.retryAll(states(words, 2)[0]).changed();
            default -> throw new AssertionError(words[0]);
        };
    }

    private static String submitAll(final JobQueue queue, final String[] keys) {
        final List<Submission> submissions = Stream.of(keys)
                .map(key -> Submission.of(Map.of("n", key)).key(key))
                .toList();
        return queue.submitAll(submissions).stream().map(JavaDriver::submitted).collect(Collectors.joining(" "));
    }

    private static String submitted(final JobHandle handle) {
        return (handle.added() ? "added " : "joined ") + handle.id();
    }

    private static JobState[] states(final String[] words, final int from) {
        return Stream.of(words)
                .skip(from)
                .map(word -> JobState.valueOf(word.toUpperCase(Locale.ROOT)))
                .toArray(JobState[]::new);
    }

    private static String stateOf(final JobStatus status) {
        return status.state().name().toLowerCase(Locale.ROOT);
    }

    private static String await(final JobHandle handle, final Duration timeout) throws InterruptedException {
        try {
            return handle.await(timeout).result(CODEC).account();
        } catch (WaitTimeoutException e) {
            return "timeout " + e.status().map(JavaDriver::stateOf).orElse("-");
        }
    }

    /** Waits in the background, and prints "waited", the key, and the result or the error. */
    private static void watch(final JobQueue queue, final String key) {
        final CompletableFuture<Void> unused = queue.job(key)
                .awaitAsync()
                .thenApply(status -> status.result(CODEC).account())
                .exceptionally(error -> describeWait(error.getCause()))
                .thenAccept(end -> say("waited " + key + " " + end));
    }

    private static String describeWait(final Throwable error) {
        if (error instanceof JobNotDoneException notDone) {
            return "not-done " + stateOf(notDone.status());
        }
        return error instanceof JobsException known ? describe(known) : error.toString();
    }

    private static QueueOptions options(final Map<String, Object> given) {
        QueueOptions options = QueueOptions.defaults();
        for (final Map.Entry<String, Object> option : given.entrySet()) {
            final String value = (String) option.getValue();
            options = switch (option.getKey()) {
                case "group" -> options.group(value);
                case "timeout" -> options.timeout(ms(value));
                case "backoff" -> options.backoff(ms(value));
                case "attempts" -> options.attempts(Integer.parseInt(value));
                case "maxInFlight" -> options.maxInFlight(Integer.parseInt(value));
                case "strictOrder" -> options.strictOrder(value.equals("yes"));
                case "keepEnded" -> options.keepEnded(Integer.parseInt(value));
                case "keepDead" -> options.keepDead(Integer.parseInt(value));
                case "update" -> options.update();
                case "lazy" -> options.lazy();
                case "tracked" -> options.tracked();
                case "orderBy" -> options.orderBy(value);
                case "rate" -> options.rate(Integer.parseInt(value), Duration.ofSeconds(1));
                default -> throw new AssertionError(option);
            };
        }
        return options;
    }

    private Worker.Builder worker(final String queues, final Map<String, Object> options) {
        final Worker.Builder builder =
                jobs.worker(Stream.of(queues.split(",", -1)).map(jobs::queue).toArray(JobQueue[]::new));
        options.forEach((name, value) -> {
            switch (name) {
                case "concurrency" -> builder.concurrency(Integer.parseInt((String) value));
                case "rotate" -> builder.rotate();
                case "weights" ->
                    builder.weights(Stream.of(((String) value).split(":", -1))
                            .mapToInt(Integer::parseInt)
                            .toArray());
                case "limit" -> builder.timeLimit(ms((String) value));
                case "failWhenHung" -> builder.failWhenHung();
                case "retry" -> builder.retry(retryPolicy(((String) value).split(":", 2)));
                case "onDead" -> builder.onDead(deadJobRouter((String) value, options));
                case "grace" -> builder.gracePeriod(ms((String) value));
                default -> throw new AssertionError(name);
            }
        });
        return builder.onResult(result -> {
            final String name = field(result.job(), "n", "-");
            say("result " + name + " " + result.outcome() + " "
                    + result.duration().toMillis());
            if (name.equals("hook")) {
                throw new IllegalStateException("a faulty hook");
            }
        });
    }

    private static RetryPolicy retryPolicy(final String[] attemptsAndDelay) {
        return RetryPolicy.attempts(Integer.parseInt(attemptsAndDelay[0])).delay(ms(attemptsAndDelay[1]));
    }

    private JobRouter deadJobRouter(final String steps, final Map<String, Object> options) {
        final Duration limit = ms((String) options.getOrDefault("limit", "300000"));
        return new JobRouter().otherwise(HandlerOptions.defaults().timeLimit(limit), job -> onDead(job, steps));
    }

    private void onDead(final Job job, final String steps) throws Exception {
        final Death death = job.death().orElseThrow();
        say("dead " + job.text("n") + " " + job.id() + " " + death.attempts() + " "
                + death.reason().orElse("-"));
        perform(job, job.text("n"), steps);
    }

    private static String field(final Job job, final String name, final String otherwise) {
        return job.fields().containsKey(name) ? job.text(name) : otherwise;
    }

    private void handle(final Job job) throws Exception {
        final String name = field(job, "n", "-");
        say("start " + name);
        try {
            perform(job, name, field(job, "do", job.fields().containsKey("data") ? "json" : "return"));
        } finally {
            say("end " + name);
        }
    }

    private void perform(final Job job, final String name, final String steps) throws Exception {
        for (final String step : steps.split(",", -1)) {
            final String[] words = step.split(":", 2);
            switch (words[0]) {
                case "return" -> {}
                case "wait" -> perform(job, name, awaitSteps(name));
                case "deaf" -> performUninterrupted(job, name);
                case "sleep" -> Thread.sleep(Long.parseLong(words[1]));
                case "spin" -> {
                    while (Files.notExists(Path.of(name))) {
                        Thread.onSpinWait();
                    }
                }
                case "throw" -> throw new AssertionError("boom");
                case "huge" -> throw new AssertionError("€".repeat(2_000_000));
                case "wrapped" -> throw new AssertionError("outer", new AssertionError("inner"));
                case "overflow" -> perform(job, name, step);
                case "odd" -> {
                    Thread.currentThread().interrupt();
                    throw new InterruptedException();
                }
                case "retry" -> throw JobFailure.retryIn(ms(words[1]), "later");
                case "postpone" -> throw JobFailure.postpone(ms(words[1]));
                case "reject" -> throw JobFailure.reject("never");
                case "follow" -> job.followUp(words[1], Map.of("n", name));
                case "followLater" -> job.followUpIn(words[1], Duration.ofHours(1), Map.of("n", name));
                case "result" -> job.setResult(new Welcome(words[1]), CODEC);
                case "progress" -> job.setProgress(new Welcome(words[1]), CODEC);
                case "checkpoint" ->
                    say("checkpoint " + name + " "
                            + job.lastProgress(CODEC).map(Welcome::account).orElse("-"));
                case "id" -> say("id " + name + " " + job.id());
                case "attempt" -> say("attempt " + name + " " + job.attempt());
                case "last" -> say(job.isLastAttempt() ? "last yes" : "last no");
                case "json" -> say("json " + HexFormat.of().formatHex(job.bytes("data")));
                case "bytes" -> say("bytes " + HexFormat.of().formatHex(job.bytes(words[1])));
                case "show" ->
                    say("show " + String.join(",", new TreeSet<>(job.fields().keySet())) + " "
                            + job.key().orElse("-") + " "
                            + job.dueAt().map(Instant::toEpochMilli).orElse(0L));
                case "close" -> jobs.close();
                case "crash" -> Runtime.getRuntime().halt(9);
                case "exit" -> System.exit(7);
                default -> throw new AssertionError(step);
            }
        }
    }

    /** A join does not notice the handler's interrupt. */
    private void performUninterrupted(final Job job, final String name) {
        final Runnable steps = () -> {
            try {
                perform(job, name, awaitSteps(name));
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        };
        CompletableFuture.runAsync(steps, Thread::startVirtualThread).join();
    }

    /** The test writes further steps to a file with the job's name. */
    private static String awaitSteps(final String name) throws Exception {
        final Path file = Path.of(name);
        while (Files.notExists(file)) {
            try {
                Thread.sleep(10);
            } catch (InterruptedException e) {
                say("canceled " + name);
                throw e;
            }
        }
        final String steps = Files.readString(file);
        Files.delete(file);
        return steps;
    }
}

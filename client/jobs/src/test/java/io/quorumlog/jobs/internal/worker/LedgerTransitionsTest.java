package io.quorumlog.jobs.internal.worker;

import static io.quorumlog.jobs.SharedCases.word;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.SharedCases;
import io.quorumlog.jobs.internal.connection.Moment;
import io.quorumlog.jobs.internal.values.RunState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs ledger.txt, whose header explains the steps. */
class LedgerTransitionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<Job> runs = new ArrayList<>();
    private final List<String> names = new ArrayList<>();
    private final Map<String, HeldJob.Renewal> sentRenewals = new HashMap<>();
    private final Semaphore permit = new Semaphore(1);
    private final Map<String, Confirmation> confirmations = new LinkedHashMap<>();
    private long nowNs;
    private long sleptMs;
    private final Ledger ledger = new Ledger(2, this::start, () -> nowNs, this::now, permit);

    static List<Named<List<String>>> cases() throws IOException {
        return SharedCases.cases("ledger.txt");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void follows(final List<String> steps) {
        beginRead();
        for (final String step : steps) {
            final String[] sides = step.split(" -> ", 2);
            final String expected = sides.length == 2 ? sides[1] : joined(jobs());
            assertEquals(expected, joined(answer(sides[0].split(" ", -1))), step);
        }
    }

    private Stream<String> answer(final String[] words) {
        return switch (words[0]) {
            case "slots" -> Stream.of(Integer.toString(ledger.freeSlots()));
            case "reports" -> ledger.reports().stream().map(this::describeReport);
            case "renewals" ->
                ledger.renewals().stream().map(each -> each.job().id.id() + at(each.consumer()));
            case "answers" -> confirmations.entrySet().stream().map(LedgerTransitionsTest::describeAnswer);
            case "announced" -> Stream.of(ledger.isAnnouncing(thread -> true) ? "not-all" : "all");
            case "hung-too-long" ->
                ledger.hungTooLong(job -> TIMEOUT.minusSeconds(1)).stream().map(job -> job.id.id());
            case "needs-cluster" -> Stream.of(ledger.any(HeldJob::needsCluster) ? "yes" : "no");
            case "permit" -> Stream.of(List.of("taken", "free").get(permit.availablePermits()));
            case "blocked" -> ledger.blockedQueues().stream();
            case "starts" -> runs.stream().map(Job::id);
            case "signaled" -> runs.stream().filter(Job::isCanceled).map(Job::id);
            default -> {
                apply(words);
                yield jobs();
            }
        };
    }

    private void apply(final String[] words) {
        switch (words[0]) {
            case "begin-read" -> beginRead();
            case "end-read" -> ledger.endRead();
            case "deliver" ->
                ledger.onDelivered(Stream.of(words).skip(1).map(this::delivery).toList());
            case "isolate" -> {
                assertTrue(ledger.acquirePermit());
                ledger.onIsolatedRead(
                        Stream.of(words).skip(1).map(this::delivery).toList());
            }
            case "defer" -> ledger.defer(held(words[1]), Long.parseLong(words[2]) << 20);
            case "expire" -> ledger.expire(job -> TIMEOUT);
            case "end-closing" -> ledger.endClosing();
            case "abandon" -> ledger.abandon();
            case "leave" -> ledger.leaveHandler(held(words[1]));
            case "end" -> ledger.endRun(held(words[1]), report(words[2]), observe(words));
            case "fail-hung" -> ledger.failAsHung(held(words[1]), Report.FAIL, observe(words));
            case "confirm", "no-effect" -> ledger.onConfirmed(List.of(held(words[1])), words[0].equals("confirm"));
            case "no-reply" -> ledger.onUncertain(held(words[1]).reports.getFirst());
            case "full" -> ledger.onClusterFull();
            case "announce" -> ledger.onAnnounced(Objects.requireNonNull(confirmations.get(words[1])));
            case "sleep" -> sleptMs += TimeUnit.SECONDS.toMillis(Long.parseLong(words[1]));
            case "unconfirmed" -> ledger.setUnconfirmedReports(words[1].equals("yes"));
            case "send-renewals" ->
                ledger.renewals().forEach(each -> sentRenewals.put(each.job().id.id(), each));
            case "renewed" -> ledger.onRenewal(Objects.requireNonNull(sentRenewals.get(words[1])), true);
            case "lost" -> ledger.onRenewal(Objects.requireNonNull(sentRenewals.get(words[1])), false);
            case "retire" -> ledger.retire(names.get(Integer.parseInt(words[1]) - 1));
            case "pass" -> {
                nowNs += TimeUnit.SECONDS.toNanos(Long.parseLong(words[1]));
                ledger.enforceTimeLimits();
            }
            case "close" -> ledger.close();
            case "cancel-all" -> ledger.cancelAll();
            default -> throw new AssertionError("unknown step " + words[0]);
        }
    }

    private Moment now() {
        return new Moment(nowNs, TimeUnit.NANOSECONDS.toMillis(nowNs) + sleptMs);
    }

    private @Nullable Confirmation observe(final String[] words) {
        if (!words[words.length - 1].equals("observed")) {
            return null;
        }
        final Confirmation confirmation = new Confirmation(false);
        confirmations.put(words[1], confirmation);
        return confirmation;
    }

    private static String describeAnswer(final Map.Entry<String, Confirmation> entry) {
        final Confirmation.Answer answer = entry.getValue().answer();
        return entry.getKey() + ":" + (answer == null ? "open" : word(answer));
    }

    private Job start(final HeldJob held) {
        final Job run = new RunState(held.id.queue(), held.id.id(), Map.of(), () -> 1).job;
        RunState.of(run).timeLimit = Duration.ofMinutes(1);
        runs.add(run);
        return run;
    }

    private void beginRead() {
        final String name = ledger.beginRead();
        if (!names.contains(name)) {
            names.add(name);
        }
    }

    private HeldJob delivery(final String id) {
        final HeldJob job = new HeldJob(new HeldJob.Id("mail", id), Map.of(), names.get(names.size() - 1));
        job.timeout = TIMEOUT;
        return job;
    }

    private HeldJob held(final String id) {
        return ledger.select(job -> job.id.id().equals(id)).get(0);
    }

    private static @Nullable Report report(final String kind) {
        return kind.equals("none") ? null : new Report(Report.Kind.valueOf(kind.toUpperCase(Locale.ROOT)), null, null);
    }

    private Stream<String> jobs() {
        return ledger.select(job -> true).stream().map(LedgerTransitionsTest::describeJob);
    }

    private static String describeJob(final HeldJob job) {
        final String ownership = job.ownership == HeldJob.Ownership.OWNED ? "" : "," + word(job.ownership);
        final String cause = job.isInHandler() && job.cancellation != null ? ",cause=" + word(job.cancellation) : "";
        final String overdue = job.isActive() && job.isOverdue ? ",overdue" : "";
        return job.id.id() + ":" + word(job.state) + ownership + cause + overdue;
    }

    private String describeReport(final HeldJob.PendingReport pending) {
        return pending.job().id.id() + ":" + word(pending.report().kind()) + at(pending.consumer());
    }

    private String at(final String consumer) {
        return "@" + (names.indexOf(consumer) + 1);
    }

    private static String joined(final Stream<String> words) {
        return words.reduce((left, right) -> left + " " + right).orElse("none");
    }
}

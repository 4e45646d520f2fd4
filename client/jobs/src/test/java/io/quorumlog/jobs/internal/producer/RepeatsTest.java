package io.quorumlog.jobs.internal.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.ScriptedLink;
import io.quorumlog.jobs.ScriptedTest;
import io.quorumlog.jobs.SendException;
import io.quorumlog.jobs.SharedCases;
import io.quorumlog.jobs.Submission;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the shared cases for repeated sends, with each way to add jobs. */
@ParameterizedClass
@MethodSource("cases")
class RepeatsTest extends ScriptedTest {
    /** A case describes the requests with {@link #FIELDS}, and all others succeed at once. */
    private static final String TESTED = "(XADD|XJOBADD|MULTI) .* to ada";

    private static final Map<String, String> OTHER = Map.of("to", "bob");
    private static final List<Object> SUBMITTED = List.of(1, "7");
    private static final Map<String, Object> ERRORS = Map.of(
            "lost", ScriptedLink.LOST_REPLY,
            "refused", new Reply.Failure("TRYAGAIN not now"),
            "full", new Reply.Failure("OOM no room"));

    private record Attempt(String reply, long seconds) {
        static Attempt parse(final String text) {
            final String[] words = text.split(" ", -1);
            return new Attempt(words[0], Long.parseLong(words[1]));
        }
    }

    private final AtomicLong nowNs = new AtomicLong();
    private final List<Attempt> attempts;
    private final boolean isAdded;

    RepeatsTest(final String line) {
        final String[] parts = line.split(" \\| | -> ", -1);
        attempts = Stream.of(parts[1].split(", ", -1)).map(Attempt::parse).toList();
        isAdded = parts[2].equals("added");
        link.always("XINFO CONFIG mail$", List.of("idmp-duration", Integer.parseInt(parts[0]), "idmp-maxsize", 2));
        link.clock = nowNs::get;
    }

    static List<String> cases() throws IOException {
        return SharedCases.lines("repeats.txt");
    }

    @Test
    void send() {
        check(() -> mail.send(FIELDS), "1-0", 1);
    }

    @Test
    void sendOnce() {
        check(() -> mail.sendOnce("order-17", FIELDS), "1-0", 1);
    }

    @Test
    void submit() {
        check(() -> mail.submit(FIELDS), SUBMITTED, 1);
    }

    @Test
    void sendAll() {
        check(() -> mail.sendAll(List.of(FIELDS, FIELDS)), List.of("1-0", "2-0"), 2);
    }

    @Test
    void submitAll() {
        final List<Submission> both = List.of(Submission.of(FIELDS), Submission.of(FIELDS));
        check(() -> mail.submitAll(both), List.of(SUBMITTED, SUBMITTED), 2);
    }

    @Test
    void aLastBatchOfOneJob() {
        check(() -> mail.sendAll(List.of(OTHER, OTHER, FIELDS)), "1-0", 1);
    }

    /** A send may wait for a connection after its caller has checked the time, so the request checks it again. */
    @Test
    void aSendThatSharesEachRequestWithANewOne() {
        script("1-0");
        final SendPipeline pipeline = new SendPipeline(link, new QueueSetup(link), new ProducerNames());
        final Send send = newSend(FIELDS);
        boolean hasFailed = true;
        for (int i = 0; hasFailed && i <= attempts.size(); i++) {
            final List<Reply> replies = pipeline.attempt(List.of(newSend(OTHER), send));
            assertEquals("1-0", Replies.text(replies.get(0)));
            hasFailed = replies.get(1) instanceof Reply.Failure;
        }
        assertEquals(isAdded, !hasFailed);
        checkRequests();
    }

    private static Send newSend(final Map<String, String> fields) {
        return new Send(new NewJob("mail", Fields.encode(fields), null, null), null);
    }

    private void check(final Runnable call, final Object success, final int jobCount) {
        script(success);
        if (isAdded) {
            call.run();
        } else {
            final SendException error = assertThrows(SendException.class, call::run);
            assertEquals(JobsException.Kind.UNAVAILABLE, error.kind());
            assertEquals(jobCount, error.uncertain());
        }
        checkRequests();
    }

    private void script(final Object success) {
        link.always(TESTED, success);
        for (int i = attempts.size() - 1; i >= 0; i--) {
            final Attempt attempt = attempts.get(i);
            link.once(TESTED, (Supplier<Object>) () -> {
                nowNs.addAndGet(TimeUnit.SECONDS.toNanos(attempt.seconds()));
                LockSupport.unpark(Thread.currentThread()); // This skips the real pause before the repeat.
                return ERRORS.getOrDefault(attempt.reply(), success);
            });
        }
    }

    private void checkRequests() {
        final List<String> requests = link.requests(TESTED);
        assertEquals(attempts.size(), requests.size());
        final int firstLost = attempts.stream().map(Attempt::reply).toList().indexOf("lost");
        assertTrue(requests.get(firstLost).contains(" IDMP "));
        assertEquals(Set.of(requests.get(firstLost)), Set.copyOf(requests.subList(firstLost, requests.size())));
    }
}

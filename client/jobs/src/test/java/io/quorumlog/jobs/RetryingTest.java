package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Scripts a queue whose jobs fail and die, and records what the library logs. */
abstract class RetryingTest extends ScriptedTest {
    static final String TYPED = "job-type import data 1";
    static final String DEAD_GROUP = "XQUEUE OPEN mail GROUP workers ONDEAD";
    static final List<Object> DEAD_POLICY = List.of("ondead-policy", List.of("redeliver", 150));
    static final Reply NO_RIGHT = new Reply.Failure("NOPERM no");
    static final JobHandler FAIL = throwing(new IllegalStateException("boom"));

    /** It excludes the check of onDead's right. */
    static final String ANY_REPORT = "(XACK|XNACK|XJOB|MULTI XACK)(?!.* 0-0$)";

    static final Middleware FAILING_MIDDLEWARE = new Middleware() {
        @Override
        public void run(final Job job, final Next next) throws Exception {
            FAIL.handle(job);
        }
    };

    private static final Logger LOGGER = Logger.getLogger("io.quorumlog.jobs");

    /** The errors whose stack traces were logged. */
    final List<Throwable> traces = new CopyOnWriteArrayList<>();

    private final List<String> messages = new CopyOnWriteArrayList<>();

    @BeforeEach
    void script() {
        link.policy(List.of("deadletter", "mail:dead"));
        link.always(DEAD_GROUP, DEAD_POLICY);
        setAttempt(1);
        LOGGER.setFilter(entry -> {
            Optional.ofNullable(entry.getThrown()).ifPresent(traces::add);
            messages.add(entry.getMessage());
            return false;
        });
    }

    @AfterEach
    void restoreLogging() {
        LOGGER.setFilter(null);
    }

    long logged(final String pattern) {
        return messages.stream().filter(Pattern.compile(pattern).asPredicate()).count();
    }

    void setAttempt(final int attempt) {
        link.always("XPENDING .* 1$", attempt == 0 ? List.of() : List.of(List.of("1-0", "c1", 0, attempt)));
    }

    void deliver(final String stream, final String fields) {
        final List<Object> message = List.of("1-0", List.of(fields.split(" ", -1)));
        link.once("XREADGROUP .*MAXCOUNT.* " + stream + " >", List.of(List.of(stream, List.of(message))));
    }

    void deliverLetter(final String fields) {
        deliverLetter(fields, "mail", "workers");
    }

    void deliverLetter(final String fields, final String stream, final String group) {
        final String origin = " dead-letter-stream " + stream + " dead-letter-id 7-0 dead-letter-group " + group;
        deliver("mail:dead", fields + " dead-letter-reason boom" + origin + " dead-letter-deliveries 3");
    }

    void assertReport(final String pattern) {
        assertFinds(pattern, link.await(ANY_REPORT));
    }

    static void assertFinds(final String pattern, final Object text) {
        assertTrue(Pattern.compile(pattern).matcher(text.toString()).find(), () -> "no '" + pattern + "' in " + text);
    }

    static RetryPolicy after(final long delayMs) {
        return RetryPolicy.defaults().delay(Duration.ofMillis(delayMs)).jitter(0);
    }
}

package io.quorumlog.jobs.internal.producer;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Overlap;
import io.quorumlog.jobs.Rule;
import io.quorumlog.jobs.ScriptedTest;
import io.quorumlog.jobs.SendException;
import io.quorumlog.jobs.SharedCases;
import io.quorumlog.jobs.internal.values.Errors;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ProducerTest extends ScriptedTest {
    private static final int NAME = 4;
    private static final int ID = 5;

    private String sentWord(final int request, final int position) {
        return link.requests("XADD").get(request).split(" ", -1)[position];
    }

    @Test
    void aNameIsReusedWithANewId() {
        assertEquals("1-0", mail.send(FIELDS));
        mail.send(FIELDS);
        assertEquals(sentWord(0, NAME), sentWord(1, NAME));
        assertNotEquals(sentWord(0, ID), sentWord(1, ID));
    }

    @Test
    void afterALostReplyTheRequestIsRepeatedAndItsNameIsDropped() {
        link.once("XADD", LOST_REPLY);
        mail.send(FIELDS);
        mail.send(FIELDS);
        assertEquals(link.requests("XADD").get(0), link.requests("XADD").get(1));
        assertNotEquals(sentWord(0, NAME), sentWord(2, NAME));
    }

    @Test
    void nothingIsRepeatedOnceTheStreamMayHaveForgottenIt() {
        link.always("XINFO CONFIG mail$", List.of("idmp-duration", 1, "idmp-maxsize", 2));
        link.once("XADD", LOST_REPLY);
        final SendException error = assertThrows(SendException.class, () -> mail.send(FIELDS));
        assertEquals(1, error.uncertain());
        assertEquals(JobsException.Kind.UNAVAILABLE, error.kind());
        assertEquals(1, link.requests("XADD").size());
    }

    @Test
    void delaysAndPeriodsKeepTheirMilliseconds() {
        mail.sendIn(Duration.ofMillis(1500), FIELDS);
        mail.schedule("k", Duration.ofNanos(1), FIELDS);
        mail.repeat("k", Rule.every(Duration.ofMillis(2250)), FIELDS);
        assertEquals(
                List.of("+1s500ms", "+0s1ms job-key k", "every 2s250ms skip-if-waiting job-key k"),
                link.requests("XADD").stream()
                        .map(sent -> sent.split("job-at ", 2)[1])
                        .toList());
    }

    @Test
    void aFailureTellsWhatWasAdded() {
        link.always("MULTI", new Reply.Failure("NOPERM no right"));
        link.once("MULTI", LOST_REPLY);
        link.once("MULTI", List.of("1-0", "2-0"));
        final List<Map<String, String>> five = Collections.nCopies(5, FIELDS);
        final SendException error = assertThrows(SendException.class, () -> mail.sendAll(five));
        assertEquals(List.of("1-0", "2-0"), error.added());
        assertEquals(2, error.uncertain());
    }

    @Test
    void aDeletedQueueIsMissing() {
        link.always("XADD", new Reply.Nothing());
        assertEquals(
                JobsException.Kind.MISSING,
                assertThrows(SendException.class, () -> mail.send(FIELDS)).kind());
    }

    @Test
    void aClosedClientSaysSo() {
        final Jobs closed = Jobs.connect("127.0.0.1:1");
        closed.close();
        assertEquals(
                JobsException.Kind.CLOSED,
                assertThrows(JobsException.class, closed::ping).kind());
    }

    static List<String> errors() throws IOException {
        return SharedCases.lines("errors.txt");
    }

    @ParameterizedTest
    @MethodSource("errors")
    void anErrorHasAKindThatDecidesOnRetries(final String line) {
        final String[] sides = line.split(" -> ", 2);
        link.once("XADD", new Reply.Failure(sides[0]));
        String result = SharedCases.word(Errors.of(sides[0]).kind()) + " retried";
        try {
            mail.send(FIELDS);
        } catch (SendException e) {
            result = SharedCases.word(e.kind()) + " final";
        }
        assertEquals(sides[1], result);
    }

    @Test
    void runsAreSkippedByDefault() {
        final Rule rule = Rule.every(Duration.ofSeconds(1));
        final Rule skipping = rule.overlap(Overlap.SKIP_IF_UNFINISHED);
        List.of(rule, rule.overlap(Overlap.ALLOW), skipping).forEach(each -> mail.repeat("k", each, FIELDS));
        assertEquals(
                List.of("1s skip-if-waiting", "1s", "1s skip-if-unfinished"),
                link.requests("XADD").stream()
                        .map(sent -> sent.replaceAll(".* every | job-key k", ""))
                        .toList());
    }

    @Test
    void aSendSucceedsIfThePolicyCannotBeRead() {
        link.always("XINFO GROUPS|XINFO CONFIG mail workers", new Reply.Failure("NOPERM no right"));
        assertEquals(List.of("1-0", "1-0"), List.of(mail.send(FIELDS), mail.send(FIELDS)));
        assertEquals(1, link.requests("XINFO GROUPS").size());
    }

    @Test
    void anEmptyDeduplicationIdIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> mail.sendOnce("", FIELDS));
        assertEquals(List.of(), link.requests("XADD"));
    }
}

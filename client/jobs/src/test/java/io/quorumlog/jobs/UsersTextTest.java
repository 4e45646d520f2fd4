package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Reasons;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the log and the stored reasons make of users' text. The header of texts.txt explains its cases. */
final class UsersTextTest extends RetryingTest {
    static List<String> cases() throws IOException {
        return SharedCases.lines("texts.txt");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void follows(final String line) {
        final String[] sides = line.split(" -> ", 2);
        final String[] step = sides[0].split(" ", 2);
        switch (step[0]) {
            case "cut" -> assertEquals(text(sides[1]), Reasons.of(JobFailure.reject(text(step[1]))));
            case "mask" -> assertMasks(step[1], sides[1].equals("same") ? step[1] : sides[1]);
            case "flood" -> assertMasksBeforeCutting(step[1].repeat(200_000));
            default -> assertEscapes(step[1], sides[1]);
        }
    }

    private static void assertMasks(final String text, final String expected) {
        assertEquals(expected, Reasons.of(JobFailure.reject(text)));
        assertEquals(
                "java.lang.Error: outer; caused by java.io.IOException: " + expected,
                Reasons.of(new Error("outer", new IOException(text))));
    }

    private static void assertMasksBeforeCutting(final String flood) {
        final String url = "x://ann:" + "s3cret".repeat(200) + "@host";
        final String text = String.join(flood, url + " ://", " ://a:", " ?", " ?a=", "");
        assertEquals("x://ann:***@host", Reasons.of(JobFailure.reject(text)).split(" ", 2)[0]);
    }

    private static void assertEscapes(final String codes, final String answer) {
        for (final String code : codes.split(" ", -1)) {
            final Map<String, String> answers = Map.of("code", "\\u" + code, "same", character(code));
            assertEquals(answers.getOrDefault(answer, answer), Log.escape(character(code)), code);
        }
    }

    private static String text(final String runs) {
        return Stream.of(runs.split(" ", -1))
                .map(run -> run.split("\\*", 2))
                .map(run -> character(run[1]).repeat(Integer.parseInt(run[0])))
                .collect(Collectors.joining());
    }

    private static String character(final String code) {
        return Character.toString(Integer.parseInt(code, 16));
    }

    @Test
    void aKeyAndAMessageForgeNoLineButTheStoredReasonKeepsThem() {
        deliver("mail", "job-serial 7 job-key a\nSEVERE:\u001b[2J");
        worker().start(throwing(JobFailure.reject("no\r\nroute")));
        ScriptedLink.until(() -> !outcomes.isEmpty());
        assertReport("REASON no\r\nroute");
        assertEquals(1, logged("job 7:a\\\\nSEVERE:\\\\u001b\\[2J of 'mail' has failed: no\\\\r\\\\nroute$"));
        assertEquals(0, logged("\\p{Cntrl}"));
        assertEquals(List.of("io.quorumlog.jobs.JobFailure: no\\r\\nroute"), headings(traces.get(0)));
    }

    @Test
    void credentialsReachNeitherTheClusterNorTheLog() {
        deliver("mail", "job-serial 7");
        worker().start(throwing(new IOException("https://ann:s3cret@api.test", new Error("/v1?key=s3cret"))));
        ScriptedLink.until(() -> !outcomes.isEmpty());
        final List<String> masked =
                List.of("java.io.IOException: https://ann:***@api.test", "java.lang.Error: /v1?key=***");
        assertEquals(List.of(masked.get(0), "Caused by: " + masked.get(1)), headings(traces.get(0)));
        assertReport(Pattern.quote("REASON " + String.join("; caused by ", masked)));
        assertEquals(0, logged("s3cret"));
    }

    @Test
    void aTraceKeepsItsFramesCausesAndSuppressedErrors() {
        final IOException error = new IOException("safe");
        final Exception cause = new Exception("a\nb", error);
        error.initCause(cause);
        error.addSuppressed(new Error("c\td"));
        final Throwable escaped = EscapedError.ifNeeded(error);
        assertEquals(
                List.of(
                        "java.io.IOException: safe",
                        "\tSuppressed: java.lang.Error: c\\td",
                        "Caused by: java.lang.Exception: a\\nb",
                        "Caused by: [CIRCULAR REFERENCE: java.io.IOException: safe]"),
                headings(escaped));
        assertEquals(List.of(error.getStackTrace()), List.of(escaped.getStackTrace()));
    }

    @Test
    void aSafeErrorIsLoggedAsItIs() {
        final Throwable error = new IOException("safe", new Error("also safe"));
        assertSame(error, EscapedError.ifNeeded(error));
    }

    private static List<String> headings(final Throwable error) {
        final StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        return trace.toString()
                .lines()
                .filter(line -> !line.matches("\t+(at|\\.\\.\\.) .*"))
                .toList();
    }
}

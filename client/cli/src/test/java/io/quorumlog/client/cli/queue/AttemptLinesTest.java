package io.quorumlog.client.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.queue.FailureRecord;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

/** A job's attempts on a terminal. */
final class AttemptLinesTest {
    private static String printed(final FailureRecord failure) {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        final ReplyPrinter printer = new ReplyPrinter(new Output(output), true, Format.PLAIN);
        AttemptLines.print(failure, printer);
        printer.flush();
        return output.toString(UTF_8);
    }

    @Test
    void textsOfAWorkerNeitherControlTheTerminalNorPoseAsAnAttempt() {
        final byte[] worker = "w\n\u001b[2J".getBytes(UTF_8);
        final byte[] error = "f\u00fcll\u009b\rattempt 3 failed".getBytes(UTF_8);
        final byte[] stack = "Error\n\tat \u202eMailer\u0007\n".getBytes(UTF_8);
        assertEquals("""
                attempt 2 of 3 failed at 1970-01-01T00:00:02Z, after 1500 ms, with worker w\\n\\x1b[2J
                    f\u00fcll\\xc2\\x9b
                    attempt 3 failed
                        Error
                            at \\xe2\\x80\\xaeMailer\\x07
                """, printed(new FailureRecord(2, 3, worker, 500, 2000, false, error, stack)));
    }

    @Test
    void unknownValuesAreLeftOut() {
        assertEquals(
                "attempt 1 timed out at 1970-01-01T00:00:02Z\n",
                printed(new FailureRecord(1, 0, new byte[0], 0, 2000, true, null, null)));
    }
}

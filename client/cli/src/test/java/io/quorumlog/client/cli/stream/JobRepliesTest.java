package io.quorumlog.client.cli.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobRepliesTest {
    private static Reply listOf(final Object... values) {
        return new Reply.Array(Stream.of(values)
                .map(value -> value instanceof Reply reply
                        ? reply
                        : new Reply.Bulk(value.toString().getBytes(UTF_8)))
                .toList());
    }

    private static String print(final boolean forPerson) {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        final ReplyPrinter printer = new ReplyPrinter(new Output(output), forPerson, Format.PLAIN);
        final Reply done = listOf("state", "done", "message", listOf("1-0", listOf("job-result", "a\nb")));
        JobReplies.submission("k\u001b".getBytes(UTF_8), listOf(new Reply.Number(0), "17"), printer);
        JobReplies.verdict("canceled", listOf(new Reply.Number(0), "running"), printer);
        JobReplies.page(listOf("0", listOf(done, listOf("state", "ready"))), printer);
        printer.flush();
        return output.toString(UTF_8);
    }

    @Test
    void personGetsWords() {
        assertEquals("""
                duplicate of job 17:k\\x1b
                not canceled, because it is running
                next cursor: 0
                state=done
                1-0  job-result=a\\nb
                state=ready
                """, print(true));
    }

    @Test
    void scriptGetsOneLinePerValueOrRecord() {
        assertEquals(
                "0\n17\n0\nrunning\n0\nstate\tdone\tmessage\t1-0\tjob-result\ta\\nb\nstate\tready\n", print(false));
    }
}

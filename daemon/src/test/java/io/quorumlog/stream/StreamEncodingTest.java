package io.quorumlog.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.command.stream.StreamModel;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What XADD writes to the log. */
class StreamEncodingTest {
    private final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);

    @Test
    void inlineRequestsAndArraysStoreTheSameFields() {
        final byte[] line = "XADD a 1 field 0123456789 f v\r\n".getBytes(US_ASCII);
        member.client.session.onInput(new UnsafeBuffer(line), 0, line.length);
        assertEquals("$3 1-0 $3 2-0", member.ask("XADD a MAXLEN 5 2 field 0123456789 f v"));

        final String fields = " *4 $5 field $10 0123456789 $1 f $1 v";
        assertEquals("*2 *2 $3 1-0" + fields + " *2 $3 2-0" + fields, member.ask("XRANGE a - +"));
    }

    @Test
    void pointersSurviveALastIdThatIsNotTheLastMessages() {
        member.ask(
                "XADD a 5-1 f v", "XADD a 5-7 f v", "XDEL a 5-7", "XADD a 5-9 f v", "XSETID a 6-3", "XADD a 6-4 f v");
        member.restart();

        assertEquals(
                "*3 " + StreamModel.message("5-1", "v") + " " + StreamModel.message("5-9", "v") + " "
                        + StreamModel.message("6-4", "v"),
                member.ask("XRANGE a - +"));
    }

    @Test
    void pipelinedMessagesShareTheChangeOfTheirRow() {
        final long before = member.log.bytes();
        member.ask(IntStream.range(0, 1000)
                .mapToObj(i -> "XADD s" + i % 4 + " * f v")
                .toArray(String[]::new));

        final long bytes = member.log.bytes() - before;
        assertTrue(bytes < 1000 * 120, bytes + " bytes");
    }
}

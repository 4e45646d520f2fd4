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

/** What streams and groups write to the log. */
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
    void deliveryAndAcknowledgmentLogOnlyTheChangedPartOfTheGroupsRow() {
        final String read = "XREADGROUP GROUP g c COUNT 1 STREAMS a >";
        member.ask("XGROUP CREATE a g 0 MKSTREAM", "XGROUP POLICY a g REDELIVER 60000 MAXDELIVER 5 DEADLETTER d");
        member.ask("XADD a 1 f v", "XADD a 2 f v", read);
        final long before = member.log.bytes();

        member.ask("XACK a g 1", read);

        final long bytes = member.log.bytes() - before;
        assertTrue(bytes < 480, bytes + " bytes");
        final String group = member.ask("XINFO GROUPS a", "XINFO CONFIG a");
        member.restart();
        assertEquals(group, member.ask("XINFO GROUPS a", "XINFO CONFIG a"));
    }

    /** The last index and snapshot that were read are cached. */
    @Test
    void readsFollowEachChangeOfAnIndexAndDoNotConfuseStreams() {
        for (int id = 1; id <= 40; id++) {
            member.ask("XADD a " + id + " f a", "XADD b " + id + " f b");
        }
        assertFirst("b", "1-0");
        assertFirst("a", "1-0");
        member.ask("XDEL a 2");
        assertEquals("*0", member.ask("XRANGE a 2 2"));
        member.ask("XTRIM a MINID 4");
        assertFirst("a", "4-0");
    }

    private void assertFirst(final String stream, final String id) {
        assertEquals("*1 " + StreamModel.message(id, stream), member.ask("XRANGE " + stream + " - + COUNT 1"));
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

package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A careless application fills the table with rows that carry no data. */
class GroupPruningTest {
    private final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT.withTableBytes(64 * 1024));

    GroupPruningTest() {
        member.ask("XADD s 1 f v", "XGROUP CREATE s careless 0", "XREADGROUP GROUP careless owner STREAMS s >");
    }

    private void assertOthersAreUnharmed() {
        assertEquals("$3 1-0 +OK", member.ask("XADD other 1 f v", "XGROUP CREATE other g 0"));
        assertTrue(member.notices.stream().anyMatch(line -> line.contains("group 'careless' of stream 's'")));
        member.restart();
        assertEquals(List.of(1), ids(member.ask("XPENDING s careless - + 9 owner")));
    }

    @Test
    void consumerThatDeletesInsteadOfAcknowledgingContinues() {
        for (int id = 2; id < 5000; id++) {
            assertEquals(
                    List.of(id, id),
                    ids(member.ask(
                            "XADD s " + id + " f v", "XREADGROUP GROUP careless c STREAMS s >", "XDEL s " + id)));
        }
        assertOthersAreUnharmed();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3000})
    void newConsumerNamePerPollDropsTheLongestIdle(final int pipelined) {
        for (int done = 0; done < 3000; done += pipelined) {
            final int first = done;
            member.client.send(each(pipelined, i -> "XREADGROUP GROUP careless c" + (first + i) + " STREAMS s >"));
            member.client.await();
            final List<String> replies = member.client.replyLines();
            assertEquals(
                    pipelined,
                    Collections.frequency(replies, "*-1"),
                    () -> Set.copyOf(replies).toString());
        }
        final String consumers = member.ask("XINFO CONSUMERS s careless");
        assertTrue(consumers.contains(" c2990 ") && !consumers.contains(" c1 "), consumers);
        assertOthersAreUnharmed();
    }

    @Test
    void nothingIsDroppedWithoutPressure() {
        member.ask(each(200, i -> "XGROUP CREATECONSUMER s careless c" + i));
        member.ask("XDEL s 1");
        member.idle(30);
        assertTrue(member.ask("XINFO GROUPS s").contains("consumers :201 $7 pending :1 "));
    }
}

package io.quorumlog.connection;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request never sees the progress of the one before it. */
class RequestStateTest {
    private final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);

    @ParameterizedTest
    @CsvSource({
        "XACK s g 1, XACK s g 2, :1, 3",
        "XACK s g 1, XACK s g 2 3, :2, ''",
        "XACK s g 1, XGROUP CREATE s h 0, +OK, 2 3",
        "XACK s g 1, XGROUP DELCONSUMER s g c, :2, ''",
        "XGROUP DELCONSUMER s g c, XACK s g 2, :0, ''",
        "XDEL s 1, XDEL s 2 3, :2, 1 2 3"
    })
    void requestThatWaitsBeforeItsFirstAttemptStartsAfresh(
            final String first, final String second, final String reply, final String pending) {
        member.ask(adds("s", 1, 3));
        member.ask("XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "APPEND " + "x".repeat(200_000), first);
        member.client.acceptUpTo(2000);
        member.client.send("TAIL 1");
        member.idle(1);
        member.client.send(second); // It must wait for the rest of the entry.
        member.idle(1);
        member.client.acceptUpTo(Long.MAX_VALUE);

        final String replies = member.ask();
        assertEquals(reply, replies.substring(replies.lastIndexOf(' ') + 1));
        assertEquals(pending, words(ids(member.ask("XPENDING s g - + 9"))));
    }
}

package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a lost reply, the client repeats only what changes nothing. */
@NullMarked
final class LostReplyTest extends WriterFixture {
    private static final String READ_GROUP = "XREADGROUP GROUP g c STREAMS s >";

    private static byte[][] words(final String line) {
        return Stream.of(line.split(" ", -1)).map(WriterFixture::bytes).toArray(byte[][]::new);
    }

    private static String name(final String line) {
        return text(words(line)[0]);
    }

    private long timesSent(final String line) {
        return Stream.concat(a.received().stream(), b.received().stream())
                .filter(line::equals)
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {READ_GROUP, "del s", "LEVEL 13", "TRANSFER 2", "CLIENT kill ID 7", "NOSUCH x"})
    void changeIsSentOnce(final String line) {
        once(name(line), (words, session) -> session.reset());

        assertThrows(UncertainException.class, () -> client().command(words(line)));

        assertEquals(1, timesSent(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"xlen s", "XREAD STREAMS s 0", "LEVEL", "RECORDS 0", "CLIENT RIGHTS s"})
    void readIsRepeated(final String line) {
        once(name(line), (words, session) -> session.reset());

        client().command(words(line));

        assertEquals(2, timesSent(line));
    }

    @Test
    void slowChangeIsAwaited() {
        once("XREADGROUP", (words, session) -> {
            TimeUnit.NANOSECONDS.sleep(AddressHistory.USUAL_PATIENCE_NS * 3 / 2);
            session.reply(":1\r\n");
        });

        assertEquals(new Reply.Number(1), client().command(words(READ_GROUP)));
        assertEquals(1, timesSent(READ_GROUP));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusedChangeIsRetried(final boolean namesLeader) {
        once("DEL", (words, session) -> {
            a.follows(b.leads());
            session.reply(namesLeader ? "-NOTLEADER 2 " + b.address() + "\r\n" : "-NOLEADER none\r\n");
        });
        b.script((words, session) -> {
            if (words.contains("DEL")) {
                session.reply(":1\r\n");
            }
            return words.contains("DEL");
        });

        assertEquals(new Reply.Number(1), client().command("DEL", "s"));
    }

    @Test
    void changeIsNotSentInAnOutage() {
        a.knowsNoLeader();
        b.knowsNoLeader();

        assertThrows(
                UnavailableException.class,
                () -> build(builder().timeout(SHORT)).command("DEL", "s"));

        assertEquals(0, timesSent("DEL s"));
    }

    @Test
    void nodesUncertaintyIsThrownToo() {
        once("DEL", (words, session) -> session.reply("-UNCERTAIN leadership was lost\r\n"));

        assertThrows(UncertainException.class, () -> client().command("DEL", "s"));
    }

    @Test
    void uncertainXaddIsAnErrorReply() {
        once("XADD", (words, session) -> session.reset());

        assertTrue(Replies.isUncertain(client().command(words("XADD s * f v"))));
    }

    @Test
    void pipelineWithAChangeIsSentOnce() {
        once("XLEN", (words, session) -> session.reset());

        assertThrows(UncertainException.class, () -> client().commands(List.of(words("DEL s"), words("XLEN s"))));

        assertEquals(1, timesSent("DEL s"));
    }

    @Test
    void pipelineResumesAtItsRefusedCommand() {
        once("XLEN", (words, session) -> session.reply("-NOLEADER none\r\n"));

        assertEquals(
                2, client().commands(List.of(words("DEL s"), words("XLEN s"))).size());

        assertEquals(1, timesSent("DEL s"));
        assertEquals(2, timesSent("XLEN s"));
    }
}

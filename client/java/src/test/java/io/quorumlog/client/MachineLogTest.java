package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class MachineLogTest extends WriterFixture {
    private static boolean answerAsEmpty(final List<String> words, final FakeNode.Session session) throws IOException {
        switch (words.getFirst()) {
            case "XREAD" -> session.reply("*-1\r\n");
            case "XREQUIRE" -> session.reply("-CONFLICT there is no message 0-0 in 'm:log'\r\n");
            case "XINFO" -> session.reply("-ERR no such key\r\n");
            default -> {
                return false;
            }
        }
        return true;
    }

    private MachineLog.Page readWithOneFailure(final String command, final String error) {
        final AtomicBoolean isFirst = new AtomicBoolean(true);
        a.script((words, session) -> {
            if (words.getFirst().equals(command) && isFirst.getAndSet(false)) {
                session.reply("-" + error + "\r\n");
                return true;
            }
            return answerAsEmpty(words, session);
        });
        try (StreamLink link = new StreamLink(client())) {
            return new MachineLog(link, "m:").readAfter(StreamId.NONE, 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "XREAD, UNCERTAIN is no longer the leader",
        "XINFO, UNCERTAIN leadership was lost",
        "XREQUIRE, NOLEADER none"
    })
    void readIsRepeatedAfterAFailover(final String command, final String error) {
        assertEquals(List.of(), readWithOneFailure(command, error).messages());
    }

    @Test
    void lastingErrorIsThrown() {
        assertThrows(AccessException.class, () -> readWithOneFailure("XREAD", "NOPERM no"));
    }
}

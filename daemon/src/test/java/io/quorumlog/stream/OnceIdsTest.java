package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The IDs of sendOnce leave room for those of plain sends. */
class OnceIdsTest extends QueueFixture {
    @ParameterizedTest
    @CsvSource({"s, 0", "s t u, 0", "s t, 200"})
    void sendOnceIsRefusedFirst(final String names, final int otherStreams) {
        start("", "OFF");
        restartWithTable(64 << 10);
        askEach(otherStreams, "XADD other# * f v");
        final String first = member.ask("XADD s IDMP once:first 1 * f v");
        final List<String> queues = List.of(names.split(" "));
        for (final String queue : queues) {
            final int refused = askEach(500, "XADD " + queue + " IDMP once:# 1 * f v");
            assertTrue(refused > 0 && refused < 500, queue + " refuses " + refused);
        }
        for (final String queue : queues) {
            assertEquals(0, askEach(5, "XADD " + queue + " IDMP process# 1 * f v"));
        }
        assertTrue(member.ask("XADD s IDMP once:new 1 * f v").matches("-OOM .*sendOnce.*"));
        assertEquals(first, member.ask("XADD s IDMP once:first 1 * f v"));
    }
}

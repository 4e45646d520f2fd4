package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay beside a worker that returns after its timeout. */
class LateWorkerReplayTest extends QueueFixture {
    private static final String NEXT_READS = "XREADGROUP GROUP g next COUNT 1 STREAMS s >";

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 9", " ORDERBY k"})
    void replayHasTheMessageThatALateWorkerAcknowledges(final String options) {
        start("abc", "REDELIVER 500" + options);
        read();
        member.ask("XACK s g 2");
        member.ask("XCLAIM s g c 0 1");
        member.idle(1);
        member.ask("XGROUP SETID s g 0");
        final List<Integer> replayed = new ArrayList<>(read(NEXT_READS));
        replayed.addAll(read(NEXT_READS));
        member.ask("XACK s g IFOWNER c 1");
        replayed.addAll(drain());
        assertEquals(range(1, 3), replayed.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 9", " ORDERBY k"})
    void replayGivesATimedOutMessageToOneWorker(final String options) {
        start("a", "REDELIVER 500" + options);
        read();
        member.idle(1);
        member.ask("XGROUP SETID s g 0");
        assertEquals(List.of(1), read(NEXT_READS));
        assertEquals(List.of(), read());
    }
}

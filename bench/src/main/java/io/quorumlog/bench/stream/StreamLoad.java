package io.quorumlog.bench.stream;

import io.quorumlog.bench.Contender;
import java.util.List;

/**
 * A row of {@code scripts/bench streams}.
 *
 * @param options those of {@code redis-benchmark}, which replaces {@code __rand_int__} by a number below that of {@code -r}
 * @param messages how many the stream {@link #FILLED} has beforehand, with the IDs from 1 on
 * @param isComparedWithAppend whether APPEND also takes turns, with the same options
 */
record StreamLoad(
        String name, String title, String options, String command, int messages, boolean isComparedWithAppend) {
    static final String PAYLOAD = "x".repeat(Contender.PAYLOAD_BYTES);
    static final String FILLED = "events";

    private static final String XADD = "XADD events:__rand_int__ * p " + PAYLOAD;

    static final List<StreamLoad> ALL = List.of(
            new StreamLoad("one", "XADD to one stream, 8 clients with 128 each", "-c 8 -P 128 -r 1", XADD, 0, false),
            new StreamLoad("1", "XADD, one at a time", "-c 1 -r 1", XADD, 0, false),
            new StreamLoad("few", "XADD to 4 streams, 8 clients with 128 each", "-c 8 -P 128 -r 4", XADD, 0, false),
            new StreamLoad(
                    "many",
                    "XADD to 100,000 streams, 8 clients with 128 each",
                    "-c 8 -P 128 -r 100000",
                    XADD,
                    0,
                    false),
            new StreamLoad("50", "XADD to 4 streams, 50 clients with one each", "-c 50 -r 4", XADD, 0, true),
            new StreamLoad(
                    "range",
                    "XRANGE of 100 among 100,000 messages, 8 clients with one each",
                    "-c 8 -r 99900",
                    "XRANGE " + FILLED + " __rand_int__ + COUNT 100",
                    100_000,
                    false));
}

package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the disk reads per event-loop iteration for a stream whose messages are all on different pages. */
class ColdStreamTest {
    private static final int MESSAGES = 600;
    private static final int SEEKS = 4;
    /** The budget, and one search that starts just within it. */
    private static final int MOST_READS = SEEKS + 12;

    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(1 << 20, 16, SEEKS));

    @BeforeEach
    void writeAndDropCaches() {
        for (int id = 1; id <= MESSAGES; id++) {
            member.ask("XADD rare " + id + " f v", "APPEND " + "x".repeat(4096));
        }
        member.restart();
        assertEquals(MESSAGES, member.number("XLEN rare"));
        member.stream.dropPageCache();
    }

    @Test
    void rangeIsSpreadOverIterations() {
        assertTrue(askWithinRation("XRANGE rare - +", "600-0").startsWith("*600 "));
    }

    @Test
    void deletionSpreadsItsSearchesAndStaysAtomic() {
        final String ids =
                IntStream.rangeClosed(1, 32).mapToObj(i -> " " + 18 * i).collect(Collectors.joining());
        assertEquals(":32", askWithinRation("XDEL rare" + ids, ":"));
        assertEquals(MESSAGES - 32, member.number("XLEN rare"));
    }

    @Test
    void lagsAreSpreadOverIterationsAlsoInALaterRequest() {
        for (int i = 1; i <= 32; i++) {
            member.ask("XGROUP CREATE empty g" + i + " 0 MKSTREAM", "XGROUP CREATE rare g" + (10 + i) + " 0");
            // Unlike CREATE with an ID, this reads no index node.
            member.ask("XCLAIM rare g" + (10 + i) + " c 0 9999 LASTID " + 18 * i);
        }
        member.ask("XINFO GROUPS empty");
        member.stream.dropPageCache();
        final String reply = askWithinRation("XINFO GROUPS rare", "576-0") + member.ask();
        assertTrue(reply.startsWith("*32 ") && reply.contains(":582"), reply);
    }

    /** Also checks that the log grows in at most one iteration. */
    private String askWithinRation(final String request, final String lastPart) {
        final StringBuilder reply = new StringBuilder();
        final long firstReads = member.stream.diskReads();
        long reads = firstReads;
        long lastIndex = member.log.lastIndex();
        int changes = 0;
        member.client.send(request);
        for (int i = 0; reply.indexOf(lastPart) < 0; i++) {
            assertTrue(i < 10 * MESSAGES, reply::toString);
            member.iterate();
            final long more = member.stream.diskReads() - reads;
            assertTrue(more <= MOST_READS, more + " reads in one iteration");
            reads += more;
            changes += member.log.lastIndex() > lastIndex ? 1 : 0;
            lastIndex = member.log.lastIndex();
            reply.append(member.client.replies());
        }
        assertTrue(reads - firstReads > MOST_READS, "the stream was not cold");
        assertTrue(changes <= 1, changes + " changes");
        return reply.toString();
    }
}

package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** MULTI and EXEC at the feature level that supports them. */
class AtomicBatchTest {
    private static final int MAX_BYTES = 256 * 1024;
    private static final String LARGEST = "x".repeat(SingleMember.MAX_ENTRY_BYTES);

    private final SingleMember member = new SingleMember(3 * SingleMember.MAX_ENTRY_BYTES, TableLimits.DEFAULT);

    /** Returns the reply to EXEC. All commands must be queued. */
    private String exec(final String... commands) {
        member.client.send("MULTI");
        member.client.send(commands);
        final String replies = member.ask("EXEC");
        final String queued = "+OK " + "+QUEUED ".repeat(commands.length);
        assertTrue(replies.startsWith(queued), replies);
        return replies.substring(queued.length());
    }

    /** The reply to a batch that is appended now. */
    private String next(final int count) {
        final long first = member.log.lastIndex() + 1;
        return LongStream.range(first, first + count)
                .mapToObj(index -> " :" + index)
                .collect(Collectors.joining("", "*" + count, ""));
    }

    private void assertAborted(final String reason, final String... commands) {
        final long last = member.log.lastIndex();
        final String reply = exec(commands);
        assertTrue(reply.startsWith("-EXECABORT ") && reply.contains(reason), reply);
        assertEquals(last, member.log.lastIndex());
    }

    private static String[] copies(final int count, final String command) {
        return Collections.nCopies(count, command).toArray(String[]::new);
    }

    @Test
    void batchIsAppendedAtExecAndNotAfterDiscard() {
        assertEquals("+OK +QUEUED", member.ask("MULTI", "APPEND a"));
        assertEquals(":2", member.connect().ask("APPEND other"));
        assertEquals("+QUEUED *2 :3 :4", member.ask("APPEND b", "EXEC"));

        assertEquals("+OK +QUEUED +OK +OK *0 :4", member.ask("MULTI", "APPEND c", "DISCARD", "MULTI", "EXEC", "LAST"));
        assertTrue(member.ask("READ 3").matches("\\*2 \\*4 :3 .* a \\*4 :4 .* b"));
    }

    @Test
    void limitsAreExact() {
        assertEquals(next(1000), exec(copies(1000, "APPEND x")));
        assertAborted("1000 commands", copies(1001, "APPEND x"));

        final String large = "APPEND " + "x".repeat(MAX_BYTES - 1);
        assertEquals(next(2), exec(large, "APPEND x"));
        assertAborted("256 KiB", large, "APPEND xx");
    }

    /** Gaps make each entry a run of its own, which gives the largest table entry. */
    @Test
    void largestBatchesOfAWriterFitAndAreRepeatedAfterARestart() {
        final long id = member.register("WRITER");
        final String[] many = new String[1000];
        for (int i = 0; i < many.length; i++) {
            many[i] = "APPENDONCE " + id + " " + (2 * i + 1) + " " + "x".repeat(i == 0 ? MAX_BYTES - 999 * 262 : 262);
        }
        final String one = "APPENDIFONCE " + id + " 5000 " + (member.log.lastIndex() + 1000) + " " + LARGEST;
        final String manyIndexes = next(1000);
        assertEquals(manyIndexes, exec(many));
        final String oneIndex = next(1);
        assertEquals(oneIndex, exec(one));

        member.restart();

        assertEquals(manyIndexes, exec(many));
        assertEquals(oneIndex, exec(one));
        assertEquals(1001, member.count(RecordKind.CLIENT));
    }

    @Test
    void anyErrorAbortsTheBatch() {
        for (final String command : List.of(
                "READ 1",
                "LAST",
                "MULTI",
                "WRITER",
                "WATCH x",
                "NOSUCH",
                "APPEND",
                "APPENDIF x y",
                "APPENDONCE 0 1 x",
                "ECHO " + "x".repeat(100_000),
                "APPEND x" + LARGEST)) {
            final String replies = member.ask("MULTI", "APPEND a", command, "APPEND b", "EXEC");
            assertTrue(replies.matches("\\+OK \\+QUEUED -(ERR|TOOBIG) .* \\+QUEUED -EXECABORT .*"), replies);
        }
        assertEquals("*1 :2", exec("APPEND c"));
    }

    @Test
    void conditionsAreCheckedAgainstTheLogBeforeTheBatch() {
        assertEquals("*2 :2 :3", exec("APPENDIF 0 a", "APPENDIF 0 b"));

        assertEquals("-CONFLICT last is 3", exec("APPEND c", "APPENDIF 0 d"));
        assertEquals("-CONFLICT last is 3", exec("APPENDIF 3 c", "APPENDIF 4 d"));
        assertEquals("*2 :4 :5", exec("APPEND c", "APPENDIF 3 d"));
    }

    @Test
    void onlyTheSameBatchCountsAsARepeat() {
        final String once = "APPENDONCE " + member.register("WRITER") + " ";
        final String other = "APPENDONCE " + member.register("WRITER") + " ";
        final String[] batch = {"APPENDIF 0 a", once + "3 b", "APPEND c", once + "4 d", "APPEND e"};
        final String indexes = next(5);

        assertEquals(indexes, exec(batch));
        assertEquals(indexes, exec(batch));
        assertAborted("not appended as this batch", once + "4 d", once + "5 f");
        assertAborted("not appended as this batch", once + "3 b", once + "4 d");
        assertAborted("only one writer", once + "5 f", other + "6 g");
        assertAborted("must rise", once + "5 f", once + "5 g");
        assertTrue(exec(once + "1 f", once + "2 g").startsWith("-SKIPPED 1 "));
        assertTrue(exec("APPEND f", "APPENDONCE 5 1 g").startsWith("-EXPIRED "));
        assertEquals(5, member.count(RecordKind.CLIENT));
    }

    @Test
    void repeatThatReachesBeyondTheLogIsAborted() {
        final String once = "APPENDONCE " + member.register("WRITER") + " 1 a";
        assertEquals(next(2), exec(once, "APPEND b"));

        assertAborted("not appended as this batch", once, "APPEND b", "APPEND c");
    }

    @Test
    void smallBatchDoesNotWaitForMemory() {
        final List<ReplicaClient> holders = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            holders.add(member.connect());
            // Together they leave less than a kilobyte of the shared memory.
            assertEquals("+OK +QUEUED", holders.get(i).ask("MULTI", "APPEND " + LARGEST.substring(100)));
        }

        member.client.send("MULTI", "APPEND a", "EXEC");
        member.idle(1);

        assertEquals("+OK +QUEUED *1 :2", member.client.replies());
        assertEquals("*1 :3", holders.get(0).ask("EXEC"));
    }

    @Test
    void transactionWaitsForMemoryUntilAnotherClosesOrHasBeenOpenTooLong() {
        final List<ReplicaClient> holders = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            holders.add(member.connect());
            assertEquals("+OK +QUEUED", holders.get(i).ask("MULTI", "APPEND " + LARGEST));
        }
        member.client.send("MULTI", "APPEND " + LARGEST);
        member.idle(1);
        assertEquals("+OK", member.client.replies());
        holders.get(6).session.close();
        member.idle(1);
        assertEquals("+QUEUED", member.client.replies());

        assertEquals("+OK +QUEUED *1 :2", member.connect().ask("MULTI", "APPEND " + LARGEST, "EXEC"));

        assertTrue(holders.get(0).ask("EXEC").matches("-EXECABORT .*try again"));
        assertEquals("*1 :3", holders.get(1).ask("EXEC"));
    }
}

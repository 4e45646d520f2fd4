package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fuzz.FuzzRun;
import io.quorumlog.fuzz.Requests;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.RequestLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever a client sends, however it is cut and whatever befalls the node meanwhile: the session throws nothing, answers in
 * well-formed RESP, and comes to its end when the client does.
 */
final class ClientSessionFuzzTest {
    private static final long INPUTS = 20_000;
    private static final int MAX_ENTRY_BYTES = 256;
    /** A log is begun anew before reading it from its begin takes long. */
    private static final int MAX_ENTRIES = 200;

    /** A TRANSFER takes the longest: an election timeout. */
    private static final int MAX_IDLE_TURNS = 20;

    private static final byte[] METRICS = new byte[3_000];

    /** The fake log can't change a table. */
    private static final Pattern NEEDS_TABLE = Pattern.compile("WRITER|ONCE|OUTCOME|EXEC");

    private FakeLog log = new FakeLog();
    private boolean isCutShort;

    @Test
    @Tag("slow")
    void anyInputIsAnsweredWellFormed() {
        final List<byte[]> requests = Requests.valid().stream()
                .filter(request -> !NEEDS_TABLE
                        .matcher(new String(request, StandardCharsets.ISO_8859_1))
                        .find())
                .toList();
        FuzzRun.run("session", INPUTS, requests, this::take);
    }

    private void take(final byte[] input, final int length, final SplittableRandom random) {
        if (log.lastIndex() > MAX_ENTRIES) {
            log = new FakeLog();
        }
        log.leads(log.term() + 1).commit(log.lastIndex());
        log.acceptsAppends = true;
        isCutShort = false;
        final Sessions sessions = new Sessions(
                log.ports(), new SessionSettings(MAX_ENTRY_BYTES, 16, 600 * FakeLog.MS, RequestLimits.SMALL));
        final FakeClient client = new FakeClient(sessions);
        client.output.pieces = ReplyOutput.LEAST_ROOM_BYTES << random.nextInt(6);
        client.output.roomBelow = 1 << random.nextInt(17);
        client.output.overfullAbove = client.output.roomBelow + random.nextInt(1 << 16);
        final StringBuilder replies = new StringBuilder();
        for (int offset = 0; offset < length && !client.session.isFinished(); ) {
            final int next =
                    Math.min(length, offset + 1 + random.nextInt(random.nextInt(4) == 0 ? length : 64 + length / 16));
            client.send(new String(input, offset, next - offset, StandardCharsets.ISO_8859_1));
            offset = next;
            befall(random);
            trim(sessions, random);
            client.turn();
            if (random.nextInt(3) == 0) {
                replies.append(client.replies());
            }
        }
        client.end();
        bringToItsEnd(client, replies);

        assertTrue(client.session.isFinished(), "the client has ended, and the session has not");
        assertWellFormed(replies.toString(), client.unconsumedBytes());
        client.session.close();
        assertFalse(client.session.isWaiting());
    }

    /** What a node goes through while requests wait. */
    private void befall(final SplittableRandom random) {
        switch (random.nextInt(11)) {
            case 0, 1, 2 -> log.commit(log.lastIndex());
            case 3 -> log.commit(Math.min(log.lastIndex(), log.commitIndex() + 1));
            case 4 -> log.confirmReads();
            case 5 -> log.afterMs(random.nextInt(1_000));
            case 6 -> log.follows(log.term() + random.nextInt(2), random.nextInt(4));
            case 7 -> log.leads(log.term() + 1);
            case 8 -> {
                log.follows(log.term() + 1, 2).truncateAfter(log.commitIndex());
                log.entry(log.term(), "of another leader");
            }
            case 9 -> log.connectedMembers = 1 | random.nextInt(8);
            default -> log.acceptsAppends = random.nextBoolean();
        }
        log.transferring &= random.nextBoolean();
        log.metrics = random.nextBoolean() ? METRICS : null;
    }

    /** Files are deleted as far as nobody is being sent them, but a log that begins anew asks nobody. */
    private void trim(final Sessions sessions, final SplittableRandom random) {
        final long needed = sessions.lowestIndexBeingWritten();
        if (needed <= log.commitIndex() && random.nextInt(16) == 0) {
            isCutShort = true;
            log.deleteUpTo(log.commitIndex());
        } else if (random.nextInt(16) == 0) {
            log.firstIndex = Math.max(log.firstIndex(), 1 + random.nextLong(log.commitIndex() + 1));
            log.deleteUpTo(Math.max(log.baseIndex(), Math.min(needed, log.firstIndex()) - 1));
        }
    }

    /** There may be as many turns as requests, but each few of them must bring something. */
    private void bringToItsEnd(final FakeClient client, final StringBuilder replies) {
        for (int idle = 0; idle < MAX_IDLE_TURNS && !client.session.isFinished(); idle++) {
            final int before = replies.length() - client.unconsumedBytes();
            log.acceptsAppends = true;
            log.transferring = false;
            log.metrics = METRICS;
            log.commit(log.lastIndex()).confirmReads().afterMs(100);
            client.turn();
            replies.append(client.replies());
            idle = replies.length() - client.unconsumedBytes() > before ? 0 : idle;
        }
        replies.append(client.allReplies());
    }

    private void assertWellFormed(final String replies, final int unconsumedBytes) {
        // A text to be echoed may end in the middle, with its client's stream.
        assertTrue(
                WholeReplies.lengthOf(replies) == replies.length() || unconsumedBytes == 0 || isCutShort,
                () -> "the last reply is not whole: " + replies.substring(Math.max(0, replies.length() - 100)));
    }
}

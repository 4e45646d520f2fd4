package io.quorumlog.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.ClientInfo;
import io.quorumlog.request.Presence;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.session.ClientSession;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** A connection to a replica. Spaces separate the arguments of a request, and the lines of the replies. */
public final class ReplicaClient implements ReplyOutput {
    private static final int MAX_ITERATIONS = 100_000;

    public final ClientSession session;

    /** Whether its replies may delay the deletion of files, which a node then reports without urgency. */
    public boolean mayHoldFiles;

    /** As if the client had stopped reading, and short replies had piled up. */
    public boolean isOverfull;

    /** Runs when the session can continue. Only a client whose input the iterations do not offer needs it. */
    public Runnable onReady = () -> {};

    /** What the connection would find out after a stall of its node. */
    public Presence presence = Presence.PRESENT;

    private final Runnable iteration;
    private final ExpandableArrayBuffer input = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer output = new ExpandableArrayBuffer();
    private int inputStart;
    private int inputEnd;
    private int outputEnd;
    private long unreadLimit = Long.MAX_VALUE;

    public ReplicaClient(final Replica replica, final Runnable iteration) {
        this.iteration = iteration;
        session = replica.sessions().open(this, new ClientInfo("client", true, null));
    }

    /** Queues requests, which the member reads in its next iteration. */
    public void send(final String... requests) {
        write(encode(requests));
    }

    public void sendInline(final String request) {
        write(request + "\r\n");
    }

    private void write(final String text) {
        input.putBytes(inputEnd, text.getBytes(ISO_8859_1));
        inputEnd += text.length();
    }

    public static String encode(final String... requests) {
        final StringBuilder text = new StringBuilder();
        for (final String request : requests) {
            final String[] arguments = request.split(" ", -1);
            text.append('*').append(arguments.length).append("\r\n");
            for (final String argument : arguments) {
                text.append('$')
                        .append(argument.length())
                        .append("\r\n")
                        .append(argument)
                        .append("\r\n");
            }
        }
        return text.toString();
    }

    /** Pipelines requests, and returns all replies. */
    public String ask(final String... requests) {
        send(requests);
        await();
        return replies();
    }

    public boolean isBusy() {
        return inputStart < inputEnd || session.isWaiting();
    }

    public void await() {
        for (int i = 0; isBusy(); i++) {
            assertTrue(i < MAX_ITERATIONS, "a request is never answered");
            iteration.run();
        }
    }

    /** The same for a client whose input the iterations do not offer, and whose request must run again. */
    public void offerAndAwait() {
        for (int i = 0; inputStart < inputEnd && i < MAX_ITERATIONS; i++) {
            iteration.run();
            offer();
        }
        await();
    }

    /** The replies since the last call. */
    public String replies() {
        final String replies = new String(output.byteArray(), 0, outputEnd, ISO_8859_1);
        outputEnd = 0;
        return replies.replace("\r\n", " ").stripTrailing();
    }

    /** The same as {@link #replies}, line by line. */
    public List<String> replyLines() {
        final String replies = new String(output.byteArray(), 0, outputEnd, ISO_8859_1);
        outputEnd = 0;
        return replies.lines().toList();
    }

    /** Lets long replies continue until this many bytes have arrived since the last {@link #replies}. */
    public void acceptUpTo(final long bytes) {
        unreadLimit = bytes;
        session.onProgress();
    }

    public void offer() {
        for (int consumed = 1; consumed > 0 && inputStart < inputEnd; inputStart += consumed) {
            consumed = session.onInput(input, inputStart, inputEnd);
        }
        if (inputStart == inputEnd) {
            inputStart = 0;
            inputEnd = 0;
        }
    }

    @Override
    public MutableDirectBuffer claim(final int length) {
        output.checkLimit(outputEnd + length);
        return output;
    }

    @Override
    public int claimedOffset() {
        return outputEnd;
    }

    @Override
    public void commit(final int length) {
        outputEnd += length;
    }

    @Override
    public int room() {
        return outputEnd >= unreadLimit
                ? 0
                : (int) Math.min(MAX_CLAIM_BYTES, Math.max(LEAST_ROOM_BYTES, unreadLimit - outputEnd));
    }

    @Override
    public boolean isOverfull() {
        return isOverfull;
    }

    @Override
    public void cutOff(final boolean isUrgent) {
        if (isUrgent || !mayHoldFiles) {
            throw new AssertionError("a client was cut off");
        }
    }

    @Override
    public void onSessionReady() {
        onReady.run();
    }

    @Override
    public void resumeNow() {
        offer();
    }

    @Override
    public Presence presence() {
        return presence;
    }
}

package io.quorumlog.warmup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.auth.ClientInfo;
import io.quorumlog.replica.Replica;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.session.ClientSession;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A connection to a replica, without a socket. */
public class MemoryClient implements ReplyOutput {
    public final ClientSession session;

    // A real connection has buffers of this class. Another one would make the compiler give up inlining their methods.
    private final UnsafeBuffer input = new UnsafeBuffer(new byte[0]);
    private final UnsafeBuffer output = new UnsafeBuffer(new byte[0]);
    private int inputStart;
    private int inputEnd;
    private int outputEnd;

    public MemoryClient(final Replica replica) {
        session = replica.sessions().open(this, new ClientInfo("client", true, null));
    }

    /** Queues requests for the next {@link #offer}. Spaces separate their arguments. */
    public final void send(final String... requests) {
        write(encode(requests));
    }

    protected final void write(final String text) {
        grow(input, inputEnd + text.length());
        input.putBytes(inputEnd, text.getBytes(ISO_8859_1));
        inputEnd += text.length();
    }

    public static String encode(final String... requests) {
        final StringBuilder text = new StringBuilder();
        for (final String request : requests) {
            final String[] arguments = request.split(" ", -1);
            text.append('*').append(arguments.length).append("\r\n");
            for (final String argument : arguments) {
                text.append('$').append(argument.length()).append("\r\n");
                text.append(argument).append("\r\n");
            }
        }
        return text.toString();
    }

    private static void grow(final UnsafeBuffer buffer, final int capacity) {
        if (capacity > buffer.capacity()) {
            buffer.wrap(Arrays.copyOf(buffer.byteArray(), Math.max(capacity, 2 * buffer.capacity())));
        }
    }

    /** Gives the session as many of the queued requests as it takes. */
    public final void offer() {
        for (int consumed = 1; consumed > 0 && hasInput(); inputStart += consumed) {
            consumed = session.onInput(input, inputStart, inputEnd);
        }
        if (inputStart == inputEnd) {
            inputStart = 0;
            inputEnd = 0;
        }
    }

    protected final boolean hasInput() {
        return inputStart < inputEnd;
    }

    public final boolean isBusy() {
        return hasInput() || session.isWaiting();
    }

    /** Returns the replies since the last call. */
    public final String takeOutput() {
        final String replies = new String(output.byteArray(), 0, outputEnd, ISO_8859_1);
        outputEnd = 0;
        return replies;
    }

    @Override
    public final MutableDirectBuffer claim(final int length) {
        grow(output, outputEnd + length);
        return output;
    }

    @Override
    public final int claimedOffset() {
        return outputEnd;
    }

    @Override
    public final void commit(final int length) {
        outputEnd += length;
    }

    @Override
    public int room() {
        return LEAST_ROOM_BYTES;
    }

    @Override
    public boolean isOverfull() {
        return false;
    }

    @Override
    public void onSessionReady() {}

    @Override
    public final void resumeNow() {
        offer();
    }
}

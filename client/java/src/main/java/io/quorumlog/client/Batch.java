package io.quorumlog.client;

import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** An atomic batch as MULTI, appends and EXEC. It encodes these requests and reduces their replies to one. */
final class Batch {
    private static final byte[] MULTI = Requests.of("MULTI");
    private static final byte[] EXEC = Requests.of("EXEC");

    private final byte[] frame;
    private final int[] starts; // of each append in frame, and of EXEC
    private final boolean isConditional;
    private int repliesLeft;
    private Reply.Failure firstFailure; // of this attempt, or null
    private List<Long> indexes = List.of();

    /** @param last the batch's condition, or null. */
    Batch(Long last, List<byte[]> payloads) {
        checkLimits(payloads);
        isConditional = last != null;
        starts = new int[payloads.size() + 1];
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(MULTI);
        int i = 0;
        for (byte[] payload : payloads) {
            starts[i] = bytes.size();
            bytes.writeBytes(i == 0 && isConditional ? Requests.appendIf(last, payload) : Requests.append(payload));
            i++;
        }
        starts[i] = bytes.size();
        bytes.writeBytes(EXEC);
        frame = bytes.toByteArray();
    }

    private static void checkLimits(List<byte[]> payloads) {
        if (payloads.isEmpty()) {
            throw new IllegalArgumentException("a batch needs at least one entry");
        }
        if (payloads.size() > QuorumLogClient.MAX_BATCH_ENTRIES) {
            throw new TooBigException("the batch of " + payloads.size() + " entries exceeds the maximum of "
                    + QuorumLogClient.MAX_BATCH_ENTRIES);
        }
        long bytes = payloads.stream().mapToLong(payload -> payload.length).sum();
        int most = payloads.size() == 1 ? QuorumLogClient.MAX_PAYLOAD_BYTES : QuorumLogClient.MAX_BATCH_BYTES;
        if (bytes > most) {
            throw new TooBigException("the batch of " + bytes + " bytes exceeds the maximum of " + most);
        }
    }

    int count() {
        return starts.length - 1;
    }

    /** The requests without a writer. */
    byte[] frame() {
        return frame;
    }

    /** Starts an attempt, and returns its requests. A writer ID of 0 means that there is no writer. */
    byte[] begin(long writerId, long number) {
        repliesLeft = count() + 2;
        firstFailure = null;
        if (writerId == 0) {
            return frame;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(frame.length + count() * OnceHead.MAX_BYTES);
        bytes.writeBytes(MULTI);
        OnceHead head = null;
        for (int i = 0; i < count(); i++) {
            if (i < 2) {
                head = new OnceHead(i == 0 && isConditional, writerId);
            }
            bytes.write(head.bytes(), 0, head.encode(number + i));
            int arguments = starts[i] + head.replacedBytes();
            bytes.write(frame, arguments, starts[i + 1] - arguments);
        }
        bytes.writeBytes(EXEC);
        return bytes.toByteArray();
    }

    /** Takes the next reply. Returns null until EXEC is answered, and then the first index or an error. */
    Reply onReply(Reply reply) {
        if (--repliesLeft > 0) {
            if (firstFailure == null && reply instanceof Reply.Failure failure) {
                firstFailure = failure;
            }
            return null;
        }
        if (reply instanceof Reply.Failure failure) {
            // EXECABORT only says that an earlier request failed.
            return firstFailure != null && failure.code().equals("EXECABORT") ? firstFailure : failure;
        }
        if (!(reply instanceof Reply.Array array) || array.values().size() != count()) {
            return new Reply.Nothing();
        }
        List<Long> found = new ArrayList<>(count());
        for (Reply value : array.values()) {
            if (!(value instanceof Reply.Number index)) {
                return new Reply.Nothing();
            }
            found.add(index.value());
        }
        indexes = List.copyOf(found);
        return array.values().get(0);
    }

    /** The entries' indexes, once the batch has succeeded. */
    List<Long> indexes() {
        return indexes;
    }
}

package io.quorumlog.job;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.codec.server.Request;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** A new message of a tracked job, for the selected stream. It does not copy its fields, which may be large. */
final class JobMessage implements StreamOperations.NewMessage {
    private final Streams streams;
    private final List<DirectBuffer> words = new ArrayList<>();

    // The arguments that follow the words.
    private @Nullable Request request;
    private int firstArgument;

    private int wordCount;
    private int wordBytes;
    private int effectBytes;

    JobMessage(final long serial, final DirectBuffer key, final Streams streams) {
        this.streams = streams;
        add(JobId.SERIAL_FIELD, serial);
        add(JobId.KEY_FIELD, key);
    }

    /** The encoded size of a request's arguments, from one to the last. */
    static int argumentBytes(final Request request, final int from) {
        int bytes = 0;
        for (int at = from; at < request.argumentCount(); at++) {
            bytes += ReplyWriter.bulkLength(request.argumentLength(at));
        }
        return bytes;
    }

    void add(final DirectBuffer name, final long number) {
        add(name, MessageFields.word(Long.toString(number)));
    }

    void add(final DirectBuffer name, final DirectBuffer value) {
        words.add(name);
        words.add(value);
        wordCount += 2;
        wordBytes += ReplyWriter.bulkLength(name.capacity()) + ReplyWriter.bulkLength(value.capacity());
    }

    /** Ends it with a request's arguments, from one to the last. */
    void endWith(final Request source, final int from) {
        request = source;
        firstArgument = from;
        wordCount += source.argumentCount() - from;
        wordBytes += argumentBytes(source, from);
    }

    /** With the name of the selected stream. */
    int length() {
        return streams.writer().fieldsOffset() + ReplyWriter.headerLength(wordCount) + wordBytes;
    }

    /**
     * Returns false if Raft accepts nothing now.
     *
     * @param otherBytes reserved for the changes that follow in the same batch
     * @param removal of another message of the same stream
     */
    boolean append(final StreamId id, final int otherBytes, final @Nullable Removal removal) {
        effectBytes = otherBytes;
        return streams.operations().add(id, length(), this, null, removal);
    }

    @Override
    public void writeFields(final MutableDirectBuffer message, final int offset) {
        int to = offset + ReplyWriter.arrayHeader(message, offset, wordCount);
        for (final DirectBuffer word : words) {
            to += ReplyWriter.bulk(message, to, word, 0, word.capacity());
        }
        for (int at = firstArgument; request != null && at < request.argumentCount(); at++) {
            to += ReplyWriter.bulk(
                    message, to, request.buffer(), request.argumentOffset(at), request.argumentLength(at));
        }
    }

    @Override
    public int effectBytes() {
        return effectBytes;
    }

    @Override
    public long excess(final Streams unused) {
        return 0;
    }

    @Override
    public boolean mayTrim(final Streams unused) {
        return false;
    }
}

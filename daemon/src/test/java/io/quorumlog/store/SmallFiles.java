package io.quorumlog.store;

import io.quorumlog.log.ForwardingRecordStream;
import io.quorumlog.log.format.RecordStream;
import org.agrona.DirectBuffer;

/** The store's stream, whose files are full soon, so that a few dozen records fill several. */
public class SmallFiles extends ForwardingRecordStream {
    private final RecordStream stream;
    private final int bytesAFile;
    private int bytesInFile;

    public SmallFiles(final RecordStream stream, final int bytesAFile) {
        this.stream = stream;
        this.bytesAFile = bytesAFile;
    }

    @Override
    protected RecordStream stream() {
        return stream;
    }

    @Override
    public long append(
            final DirectBuffer header,
            final int headerOffset,
            final int headerLength,
            final DirectBuffer payload,
            final int payloadOffset,
            final int payloadLength) {
        bytesInFile += headerLength + payloadLength;
        return stream.append(header, headerOffset, headerLength, payload, payloadOffset, payloadLength);
    }

    @Override
    public boolean fits(final int recordLength, final int reserve) {
        return bytesInFile + recordLength + reserve <= bytesAFile;
    }

    @Override
    public void roll() {
        bytesInFile = 0;
        stream.roll();
    }
}

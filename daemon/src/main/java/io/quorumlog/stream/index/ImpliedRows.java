package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.table.ImpliedChanges;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;

/**
 * Adds a message to its stream's row, as the leader did. A row is missing only while the table is loaded. It is then written
 * whole or deleted before the checkpoint ends.
 */
public final class ImpliedRows implements ImpliedChanges {
    private final StreamRow stream = new StreamRow();
    private final Row row = new Row();

    @Override
    public void derive(final LogRecord message, final RowMap rows, final Target target) {
        stream.setName(
                message.buffer(), LogRecord.HEADER_LENGTH + MessageEntry.NAME_OFFSET, MessageEntry.nameLength(message));
        if (rows.find(stream.buffer, 0, stream.keyLength, row)) {
            stream.decodeValue(row);
            stream.add(MessageEntry.ms(message), MessageEntry.sequence(message), message.index());
            target.put(stream.buffer, stream.keyLength, stream.encodeValue());
        }
    }
}

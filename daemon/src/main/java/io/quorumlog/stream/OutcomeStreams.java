package io.quorumlog.stream;

import io.quorumlog.table.RowMap;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The names of all outcome streams. No row has such a name as its key, so this cache spares each XADD a search of all queues. */
public final class OutcomeStreams {
    private final RowMap rows;
    private final Set<UnsafeBuffer> names = new HashSet<>();
    private final UnsafeBuffer wanted = new UnsafeBuffer(0, 0);
    private long version = -1;

    OutcomeStreams(final RowMap rows) {
        this.rows = rows;
    }

    /** Whether a queue's JOBS has this name for its outcomes, even if the stream does not exist. It allocates only after a change. */
    public boolean contains(final DirectBuffer name, final int offset, final int length) {
        if (rows.count(JobSettingRows.TYPE) == 0) {
            return false;
        }
        if (version != rows.version(JobSettingRows.TYPE)) {
            version = rows.version(JobSettingRows.TYPE);
            names.clear();
            rows.forEach(JobSettingRows.TYPE, row -> names.add(JobSettingRows.outcomesOf(row)));
        }
        wanted.wrap(name, offset, length);
        return names.contains(wanted);
    }
}

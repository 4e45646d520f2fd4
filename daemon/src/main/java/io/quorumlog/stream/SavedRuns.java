package io.quorumlog.stream;

import io.quorumlog.stream.index.Pointers;
import io.quorumlog.stream.index.StreamIndex;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.ArrayList;
import java.util.List;

/** The rows of the stream that carries plain entries. FLUSHALL clears all streams' rows by their type, and then writes these again. */
final class SavedRuns {
    private final StreamIndex index;
    private final StreamRow stream = new StreamRow();
    private final List<Pointers> levels = new ArrayList<>();

    SavedRuns(final RowMap rows, final StreamIndex index) {
        this.index = index;
        stream.findRuns(rows, new Row());
        for (int level = 1; level <= stream.height; level++) {
            levels.add(index.addLevel(stream, level, new Pointers()));
        }
    }

    /** An upper bound on what {@link #restore} logs. */
    int effectBytes() {
        return stream.number == 0 ? 0 : stream.maxEffectBytes() + levels.size() * index.maxListBytes();
    }

    void restore(final Proposer proposer) {
        if (stream.number != 0) {
            proposer.put(stream.buffer, stream.keyLength, stream.encodeValue());
        }
        for (int level = 1; level <= levels.size(); level++) {
            index.store(stream, level, levels.get(level - 1));
        }
    }
}

package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import java.util.ArrayDeque;
import org.agrona.collections.IntArrayList;

/** The rows that a transaction's {@code CLEAR} effects have removed. They stay in pages of the table, most without being copied. */
final class ClearedRows {
    private final RowMap rows;
    private final PagePool pool;
    private final Page view = new Page();

    /** Runs of whole pages, newest first, because the keys of a later run may enclose those of an earlier one. */
    private final ArrayDeque<IntArrayList> runs = new ArrayDeque<>();

    /** Pages with copies of the other rows, in no order. */
    private final IntArrayList copies = new IntArrayList();

    ClearedRows(final RowMap rows) {
        this.rows = rows;
        pool = rows.pool;
    }

    void addRun(final IntArrayList pages) {
        runs.push(pages);
    }

    void add(final Row row) {
        if (copies.isEmpty()
                || !pool.wrap(copies.getInt(copies.size() - 1), view)
                        .hasRoom(Page.ROW_OVERHEAD + row.keyLength() + row.valueLength())) {
            copies.addInt(pool.take(view));
        }
        view.insert(view.count(), row.buffer(), row.keyOffset(), row.keyLength(), row.valueLength());
    }

    /** The table must have no row with a cleared prefix. */
    void restore() {
        while (!runs.isEmpty()) {
            rows.insertPages(runs.pop());
        }
        while (!copies.isEmpty()) {
            final int page = copies.removeAt(copies.size() - 1);
            pool.wrap(page, view);
            for (int slot = 0; slot < view.count(); slot++) {
                rows.apply(
                        TableEntry.PUT,
                        view.buffer(),
                        view.keyOffset(slot),
                        view.keyLength(slot),
                        view.valueLength(slot));
                rows.onVisit();
            }
            pool.release(page);
        }
    }

    void release() {
        while (!runs.isEmpty()) {
            runs.pop().forEachInt(pool::release);
        }
        copies.forEachInt(pool::release);
        copies.clear();
    }
}

package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Maps keys to values, both byte strings, in the keys' unsigned order. A key's first byte is the row's type. Rows are
 * packed into pages outside the heap. The pages take at most about 1.6 times the largest size that the rows have had.
 */
public final class RowMap {
    /** Hears of changes before they are applied, and must not use the map then. */
    public interface Listener {
        /** An effect of a {@link TableEntry} with the key at this offset. */
        void onRow(byte operation, DirectBuffer key, int offset);

        void onAllRows();
    }

    /** What a row counts in {@link #bytes} beside its key and value. */
    public static final int ROW_OVERHEAD = Page.ROW_OVERHEAD;

    /** The size of a {@link RowKind#EXTRA_ID_SLOT} together with the row of its ID. */
    public static final int EXTRA_ID_BYTES = 104;

    private static final int HINT_BITS = 14;
    /** A hint is a page number followed by a slot. Even the smallest rows leave a page with fewer slots than this allows. */
    private static final int SLOT_BITS = 10;

    /** Pages that one split may compact. */
    private static final int COMPACTED_PAGES = 16;

    /** A search takes about as long as this many moves to the next row. */
    private static final int SEARCH_STEPS = 8;

    private static final int SAMPLED_PAGES = 32;
    private static final int PROGRESS_ROWS = 8192;

    final PagePool pool;
    /** The IDs of the pages, in the order of their keys. None is empty. */
    private final IntArrayList pages = new IntArrayList();
    /** The {@link Page#prefix} of each page's first key, so that a search touches only the page that it ends in. */
    private final LongArrayList prefixes = new LongArrayList();

    private final int[] countsByType = new int[256];
    private final long[] bytesByType = new long[256];
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Page view = new Page();
    private final Page secondView = new Page();
    private final Row found = new Row();
    private final Row ahead = new Row();
    /**
     * Where a key or a similar one was last looked for. This spares every member two binary searches per append. A hint
     * is verified before it is used, so moving a row need not update it.
     */
    private int[] hints = {};

    private @Nullable Listener listener;
    private int keyLength;
    private long keyPrefix;
    private long bytes;
    private long version;
    private final long[] changesByType = new long[256];
    private long singleChanges;
    private long steps;
    private int visits;
    Runnable onProgress = () -> {};
    private int nextCompacted;

    /** Where the last search has ended. It is verified before it is used. */
    private int lastPage;

    /** The slot of {@link #lastPage} for the key that {@link #find} has just missed. It is negative if that is unknown. */
    private int insertionSlot;

    RowMap(final NativeMemory memory) {
        this(memory::allocate);
    }

    RowMap(final IntFunction<UnsafeBuffer> memory) {
        pool = new PagePool(memory);
    }

    static RowMap onHeap() {
        return new RowMap(length -> new UnsafeBuffer(new byte[length]));
    }

    /** Valid until the next call. */
    private Page page(final int number) {
        return pool.wrap(pages.getInt(number), view);
    }

    /** Like {@link #page}, for the other one of two pages. */
    private Page secondPage(final int number) {
        return pool.wrap(pages.getInt(number), secondView);
    }

    /** Moves {@code row} to the row with this key. Returns false if there is none. */
    public boolean find(final DirectBuffer source, final int offset, final int length, final Row row) {
        insertionSlot = -1;
        if (pages.isEmpty()) {
            return false;
        }
        setKey(source, offset, length);
        final int hint = hintOfKey();
        int page = hints[hint] >>> SLOT_BITS;
        int slot = hints[hint] & ((1 << SLOT_BITS) - 1);
        if (!isKeyAt(page, slot)) {
            lastPage = startsWithPrefix(page) ? page : lastPage;
            page = pageOfKey();
            slot = slotOfKey(page);
            if (slot >= 0 || insertionSlot >= 0) {
                hints[hint] = page << SLOT_BITS | Math.max(slot, insertionSlot);
            }
        }
        return slot >= 0 && moveTo(page, slot, row);
    }

    /** The keys of a group's rows have their first two words in common, and those of nearby messages also the third. */
    private int hintOfKey() {
        final long third = keyLength < 3 * Long.BYTES ? 0 : key.getLong(2 * Long.BYTES);
        return (int) (((keyPrefix * Page.MIXER + third) * Page.MIXER) >>> (Long.SIZE - HINT_BITS));
    }

    private boolean startsWithPrefix(final int page) {
        return page < pages.size() && prefixes.getLong(page) == keyPrefix;
    }

    /**
     * Returns a negative number if the key is absent. Rows with a common prefix, such as a queue's, come and go quickly and stay
     * in the CPU's cache. For them, a binary search is the faster one, and it also shows where to insert.
     */
    private int slotOfKey(final int page) {
        if (!startsWithPrefix(page)) {
            return page(page).find(key, keyLength);
        }
        final int slot = page(page).search(key, keyLength);
        insertionSlot = -slot - 1;
        return slot;
    }

    private boolean isKeyAt(final int page, final int slot) {
        // In a large table, most hints are those of other keys. The prefixes show that without reading the page.
        return page < pages.size()
                && isBelow(keyPrefix, prefixes.getLong(page)) == 0
                && (page + 1 == pages.size() || isBelow(prefixes.getLong(page + 1), keyPrefix) == 0)
                && slot < page(page).count()
                && view.compare(slot, key, keyLength) == 0;
    }

    /** -1 if {@code a} is below {@code b}, both unsigned, and otherwise 0. A branch would be unpredictable. */
    private static int isBelow(final long a, final long b) {
        return (int) (((~a & b) | ((~a | b) & (a - b))) >> (Long.SIZE - 1));
    }

    /** Moves {@code row} to the first row whose key is greater than this one. Returns false if there is none. */
    public boolean findAfter(final DirectBuffer source, final int offset, final int length, final Row row) {
        if (pages.isEmpty()) {
            return false;
        }
        setKey(source, offset, length);
        final int page = pageOfKey();
        final int slot = page(page).search(key, keyLength);
        return moveTo(page, slot >= 0 ? slot + 1 : -slot - 1, row);
    }

    /** Visits all rows of a type. The visitor must not change the map. */
    public void forEach(final byte type, final Consumer<Row> visitor) {
        final Row row = new Row();
        for (boolean has = findType(type, row); has; has = nextOfType(type, row)) {
            visitor.accept(row);
        }
    }

    /** Moves {@code row} to the first wanted row of a type. Returns false if there is none. */
    public boolean findFirst(final byte type, final Predicate<Row> isWanted, final Row row) {
        boolean has = count(type) > 0 && findType(type, row);
        while (has && !isWanted.test(row)) {
            has = nextOfType(type, row);
        }
        return has;
    }

    private boolean findType(final byte type, final Row row) {
        return findAfter(new UnsafeBuffer(new byte[] {type}), 0, 1, row)
                && row.buffer().getByte(row.keyOffset()) == type;
    }

    private boolean nextOfType(final byte type, final Row row) {
        return next(row) && row.buffer().getByte(row.keyOffset()) == type;
    }

    /** Moves {@code row} to the next row. Returns false after the last one. */
    public boolean next(final Row row) {
        onVisit();
        return moveTo(row.page, row.slot + 1, row);
    }

    void onVisit() {
        steps++;
        if (++visits % PROGRESS_ROWS == 0) {
            onProgress.run();
        }
    }

    private boolean moveTo(final int page, final int slot, final Row row) {
        if (slot < page(page).count()) {
            row.wrap(view, page, slot);
            return true;
        }
        return page + 1 < pages.size() && moveTo(page + 1, 0, row);
    }

    private void setKey(final DirectBuffer source, final int offset, final int length) {
        steps += SEARCH_STEPS;
        key.putBytes(0, source, offset, length);
        keyLength = length;
        keyPrefix = Page.prefix(key, 0, length);
    }

    /** The last page that starts at or before {@link #key}, or else the first. */
    private int pageOfKey() {
        if (!isOnPage(lastPage)) {
            lastPage = searchPages();
        }
        return lastPage;
    }

    /** A search must read each page that it visits among those with the key's prefix. Such keys often follow each other closely. */
    private boolean isOnPage(final int page) {
        return page > 0
                && startsWithPrefix(page)
                && page(page).compare(0, key, keyLength) <= 0
                && (page + 1 == pages.size()
                        || prefixes.getLong(page + 1) != keyPrefix
                        || page(page + 1).compare(0, key, keyLength) > 0);
    }

    private int searchPages() {
        int low = 0;
        for (int candidates = pages.size(); candidates > 1; candidates -= candidates / 2) {
            final int half = candidates / 2;
            final long prefix = prefixes.getLong(low + half);
            if (prefix != keyPrefix) {
                low += half & isBelow(prefix, keyPrefix);
            } else if (page(low + half).compare(0, key, keyLength) <= 0) {
                low += half;
            }
        }
        return low;
    }

    /** Inserts or replaces the row whose key and value are at the start of a buffer. */
    void put(final DirectBuffer row, final int length, final int valueLength) {
        apply(TableEntry.PUT, row, 0, length, valueLength);
    }

    /** Applies an effect of a {@link TableEntry}. The value directly follows the key in {@code source}. */
    void apply(
            final byte operation,
            final DirectBuffer source,
            final int offset,
            final int length,
            final int valueLength) {
        if (operation == TableEntry.CLEAR) {
            clear(source, offset, length, null);
            return;
        }
        if (listener != null) {
            listener.onRow(operation, source, offset);
        }
        final boolean exists = find(source, offset, length, found);
        if (operation == TableEntry.PATCH) {
            if (exists && valueLength <= found.valueLength()) {
                found.patch(source, offset + length, valueLength);
            }
            return;
        }
        version++;
        singleChanges++;
        changesByType[Byte.toUnsignedInt(source.getByte(offset))]++;
        if (exists && operation == TableEntry.PUT && replace(source, offset, valueLength)) {
            return;
        }
        if (exists) {
            remove(found);
        }
        if (operation == TableEntry.PUT) {
            insert(source, offset, length, valueLength);
        }
    }

    /** Replaces the found row within its page, which needs no search. Returns false if it does not fit. */
    private boolean replace(final DirectBuffer source, final int offset, final int valueLength) {
        final Page page = page(found.page);
        final int growth = valueLength - found.valueLength();
        if (growth == 0) {
            found.patch(source, offset + found.keyLength(), valueLength);
            return true;
        }
        if (!page.hasRoom(growth)) {
            return false;
        }
        page.remove(found.slot);
        page.insert(found.slot, source, offset, found.keyLength(), valueLength);
        addBytes(growth);
        if (growth < 0 && !mergeWithNext(found.page)) {
            mergeWithNext(found.page - 1);
        }
        return true;
    }

    /** Must follow a {@link #find} of the same key. */
    private void insert(final DirectBuffer source, final int offset, final int length, final int valueLength) {
        if (pages.isEmpty()) {
            pages.addInt(pool.take(view));
            prefixes.addLong(0);
            hints = hints.length == 0 ? new int[1 << HINT_BITS] : hints;
        }
        final int rowBytes = Page.ROW_OVERHEAD + length + valueLength;
        setKey(source, offset, length);
        int number = insertionSlot < 0 ? pageOfKey() : lastPage;
        final boolean isSplit = !page(number).hasRoom(rowBytes);
        if (isSplit) {
            split(number, view.middleSlot());
            number += secondView.compare(0, key, length) < 0 ? 1 : 0;
        }
        final Page page = page(number);
        final int slot = insertionSlot < 0 || isSplit ? -page.search(key, length) - 1 : insertionSlot;
        page.insert(slot, source, offset, length, valueLength);
        prefixes.setLong(number, page.firstPrefix());
        countsByType[Byte.toUnsignedInt(key.getByte(0))]++;
        addBytes(rowBytes);
        if (isSplit && (pages.size() - 2L) * Page.BYTES > bytes + bytes / 2) {
            compact();
        }
    }

    /**
     * Tries to free a page, by moving rows to the previous page. It continues where it last stopped. Without it, loading a
     * checkpoint would leave all pages half empty, and deletions even emptier.
     */
    private void compact() {
        for (int i = 0; i < COMPACTED_PAGES; i++, nextCompacted++) {
            nextCompacted = nextCompacted + 1 < pages.size() ? nextCompacted : 0;
            final Page next = page(nextCompacted + 1);
            next.fill(secondPage(nextCompacted));
            if (next.count() == 0) {
                removePage(nextCompacted + 1);
                return;
            }
            prefixes.setLong(nextCompacted + 1, next.firstPrefix());
        }
    }

    private void remove(final Row row) {
        countsByType[Byte.toUnsignedInt(key.getByte(0))]--;
        addBytes(-(Page.ROW_OVERHEAD + row.keyLength() + row.valueLength()));
        final Page page = page(row.page);
        page.remove(row.slot);
        if (page.count() == 0) {
            removePage(row.page);
            return;
        }
        prefixes.setLong(row.page, page.firstPrefix());
        if (!mergeWithNext(row.page)) {
            mergeWithNext(row.page - 1);
        }
    }

    private boolean mergeWithNext(final int page) {
        if (page < 0
                || page + 1 >= pages.size()
                || page(page).usedBytes() + page(page + 1).usedBytes() > Page.BYTES / 2) {
            return false;
        }
        page(page + 1).moveTo(secondPage(page), 0);
        removePage(page + 1);
        return true;
    }

    private void removePage(final int page) {
        prefixes.removeAt(page);
        pool.release(pages.removeAt(page));
    }

    /** Deletes the rows with a prefix. It drops all but two of their pages whole, because there may be millions of rows. */
    void clear(final DirectBuffer source, final int offset, final int length, final @Nullable ClearedRows kept) {
        if (listener != null) {
            listener.onRow(TableEntry.CLEAR, source, offset);
        }
        version++;
        while ((find(source, offset, length, found) || findAfter(source, offset, length, found)) && hasPrefix(found)) {
            int end = found.page + 1;
            while (end + 1 < pages.size() && moveTo(end + 1, 0, ahead) && hasPrefix(ahead)) {
                end++;
            }
            if (end > found.page + 1) {
                dropPages(found.page + 1, end, kept);
            }
            if (kept != null) {
                kept.add(found);
            }
            remove(found);
        }
    }

    /** Whether a row's key starts with {@link #key}. */
    private boolean hasPrefix(final Row row) {
        int same = 0;
        while (same < Math.min(keyLength, row.keyLength())
                && row.buffer().getByte(row.keyOffset() + same) == key.getByte(same)) {
            same++;
        }
        return same == keyLength;
    }

    /** All their rows must have the type of {@link #key}. */
    private void dropPages(final int from, final int to, final @Nullable ClearedRows kept) {
        final IntArrayList dropped = new IntArrayList();
        for (int number = from; number < to; number++) {
            countsByType[Byte.toUnsignedInt(key.getByte(0))] -= page(number).count();
            addBytes(-page(number).usedBytes());
            dropped.addInt(pages.getInt(number));
        }
        if (kept == null) {
            dropped.forEachInt(pool::release);
        } else {
            kept.addRun(dropped);
        }
        for (int number = to; number < pages.size(); number++) {
            pages.setInt(number - (to - from), pages.getInt(number));
            prefixes.setLong(number - (to - from), prefixes.getLong(number));
        }
        for (int number = from; number < to; number++) {
            prefixes.removeAt(pages.size() - 1);
            pages.removeAt(pages.size() - 1);
        }
    }

    /** Reverses {@link #dropPages}. No present key may lie between the first and the last of theirs. */
    void insertPages(final IntArrayList run) {
        version++;
        pool.wrap(run.getInt(0), view);
        setKey(view.buffer(), view.keyOffset(0), view.keyLength(0));
        final int from = pages.isEmpty() ? 0 : splitAtKey();
        for (int i = 0; i < run.size(); i++) {
            pages.addInt(0);
            prefixes.addLong(0);
        }
        for (int number = pages.size() - 1; number >= from + run.size(); number--) {
            pages.setInt(number, pages.getInt(number - run.size()));
            prefixes.setLong(number, prefixes.getLong(number - run.size()));
        }
        for (int i = 0; i < run.size(); i++) {
            pages.setInt(from + i, run.getInt(i));
            final Page page = page(from + i);
            prefixes.setLong(from + i, page.firstPrefix());
            countsByType[Byte.toUnsignedInt(key.getByte(0))] += page.count();
            addBytes(page.usedBytes());
        }
    }

    /** Makes the rows after {@link #key}, which is absent, start a page. Returns its number. */
    private int splitAtKey() {
        final int number = pageOfKey();
        final int slot = -page(number).search(key, keyLength) - 1;
        if (slot > 0 && slot < view.count()) {
            split(number, slot);
        }
        return slot == 0 ? number : number + 1;
    }

    /** Leaves the new page in {@link #secondView}. */
    private void split(final int number, final int slot) {
        pages.addInt(number + 1, pool.take(secondView));
        page(number).moveTo(secondView, slot);
        prefixes.addLong(number + 1, secondView.firstPrefix());
    }

    /** Sets what runs at intervals while rows are scanned. It must not use the map. */
    public void duringScans(final Runnable action) {
        onProgress = action;
    }

    /** Tells the listener of a row as if it had changed. */
    public void announce(final DirectBuffer rowKey) {
        if (listener != null) {
            listener.onRow(TableEntry.PATCH, rowKey, 0);
        }
    }

    public void listen(final @Nullable Listener newListener) {
        listener = newListener;
    }

    void clear() {
        if (listener != null) {
            listener.onAllRows();
        }
        pool.releaseAll();
        pages.clear();
        prefixes.clear();
        Arrays.fill(countsByType, 0);
        Arrays.fill(bytesByType, 0);
        bytes = 0;
        version++;
    }

    /** Number of rows whose key starts with this byte. */
    public int count(final byte type) {
        return countsByType[Byte.toUnsignedInt(type)];
    }

    /** For rows with the type of {@link #key}. */
    private void addBytes(final int added) {
        bytes += added;
        bytesByType[Byte.toUnsignedInt(key.getByte(0))] += added;
    }

    /** Size of the rows whose key starts with this byte. */
    public long bytes(final byte type) {
        return bytesByType[Byte.toUnsignedInt(type)];
    }

    /** Total size of the rows. */
    public long bytes() {
        return bytes;
    }

    /** The part of that which {@code table-bytes} limits. Failure records and extra idempotent IDs have budgets of their own. */
    public long limitedBytes() {
        return bytes - bytes(RowKind.FAILURE.type) - extraIdBytes();
    }

    public long extraIdBytes() {
        return (long) count(RowKind.EXTRA_ID_SLOT.type) * EXTRA_ID_BYTES;
    }

    /** The size of the rows whose key starts with these bytes. If they fill many pages, it is estimated from a sample. */
    public long bytesWithPrefix(final DirectBuffer prefix, final int length) {
        if (pages.isEmpty()) {
            return 0;
        }
        setKey(prefix, 0, length);
        final int first = pageOfKey();
        long sum = -bytesBeforeKey(first);
        key.setMemory(length, key.capacity() - length, (byte) 0xFF);
        keyLength = key.capacity();
        keyPrefix = Page.prefix(key, 0, keyLength);
        final int count = pageOfKey() - first;
        sum += bytesBeforeKey(first + count);
        final int samples = Math.min(count, SAMPLED_PAGES);
        long sampled = 0;
        for (int i = 0; i < samples; i++) {
            sampled += page(first + i * count / samples).usedBytes();
        }
        return Math.min(bytes, sum + sampled * count / Math.max(1, samples));
    }

    private int bytesBeforeKey(final int page) {
        final int slot = page(page).search(key, keyLength);
        return view.bytesBefore(slot < 0 ? -slot - 1 : slot);
    }

    /** A measure of all its work so far. A step is one move to the next row. */
    public long steps() {
        return steps;
    }

    /** Changes whenever rows may have moved, which a patch never causes. */
    public long version() {
        return version;
    }

    /** Like {@link #version()}, but it stays the same when a single row of another type changes. */
    public long version(final byte type) {
        return version - singleChanges + changesByType[Byte.toUnsignedInt(type)];
    }
}

package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * Maps keys to values, both byte strings, in the keys' unsigned order. A key's first byte is the row's type. Rows are
 * packed into pages, so that the garbage collector sees few objects, and only a page split allocates.
 */
public final class RowMap {
    private static final int HINT_BITS = 14;
    /** A hint is a page number followed by a slot. Even the smallest rows leave a page with fewer slots than this allows. */
    private static final int SLOT_BITS = 10;

    /** None is empty. */
    private final List<Page> pages = new ArrayList<>();
    /** The {@link Page#prefix} of each page's first key, so that a search touches only the page that it ends in. */
    private final LongArrayList prefixes = new LongArrayList();

    private final int[] countsByType = new int[256];
    private final byte[] key = new byte[TableEntry.MAX_ROW_BYTES];
    private final Row found = new Row();
    /**
     * Where a key was last found, by a hash of its prefix. This spares every member two binary searches per append. A hint
     * is verified before it is used, so moving a row need not update it.
     */
    private int[] hints = {};

    private int keyLength;
    private long keyPrefix;
    private long bytes;
    private long version;

    RowMap() {}

    /** Moves {@code row} to the row with this key. Returns false if there is none. */
    public boolean find(final DirectBuffer source, final int offset, final int length, final Row row) {
        if (pages.isEmpty()) {
            return false;
        }
        setKey(source, offset, length);
        final int hint = (int) ((keyPrefix * 0x9E37_79B9_7F4A_7C15L) >>> (Long.SIZE - HINT_BITS));
        int page = hints[hint] >>> SLOT_BITS;
        int slot = hints[hint] & ((1 << SLOT_BITS) - 1);
        if (!isKeyAt(page, slot)) {
            page = pageOfKey();
            slot = pages.get(page).search(key, keyLength);
            if (slot < 0) {
                return false;
            }
            hints[hint] = page << SLOT_BITS | slot;
        }
        return moveTo(page, slot, row);
    }

    private boolean isKeyAt(final int page, final int slot) {
        return page < pages.size()
                && slot < pages.get(page).count()
                && pages.get(page).compare(slot, key, keyLength) == 0;
    }

    /** Moves {@code row} to the first row whose key is greater than this one. Returns false if there is none. */
    public boolean findAfter(final DirectBuffer source, final int offset, final int length, final Row row) {
        if (pages.isEmpty()) {
            return false;
        }
        setKey(source, offset, length);
        final int page = pageOfKey();
        final int slot = pages.get(page).search(key, keyLength);
        return moveTo(page, slot >= 0 ? slot + 1 : -slot - 1, row);
    }

    /** Moves {@code row} to the next row. Returns false after the last one. */
    public boolean next(final Row row) {
        return moveTo(row.page, row.slot + 1, row);
    }

    private boolean moveTo(final int page, final int slot, final Row row) {
        if (slot < pages.get(page).count()) {
            row.wrap(pages.get(page), page, slot);
            return true;
        }
        return page + 1 < pages.size() && moveTo(page + 1, 0, row);
    }

    private void setKey(final DirectBuffer source, final int offset, final int length) {
        source.getBytes(offset, key, 0, length);
        keyLength = length;
        keyPrefix = Page.prefix(key, 0, length);
    }

    /** The last page that starts at or before {@link #key}, or else the first. */
    private int pageOfKey() {
        int low = 1;
        int high = pages.size() - 1;
        while (low <= high) {
            final int middle = (low + high) >>> 1;
            final int order = Long.compareUnsigned(prefixes.getLong(middle), keyPrefix);
            if (order < 0 || (order == 0 && pages.get(middle).compare(0, key, keyLength) <= 0)) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low - 1;
    }

    /** Applies an effect of a {@link TableEntry}. The value directly follows the key in {@code source}. */
    void apply(
            final byte operation,
            final DirectBuffer source,
            final int offset,
            final int length,
            final int valueLength) {
        if (operation == TableEntry.CLEAR) {
            clear(source.getByte(offset));
            return;
        }
        final boolean exists = find(source, offset, length, found);
        if (operation == TableEntry.PATCH) {
            if (exists && valueLength <= found.valueLength()) {
                found.patch(source, offset + length, valueLength);
            }
            return;
        }
        version++;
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
        final Page page = pages.get(found.page);
        final int growth = valueLength - found.valueLength();
        if (page.usedBytes() + growth > Page.BYTES) {
            return false;
        }
        page.remove(found.slot);
        page.insert(found.slot, source, offset, found.keyLength(), valueLength);
        bytes += growth;
        if (growth < 0 && !mergeWithNext(found.page)) {
            mergeWithNext(found.page - 1);
        }
        return true;
    }

    private void insert(final DirectBuffer source, final int offset, final int length, final int valueLength) {
        if (pages.isEmpty()) {
            pages.add(new Page());
            prefixes.addLong(0);
            hints = hints.length == 0 ? new int[1 << HINT_BITS] : hints;
        }
        final int rowBytes = Page.ROW_OVERHEAD + length + valueLength;
        setKey(source, offset, length);
        int number = pageOfKey();
        if (pages.get(number).usedBytes() + rowBytes > Page.BYTES) {
            final Page upper = new Page();
            pages.get(number).moveTo(upper, pages.get(number).middleSlot());
            pages.add(number + 1, upper);
            prefixes.addLong(number + 1, upper.firstPrefix());
            number += upper.compare(0, key, length) < 0 ? 1 : 0;
        }
        final Page page = pages.get(number);
        page.insert(-page.search(key, length) - 1, source, offset, length, valueLength);
        prefixes.setLong(number, page.firstPrefix());
        countsByType[Byte.toUnsignedInt(key[0])]++;
        bytes += rowBytes;
    }

    private void remove(final Row row) {
        countsByType[Byte.toUnsignedInt(key[0])]--;
        bytes -= Page.ROW_OVERHEAD + row.keyLength() + row.valueLength();
        final Page page = pages.get(row.page);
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
                || pages.get(page).usedBytes() + pages.get(page + 1).usedBytes() > Page.BYTES / 2) {
            return false;
        }
        removePage(page + 1).moveTo(pages.get(page), 0);
        return true;
    }

    private Page removePage(final int page) {
        prefixes.removeAt(page);
        return pages.remove(page);
    }

    /** Drops whole pages where it can, because there may be millions of rows. */
    private void clear(final byte type) {
        int kept = 0;
        for (int number = 0; number < pages.size(); number++) {
            final Page page = pages.get(number);
            bytes -= page.usedBytes();
            if (page.type(0) == type && page.type(page.count() - 1) == type) {
                continue;
            }
            if (Byte.compareUnsigned(page.type(0), type) <= 0) {
                for (int slot = page.count() - 1;
                        slot >= 0 && Byte.compareUnsigned(page.type(slot), type) >= 0;
                        slot--) {
                    if (page.type(slot) == type) {
                        page.remove(slot);
                    }
                }
            }
            bytes += page.usedBytes();
            pages.set(kept, page);
            prefixes.setLong(kept++, page.firstPrefix());
        }
        while (pages.size() > kept) {
            removePage(pages.size() - 1);
        }
        countsByType[Byte.toUnsignedInt(type)] = 0;
        version++;
    }

    void clear() {
        pages.clear();
        prefixes.clear();
        Arrays.fill(countsByType, 0);
        bytes = 0;
        version++;
    }

    /** Number of rows whose key starts with this byte. */
    public int count(final byte type) {
        return countsByType[Byte.toUnsignedInt(type)];
    }

    /** Total size of the rows. */
    public long bytes() {
        return bytes;
    }

    /** Changes whenever rows may have moved, which a patch never causes. */
    public long version() {
        return version;
    }
}

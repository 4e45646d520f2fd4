package io.quorumlog.log;

import io.quorumlog.log.format.RecordStream;

/**
 * A reader's position in the log: the next index to read and the position of the preceding entry, which lets sequential
 * reads avoid a search. Mutable and owned by a single reader.
 */
public final class EntryCursor {
    private long index;
    private long passedBytes;
    /** Position of the entry before {@link #index}, or {@link RecordStream#NONE} if a search is needed. */
    private long position = RecordStream.NONE;
    /** The {@link EntryIndex} generation in which the position was found. Truncation invalidates the position. */
    private long generation;

    /** Creates a cursor that reads {@code index} next. */
    public EntryCursor(final long index) {
        this.index = index;
    }

    /** Moves the cursor so that it reads {@code index} next. */
    public void seek(final long index) {
        if (index != this.index) {
            this.index = index;
            position = RecordStream.NONE;
        }
    }

    void seek(final EntryCursor other) {
        index = other.index;
        position = other.position;
        generation = other.generation;
    }

    /** Index of the next entry to read. */
    public long index() {
        return index;
    }

    /** Position of the entry before {@link #index()}, or {@link RecordStream#NONE} if unknown. */
    long position(final long currentGeneration) {
        return generation == currentGeneration ? position : RecordStream.NONE;
    }

    /** Moves past the entry at {@link #index()}, which was found at {@code entryPosition} in the given generation. */
    void advance(final long currentGeneration, final long entryPosition) {
        generation = currentGeneration;
        position = entryPosition;
        index++;
    }

    @Override
    public String toString() {
        return "before " + index;
    }

    /** How many bytes of other entries the searches for client entries have read with this cursor, in total. */
    public long passedBytes() {
        return passedBytes;
    }

    void addPassed(final long bytes) {
        passedBytes += bytes;
    }
}

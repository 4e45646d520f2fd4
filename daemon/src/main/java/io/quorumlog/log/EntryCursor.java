package io.quorumlog.log;

import io.quorumlog.log.format.RecordStream;

/**
 * One reader's place in the log: the index that it reads next, and the position of the entry before. With that position
 * the log goes on without a search. Mutable, owned by its reader.
 */
public final class EntryCursor {
    private long index;
    /**
     * Position of the entry before {@link #index}; {@link RecordStream#NONE} if the next entry must be searched for.
     */
    private long position = RecordStream.NONE;
    /** The index's generation when the position was found. Any superseding makes the position invalid. */
    private long generation;

    /** Starts before the entry at {@code index}. */
    public EntryCursor(final long index) {
        this.index = index;
    }

    /** Moves before the entry at {@code index}. */
    public void seek(final long index) {
        if (index != this.index) {
            this.index = index;
            position = RecordStream.NONE;
        }
    }

    /** Moves to the place of another cursor. */
    void seek(final EntryCursor other) {
        index = other.index;
        position = other.position;
        generation = other.generation;
    }

    /** Index of the entry that is read next. */
    public long index() {
        return index;
    }

    /** Position of the entry before {@link #index()}; {@link RecordStream#NONE} if it is not known. */
    long position(final long currentGeneration) {
        return generation == currentGeneration ? position : RecordStream.NONE;
    }

    /** Moves behind the entry at {@link #index()}, which was found at {@code entryPosition} in this generation. */
    void advance(final long currentGeneration, final long entryPosition) {
        generation = currentGeneration;
        position = entryPosition;
        index++;
    }

    @Override
    public String toString() {
        return "before " + index;
    }
}

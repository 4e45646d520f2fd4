package io.quorumlog.stream.index;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Steps through the result of {@link StreamReader#fields}, without copying it. It starts before the first field. */
public final class FieldCursor {
    private final DirectBuffer fields;
    private final UnsafeBuffer name = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    private int end;

    public FieldCursor(final DirectBuffer fields) {
        this.fields = fields;
        end = MessageFields.start(fields);
    }

    /** Returns false after the last field. */
    public boolean next() {
        if (end >= fields.capacity()) {
            return false;
        }
        final int valueAt = MessageFields.readWord(fields, end, name);
        end = MessageFields.readWord(fields, valueAt, value);
        return true;
    }

    /** Moves on, and returns whether that field exists and has this name. */
    public boolean nextIs(final DirectBuffer wanted) {
        return next() && is(wanted);
    }

    public FieldCursor skip(final int count) {
        for (int i = 0; i < count; i++) {
            next();
        }
        return this;
    }

    public boolean is(final DirectBuffer wanted) {
        return name.compareTo(wanted) == 0;
    }

    /** It changes with the next move. */
    public DirectBuffer name() {
        return name;
    }

    /** It changes with the next move. */
    public DirectBuffer value() {
        return value;
    }

    /** The offset after the current field. */
    public int end() {
        return end;
    }
}

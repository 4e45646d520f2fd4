package io.quorumlog.stream.failure;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** A reason or a stack, and the hash under which a group stores it. */
final class FailureText {
    /** The lowest bits of a hash tell the kind. No hash is therefore 0, and a reason's count includes no stacks. */
    private static final int KIND_BITS = 3;

    private static final int REASON = 1;
    private static final int STACK = 2;

    final byte[] bytes;
    final long hash;

    /** The hash need not resist attacks, because only a group's own consumers could cause a collision in it. */
    private FailureText(final byte[] bytes, final int kind) {
        this.bytes = bytes;
        final CRC32C high = new CRC32C();
        final CRC32 low = new CRC32();
        high.update(bytes);
        low.update(bytes);
        hash = ((high.getValue() << Integer.SIZE | low.getValue()) & ~KIND_BITS) | kind;
    }

    static FailureText reason(final byte[] bytes) {
        return new FailureText(bytes, REASON);
    }

    static FailureText stack(final byte[] bytes) {
        return new FailureText(bytes, STACK);
    }
}

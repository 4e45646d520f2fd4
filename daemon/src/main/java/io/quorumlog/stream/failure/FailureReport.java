package io.quorumlog.stream.failure;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What an XNACK says about the attempts that it fails. */
public final class FailureReport {
    static final int MAX_REASON_BYTES = 1024;
    static final int MAX_STACK_BYTES = 8 * 1024;

    final FailureText reason;
    final @Nullable FailureText stack;
    final long limit;

    /** Cuts long texts. An empty stack and a limit of 0 mean that there is none. */
    public FailureReport(final byte[] reason, final byte[] stack, final long limit) {
        this.reason = FailureText.reason(cut(reason, MAX_REASON_BYTES));
        this.stack = stack.length == 0 ? null : FailureText.stack(cut(stack, MAX_STACK_BYTES));
        this.limit = limit;
    }

    public byte[] reason() {
        return reason.bytes;
    }

    /** It does not end inside a UTF-8 character, which a consumer could not decode. */
    private static byte[] cut(final byte[] text, final int most) {
        if (text.length <= most) {
            return text;
        }
        int length = most;
        while (length > most - 3 && (text[length] & 0xC0) == 0x80) {
            length--;
        }
        return Arrays.copyOf(text, length);
    }
}

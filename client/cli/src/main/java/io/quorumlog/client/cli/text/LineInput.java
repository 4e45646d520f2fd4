package io.quorumlog.client.cli.text;

import io.quorumlog.client.QuorumLogClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Lines as bytes, ended by LF or CR LF; the last one may lack its ending. Bounded by what an entry may hold. A
 * byte-order mark in front of the first line is skipped.
 */
public final class LineInput {
    /** Stands for a line that is too long, which has been skipped. */
    public static final byte[] TOO_LONG = new byte[0];

    public static final int MAX_LINE_BYTES = QuorumLogClient.MAX_PAYLOAD_BYTES + 64 * 1024;

    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private static final byte[] APPEND = {'a', 'p', 'p', 'e', 'n', 'd', ' '};

    private final InputStream in;
    private final byte[] chunk = new byte[64 * 1024];
    private int next; // of chunk
    private int end;
    private byte[] line = new byte[256];
    private int length;
    private boolean hasBegun;
    private boolean hasEnded; // a line, with LF
    private byte lastByte; // of the first line, as far as it was looked at
    private boolean isParted; // by a CR within the first line

    public LineInput(InputStream in) {
        this.in = in;
    }

    /**
     * The next line without its ending, {@link #TOO_LONG}, or null at the end.
     *
     * @throws IOException also if the input is UTF-16, or its lines end with CR alone. No line was returned before
     *     that.
     */
    public byte[] next() throws IOException {
        if (!hasBegun) {
            hasBegun = true;
            checkBeginning();
        }
        length = 0;
        boolean tooLong = false;
        boolean any = false;
        while (true) {
            if (next == end) {
                end = in.read(chunk);
                next = 0;
                if (end < 0) {
                    end = 0;
                    if (!hasEnded && isParted) {
                        throw new IOException("its lines end with CR alone, as on old Macs; convert them to LF:"
                                + " tr '\\r' '\\n' <FILE");
                    }
                    return any ? result(tooLong) : null;
                }
            }
            any = true;
            int lf = next;
            while (lf < end && chunk[lf] != '\n') {
                isParted |= !hasEnded && lastByte == '\r';
                lastByte = chunk[lf];
                lf++;
            }
            tooLong = tooLong || length + (lf - next) > MAX_LINE_BYTES;
            if (!tooLong) {
                take(lf);
            }
            next = Math.min(lf + 1, end);
            if (lf < end) {
                boolean isFirst = !hasEnded;
                hasEnded = true;
                return isFirst ? withoutMark(result(tooLong)) : result(tooLong);
            }
        }
    }

    /**
     * Skips the byte-order mark that programs on Windows put in front of a text, and refuses UTF-16, in which some
     * write all of it.
     */
    private void checkBeginning() throws IOException {
        while (end < BYTE_ORDER_MARK.length) {
            int count = in.read(chunk, end, chunk.length - end);
            if (count < 0) {
                break;
            }
            end += count;
            if (chunk[0] != BYTE_ORDER_MARK[0] && end > 1) {
                break;
            }
        }
        boolean isUtf16 = end > 1
                && (chunk[0] == 0
                        || chunk[1] == 0
                        || chunk[0] == (byte) 0xFF && chunk[1] == (byte) 0xFE
                        || chunk[0] == (byte) 0xFE && chunk[1] == (byte) 0xFF);
        if (isUtf16) {
            throw utf16();
        }
        if (end >= BYTE_ORDER_MARK.length && Arrays.equals(chunk, 0, 3, BYTE_ORDER_MARK, 0, 3)) {
            next = BYTE_ORDER_MARK.length;
        }
    }

    private static IOException utf16() {
        return new IOException("it is UTF-16, as written by PowerShell's >; save it as UTF-8, in PowerShell with"
                + " | Out-File -Encoding utf8 FILE");
    }

    /** Treats a mark likewise that stands behind the first command: {@code sed 's/^/append /'} has put that in front. */
    private byte[] withoutMark(byte[] first) throws IOException {
        int at = APPEND.length;
        if (first.length < at + 2 || !Arrays.equals(first, 0, at, APPEND, 0, at)) {
            return first;
        }
        int mark = (first[at] & 0xFF) << 8 | first[at + 1] & 0xFF;
        if (mark == 0xFFFE || mark == 0xFEFF) {
            throw utf16();
        }
        int behind = at + BYTE_ORDER_MARK.length;
        if (first.length < behind || !Arrays.equals(first, at, behind, BYTE_ORDER_MARK, 0, BYTE_ORDER_MARK.length)) {
            return first;
        }
        byte[] line = Arrays.copyOf(first, first.length - BYTE_ORDER_MARK.length);
        System.arraycopy(first, behind, line, at, first.length - behind);
        return line;
    }

    private void take(int lf) {
        int more = lf - next;
        if (length + more > line.length) {
            line = Arrays.copyOf(line, Math.max(2 * line.length, length + more));
        }
        System.arraycopy(chunk, next, line, length, more);
        length += more;
    }

    private byte[] result(boolean tooLong) {
        if (tooLong) {
            return TOO_LONG;
        }
        int whole = length > 0 && line[length - 1] == '\r' ? length - 1 : length;
        return Arrays.copyOf(line, whole);
    }
}

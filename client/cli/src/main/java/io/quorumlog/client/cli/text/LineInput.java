package io.quorumlog.client.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.encoding.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lines as bytes, ended by LF or CR LF; the last one may lack its ending. Bounded by what an entry may hold. A
 * byte-order mark is skipped before the first line, and before a payload or an argument in that line.
 */
public final class LineInput {
    /** Stands for a line that is too long, which has been skipped. */
    public static final byte[] TOO_LONG = new byte[0];

    public static final int MAX_LINE_BYTES = QuorumLogClient.MAX_PAYLOAD_BYTES + 64 * 1024;

    /** The start of a word or of a quoted word, whose first byte may be that of a mark. */
    private static final String BEFORE_MARK = " [\"']?(?=[\\xEF\\xFE\\xFF])";

    /** What {@code sed} puts before each line of a file, to make a payload or an argument of it. */
    private static final Pattern COMMAND =
            Pattern.compile("(?is)\\s*(?:append |(?!append)[a-z].*?(?: -- |" + BEFORE_MARK + "))");

    private static final String IS_UTF_16 =
            "it is UTF-16, as written by PowerShell's >; save it as UTF-8, in PowerShell with"
                    + " | Out-File -Encoding utf8 FILE";

    private final InputStream in;
    private final byte[] chunk = new byte[64 * 1024];
    private int next; // of chunk
    private int end;
    private byte[] line = new byte[256];
    private int length;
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
        boolean isFirst = !hasEnded;
        byte[] read = readLine();
        return isFirst && read != null && read != TOO_LONG ? withoutMarks(read) : read;
    }

    private byte[] readLine() throws IOException {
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
                hasEnded = true;
                return result(tooLong);
            }
        }
    }

    private static byte[] withoutMarks(byte[] first) throws IOException {
        String text = withoutMark(new String(first, ISO_8859_1));
        // No command has a zero byte at its start, but UTF-16 without a mark does.
        if (text.startsWith("\0") || text.startsWith("\0", 1)) {
            throw new IOException(IS_UTF_16);
        }
        Matcher command = COMMAND.matcher(text);
        if (command.lookingAt()) {
            text = command.group() + withoutMark(text.substring(command.end()));
        }
        return text.getBytes(ISO_8859_1);
    }

    /** Each character stands for one byte, because a payload need not be text. */
    private static String withoutMark(String bytes) throws IOException {
        SavedText saved = SavedText.of(bytes.getBytes(ISO_8859_1));
        if (!saved.charset().equals(UTF_8)) {
            throw new IOException(IS_UTF_16);
        }
        return new String(saved.bytes(), ISO_8859_1);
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

package io.quorumlog.client.cli.log;

import io.quorumlog.client.cli.text.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;

/**
 * The part of a line at the end of the output file that a killed tail has left there. The next tail prints that entry
 * again, as a whole.
 */
final class TornLine {
    private static final Path OUTPUT = Path.of("/proc/self/fd/1");
    private static final int LONGEST_BEGINNING = 32;
    private static final int PIECE_BYTES = 64 * 1024;

    /** How a line of ours begins, however little of it there is. */
    private static final Pattern BEGINNING =
            Pattern.compile("(?s)[0-9]{1,19}(\t.*)?|\\{(\"(i(n(d(e(x(\"(:.*)?)?)?)?)?)?)?)?");

    private TornLine() {}

    /** Cuts it off, if standard output is a file, and the system lets us see that. */
    static void cutOff() {
        if (!Files.isRegularFile(OUTPUT)) {
            return;
        }
        try (FileChannel file = FileChannel.open(OUTPUT, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long begin = endOfLastLine(file);
            ByteBuffer torn = ByteBuffer.allocate((int) Math.min(LONGEST_BEGINNING, file.size() - begin));
            file.read(torn, begin);
            if (BEGINNING
                    .matcher(new String(torn.array(), StandardCharsets.ISO_8859_1))
                    .matches()) {
                file.truncate(begin);
            }
        } catch (IOException e) {
            throw new CommandFailure("can't inspect the end of the output: " + e.getMessage());
        }
    }

    /** Position behind the last line feed; 0 if there is none. */
    static long endOfLastLine(FileChannel file) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        long end = file.size();
        while (end > 0) {
            long begin = Math.max(0, end - PIECE_BYTES);
            piece.clear().limit((int) (end - begin));
            while (piece.hasRemaining() && file.read(piece, begin + piece.position()) > 0) {
                // until the piece is whole
            }
            for (int i = piece.position() - 1; i >= 0; i--) {
                if (piece.get(i) == '\n') {
                    return begin + i + 1;
                }
            }
            end = begin;
        }
        return 0;
    }
}

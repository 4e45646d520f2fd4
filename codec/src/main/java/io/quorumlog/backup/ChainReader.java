package io.quorumlog.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.util.zip.CRC32C;

/** Reads and checks the batches of a chain. The first one is a snapshot if the log was trimmed. */
public final class ChainReader {
    static final int READ_BYTES = 256 * 1024;

    /** Gets each batch, and returns whether it wants more. */
    public interface Visitor {
        boolean visit(Batches batch) throws IOException;
    }

    private ChainReader() {}

    /** Reads the segments that start at or before an index. */
    public static void read(final Chain chain, final long lastIndex, final String activity, final Visitor visitor)
            throws IOException {
        final Batches batches = new Batches(0);
        final byte[] bytes = new byte[READ_BYTES];
        final long total = chain.bytes();
        long done = 0;
        try (ProgressLine progress = new ProgressLine()) {
            for (int number = 0;
                    number < chain.segments().size()
                            && chain.segments().get(number).firstIndex() <= lastIndex;
                    number++) {
                progress.show(activity + ": " + (done >> 20) + " of " + (total >> 20) + " MiB");
                if (!readSegment(chain, number, bytes, batches, visitor)) {
                    return;
                }
                done += chain.segments().get(number).bytes();
            }
        }
    }

    private static boolean readSegment(
            final Chain chain, final int number, final byte[] bytes, final Batches batches, final Visitor visitor)
            throws IOException {
        chain.checkSize(number);
        final Chain.Part part = chain.segments().get(number);
        final CRC32C crc = new CRC32C();
        boolean wantsMore = true;
        try (InputStream in = Files.newInputStream(chain.segmentFile(number))) {
            // Only the whole segment shows that it belongs to this chain.
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                crc.update(bytes, 0, length);
                if (wantsMore) {
                    batches.add(bytes, length);
                }
                while (wantsMore && batches.next()) {
                    wantsMore = visitor.visit(batches);
                }
            }
            if (crc.getValue() != part.checksum() || (wantsMore && batches.nextIndex() != part.lastIndex() + 1)) {
                throw new IOException("is damaged: it does not match the manifest");
            }
        } catch (FileSystemException e) {
            throw e;
        } catch (IOException e) {
            throw new BrokenChainException(chain.segmentFile(number) + ": " + e.getMessage(), chain, number);
        }
        return wantsMore;
    }
}

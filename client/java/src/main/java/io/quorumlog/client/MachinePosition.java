package io.quorumlog.client;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How far a replica has applied its log.
 *
 * @param id the last applied message
 * @param digest a checksum of all results up to that message
 */
@NullMarked
record MachinePosition(StreamId id, long digest) {
    static final MachinePosition NONE = new MachinePosition(StreamId.NONE, 0);

    /** Returns the position after the next message, whose commands have had these results. */
    MachinePosition after(final StreamId message, final List<byte @Nullable []> results) {
        final CRC32C crc = new CRC32C();
        final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
        for (final byte[] result : results) {
            crc.update(length.putInt(0, result == null ? -1 : result.length).array());
            if (result != null) {
                crc.update(result);
            }
        }
        return new MachinePosition(message, digest * 31 + crc.getValue());
    }
}

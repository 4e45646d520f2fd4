package io.quorumlog.replica;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReserveFloors;
import io.quorumlog.log.format.RecordStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** A disk whose state a test sets, or one of a given {@link #size} that its log fills. */
public final class FakeDisk implements DiskSpace {
    public static final long TOTAL_BYTES = 100L << 30;
    /** A value for {@code retain-free-bytes}. */
    public static final long WANTED_FREE_BYTES = 10L << 30;

    public static final long RESERVE_BYTES = 40 * 1024;

    private static final ReserveFloors FLOORS = new ReserveFloors(RESERVE_BYTES / 5);

    public long free = TOTAL_BYTES / 2;
    public long total = TOTAL_BYTES;
    public boolean isUsingReserve;
    public boolean isDeleting;
    /** Without the reserve. If it is set before {@link #mount}, the free space follows from the size of the log. */
    public long size;
    /** What other programs have stored on a disk that has a size. */
    public long otherBytes;
    /** The log takes the free space of a disk that has a size in steps of this many bytes. */
    public long stepBytes = 1;

    private RecordStream files;

    /** Returns the files as a log sees them on this disk. Writing beyond the reserve fails the test. */
    public RecordStream mount(final RecordStream stream) {
        if (size == 0) {
            return stream;
        }
        files = stream;
        final InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("append") && remaining() < -RESERVE_BYTES) {
                throw new AssertionError("the log has used up its reserve");
            }
            try {
                return switch (method.getName()) {
                    case "isUsingReserve" -> isUsingReserve();
                    case "reserveAllows" ->
                        FLOORS.allows(
                                (byte) arguments[0], (int) arguments[1], RESERVE_BYTES + Math.min(0, remaining()));
                    default -> method.invoke(stream, arguments);
                };
            } catch (final InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (RecordStream) Proxy.newProxyInstance(
                RecordStream.class.getClassLoader(), new Class<?>[] {RecordStream.class}, handler);
    }

    /** Lets another program fill a disk that has a size, so that the log is on its reserve. */
    public void fill() {
        otherBytes += remaining() + 1;
    }

    private long remaining() {
        return files == null ? free : size - otherBytes - files.bytes();
    }

    /** Sets the free space just below {@link #WANTED_FREE_BYTES}, or far above it. */
    public void low(final boolean isLow) {
        free = isLow ? WANTED_FREE_BYTES - 1 : TOTAL_BYTES / 2;
    }

    @Override
    public long totalBytes() {
        return files == null ? total : size;
    }

    @Override
    public long freeBytes() {
        return Math.max(0, remaining() - preallocatedBytes());
    }

    @Override
    public long preallocatedBytes() {
        return files == null ? 0 : Math.floorMod(-files.bytes(), stepBytes);
    }

    @Override
    public boolean isDeleting() {
        return isDeleting;
    }

    @Override
    public boolean isUsingReserve() {
        return isUsingReserve || remaining() < 0;
    }
}

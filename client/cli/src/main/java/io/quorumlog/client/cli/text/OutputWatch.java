package io.quorumlog.client.cli.text;

import java.io.FileDescriptor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.IntSupplier;

/**
 * Notices that the reader of our standard output has gone while there is nothing to write, as in
 * {@code scripts/client tail 0 | head -1}. A write would tell, but the next entry may be hours away.
 *
 * <p>This takes a poll of the pipe. Java has an internal method for it, which the program's manifest has to open
 * ({@code Add-Opens}). Without that method, nothing is noticed.
 */
public final class OutputWatch {
    /**
     * POLLERR and POLLHUP of poll(2), on Linux and on macOS: the reader of a pipe has closed it, or the other end has
     * hung up.
     */
    private static final int GONE = 0x08 | 0x10;

    private static final IntSupplier POLL = poll();

    private OutputWatch() {}

    /** @throws Output.ClosedException if the reader has gone. */
    public static void check() {
        if ((POLL.getAsInt() & GONE) != 0) {
            throw new Output.ClosedException();
        }
    }

    private static IntSupplier poll() {
        try {
            Class<?> net = Class.forName("sun.nio.ch.Net");
            MethodType type = MethodType.methodType(int.class, FileDescriptor.class, int.class, long.class);
            MethodHandle poll =
                    MethodHandles.privateLookupIn(net, MethodHandles.lookup()).findStatic(net, "poll", type);
            return () -> {
                try {
                    return (int) poll.invokeExact(FileDescriptor.out, 0, 0L);
                } catch (Throwable e) {
                    return 0; // the next write will tell
                }
            };
        } catch (ReflectiveOperationException | RuntimeException e) {
            return () -> 0;
        }
    }
}

package io.quorumlog.store.os;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Waits while a file's file system is frozen, as for a snapshot. A page fault would wait too, but while holding the lock
 * on the process's address space, which stops every thread that needs memory. A freeze blocks system calls some
 * milliseconds before it blocks page faults, so a thread that has just passed the gate can finish its stores.
 */
@NullMarked
public final class FreezeGate implements AutoCloseable {
    private int descriptor;

    public FreezeGate(final Path file) {
        descriptor = LibC.open(file, LibC.O_RDWR);
    }

    public void pass() {
        if (descriptor >= 0) {
            LibC.writeNothing(descriptor);
        }
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            LibC.close(descriptor);
        }
        descriptor = -1;
    }
}

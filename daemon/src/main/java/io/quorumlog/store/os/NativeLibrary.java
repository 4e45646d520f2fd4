package io.quorumlog.store.os;

import java.nio.file.Path;

/** The native library of jffi, through which the store makes system calls. */
public final class NativeLibrary {
    private NativeLibrary() {}

    /**
     * Makes jffi extract its library to the data directory, unless the operator has chosen another location. A node
     * writes nowhere else, because a temporary directory may forbid execution and a home directory may not exist.
     */
    public static void extractTo(final Path directory) {
        if (System.getProperty("jffi.extract.dir") == null) {
            System.setProperty("jffi.extract.dir", directory.toAbsolutePath().toString());
        }
    }
}

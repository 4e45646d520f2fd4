package io.quorumlog.backup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;

/** The JDK's messages for these failures name only the file. */
public final class FileErrors {
    private FileErrors() {}

    public static String describe(final IOException e) {
        return e.getMessage()
                + (e instanceof AccessDeniedException
                        ? ": permission denied"
                        : e instanceof NoSuchFileException
                                ? ": no such file or directory"
                                : e instanceof FileAlreadyExistsException ? ": is not a directory" : "");
    }
}

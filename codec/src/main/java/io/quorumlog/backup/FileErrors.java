package io.quorumlog.backup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The JDK's messages for these failures name only the file. */
public final class FileErrors {
    private FileErrors() {}

    public static String describe(final IOException e) {
        return e.getMessage()
                + (e instanceof AccessDeniedException denied
                        ? ": permission denied" + owner(denied)
                        : e instanceof NoSuchFileException
                                ? ": no such file or directory"
                                : e instanceof FileAlreadyExistsException ? ": is not a directory" : "");
    }

    /** Names the other user who owns the file, or the directory that hides it. */
    private static String owner(final AccessDeniedException denied) {
        Path path = Path.of(denied.getFile()).toAbsolutePath();
        while (path.getParent() != null && !Files.exists(path)) {
            path = path.getParent();
        }
        final String user = System.getProperty("user.name");
        try {
            final String owner = Files.getOwner(path).getName();
            return owner.equals(user)
                    ? ""
                    : "; " + path + " belongs to " + owner + ", but this runs as " + user
                            + "; give that user the files or a copy of them, for example with chown -R";
        } catch (IOException e) {
            return "";
        }
    }
}

package io.quorumlog.store.os;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Files that only their owner and their group can use. The group is for backups and tailers, and the umask still applies. */
@NullMarked
public final class PrivateFiles {
    /** Unlike the POSIX view, this keeps the set-group-ID bit, by which a directory gives new files its group. */
    private static final String MODE = "unix:mode";

    private static final int OTHERS = 0b111;
    private static final int STICKY = 1 << 9;

    private PrivateFiles() {}

    public static Path createDirectory(final Path path) throws IOException {
        return Files.createDirectory(
                path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---")));
    }

    /** Opens a file, which is private if this call creates it. */
    public static FileChannel open(final Path path, final OpenOption... options) throws IOException {
        return FileChannel.open(
                path,
                Set.of(options),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----")));
    }

    public static boolean isPrivate(final Path path) throws IOException {
        return (mode(path) & OTHERS) == 0;
    }

    /** Removes the permissions of other users, and keeps those of the group and of an access control list. */
    public static void makePrivate(final Path path) throws IOException {
        if (!isPrivate(path)) {
            Files.setAttribute(path, MODE, mode(path) & ~OTHERS);
        }
    }

    /** Whether a directory is meant for all users, as {@code /tmp} is. */
    public static boolean isSticky(final Path directory) throws IOException {
        return (mode(directory) & STICKY) != 0;
    }

    private static int mode(final Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE);
    }
}

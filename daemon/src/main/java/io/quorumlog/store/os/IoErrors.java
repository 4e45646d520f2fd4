package io.quorumlog.store.os;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The reason for a failure, for a message that names the file itself. The JDK's own messages name it again, and some
 * say nothing else.
 */
public final class IoErrors {
    /** With so much free, a directory can take another name, whatever the file system. */
    private static final long ROOM_FOR_A_NAME_BYTES = 1 << 20;

    private IoErrors() {}

    /**
     * The reason in the innermost cause, which is what the system said. A library's own exception tells only what it
     * was doing.
     */
    public static String beneath(final Throwable thrown) {
        Throwable cause = thrown;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof IOException e && e.getMessage() != null ? of(e) : cause.toString();
    }

    /**
     * Why a file or directory can't be made, and what to do. The system's message doesn't say which of the directories
     * above it is meant, nor whether a file is missing or can't be there at all.
     *
     * @param setting the setting that names the path
     */
    public static String ofMaking(final Path path, final String setting, final IOException e) {
        final Path above = path.toAbsolutePath().getParent();
        final String choose = "choose another " + setting;
        if (e instanceof NoSuchFileException && above != null) {
            return Files.isDirectory(above)
                    ? "the file system of " + above + " takes no new files; " + choose
                    : "the directory above it does not exist; make that first, or " + choose;
        }
        final Path file = fileAmong(above);
        if (file != null) {
            return file + " is a file, not a directory; " + choose;
        }
        return of(e) + (e instanceof AccessDeniedException ? "; allow it to this user, or " : "; ") + choose;
    }

    /** The nearest existing path among this one and those above it, if that is no directory; else null. */
    private static Path fileAmong(final Path path) {
        Path existing = path;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing == null || Files.isDirectory(existing) ? null : existing;
    }

    /** The reason alone. */
    public static String of(final IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        final String reason = said(e);
        return e instanceof FileSystemException f && f.getFile() != null && reason.equals(LibC.errorText(LibC.ENOSPC))
                ? ofNoPlaceFor(Path.of(f.getFile()), reason)
                : reason;
    }

    /** Whether the disk is used up, or what this user may have of it. */
    static boolean isWantOfRoom(final IOException e) {
        final String reason = said(e);
        return reason.equals(LibC.errorText(LibC.ENOSPC)) || reason.equals(LibC.errorText(LibC.EDQUOT));
    }

    /** Whether the file system says that it does no such thing, ever. */
    public static boolean isNotOffered(final IOException e) {
        final String reason = said(e);
        return reason.equals(LibC.errorText(LibC.EINVAL))
                || reason.equals(LibC.errorText(LibC.EOPNOTSUPP))
                || reason.equals(LibC.errorText(LibC.ENOSYS))
                || reason.equals(LibC.errorText(LibC.EBADF));
    }

    /** The kind of file system that a directory is on, such as {@code cifs}. */
    public static String fileSystem(final Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (final IOException notKnown) {
            return "of unknown kind";
        }
    }

    private static String said(final IOException e) {
        final String reason = e instanceof FileSystemException f ? f.getReason() : null;
        return String.valueOf(reason == null ? e.getMessage() : reason);
    }

    /** The system says the same whether a new file finds no bytes or no inode. */
    private static String ofNoPlaceFor(final Path file, final String reason) {
        Path existing = file.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        try {
            final long freeBytes = Files.getFileStore(existing).getUsableSpace();
            return freeBytes < ROOM_FOR_A_NAME_BYTES
                    ? reason
                    : "no inodes left for another file, as `df -i` shows, though " + freeBytes + " bytes are free";
        } catch (final IOException notKnown) {
            return reason;
        }
    }
}

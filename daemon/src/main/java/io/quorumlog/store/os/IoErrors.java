package io.quorumlog.store.os;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Describes I/O failures for messages that already name the file. The JDK's messages repeat the file name, and some
 * contain nothing else.
 */
public final class IoErrors {
    /** With this much free space, a directory on any file system can take another entry. */
    private static final long ROOM_FOR_A_NAME_BYTES = 1 << 20;

    private IoErrors() {}

    /**
     * Describes the root cause, which holds the operating system's error. A library's own exception says only what the
     * library was doing.
     */
    public static String ofRootCause(final Throwable thrown) {
        Throwable cause = thrown;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof IOException e && e.getMessage() != null ? of(e) : cause.toString();
    }

    /**
     * Explains why a file or directory cannot be created, and what to do. The operating system's message says neither
     * which parent directory is at fault, nor whether a file is missing or cannot exist there at all.
     *
     * @param setting the setting that specifies the path
     */
    public static String ofCreating(final Path path, final String setting, final IOException e) {
        final Path parent = path.toAbsolutePath().getParent();
        final String choose = "choose another " + setting;
        if (e instanceof NoSuchFileException && parent != null) {
            return Files.isDirectory(parent)
                    ? "the file system of " + parent + " does not allow new files; " + choose
                    : "its parent directory does not exist; create it first, or " + choose;
        }
        final Path file = nonDirectoryAncestor(parent);
        if (file != null) {
            return file + " is a file, not a directory; " + choose;
        }
        return of(e) + (e instanceof AccessDeniedException ? "; grant this user access, or " : "; ") + choose;
    }

    /** Returns the nearest existing path among this path and its ancestors if that is not a directory, else null. */
    private static Path nonDirectoryAncestor(final Path path) {
        Path existing = path;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing == null || Files.isDirectory(existing) ? null : existing;
    }

    /** Returns the reason without the file name. */
    public static String of(final IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        final String reason = systemMessage(e);
        return e instanceof FileSystemException f && f.getFile() != null && reason.equals(LibC.errorText(LibC.ENOSPC))
                ? ofNoSpace(Path.of(f.getFile()), reason)
                : reason;
    }

    /** Whether the disk is full or the user's quota is exhausted. */
    static boolean isOutOfSpace(final IOException e) {
        final String reason = systemMessage(e);
        return reason.equals(LibC.errorText(LibC.ENOSPC)) || reason.equals(LibC.errorText(LibC.EDQUOT));
    }

    /** Whether the file system does not support the operation. */
    public static boolean isUnsupported(final IOException e) {
        final String reason = systemMessage(e);
        return reason.equals(LibC.errorText(LibC.EINVAL))
                || reason.equals(LibC.errorText(LibC.EOPNOTSUPP))
                || reason.equals(LibC.errorText(LibC.ENOSYS))
                || reason.equals(LibC.errorText(LibC.EBADF));
    }

    /** Returns the type of a directory's file system, such as {@code cifs}. */
    public static String fileSystem(final Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (final IOException notKnown) {
            return "unknown type";
        }
    }

    private static String systemMessage(final IOException e) {
        final String reason = e instanceof FileSystemException f ? f.getReason() : null;
        return String.valueOf(reason == null ? e.getMessage() : reason);
    }

    /** Distinguishes a lack of inodes from a lack of bytes. The operating system reports both as ENOSPC. */
    private static String ofNoSpace(final Path file, final String reason) {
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

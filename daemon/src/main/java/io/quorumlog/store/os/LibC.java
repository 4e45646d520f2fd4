package io.quorumlog.store.os;

import com.kenai.jffi.CallContext;
import com.kenai.jffi.CallingConvention;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.LastError;
import com.kenai.jffi.Library;
import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.PageManager;
import com.kenai.jffi.Type;
import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * File and memory system calls that Java does not offer, under their usual names (Linux man pages, sections 2 and 3).
 * Only {@link #open} produces garbage. Thread-safe.
 *
 * <p>They are called through jffi. In Java 25, {@code java.lang.foreign} allocates in each call that captures errno,
 * until the optimizing compiler has compiled that call. Chronicle's own binding, which {@code ChronicleFlags} disables,
 * generates classes first, which takes an eighth of the startup CPU time.
 */
public final class LibC {

    static final int O_RDONLY = 0;
    static final int O_RDWR = 2;
    static final int FALLOC_FL_KEEP_SIZE = 1;
    static final int FALLOC_FL_PUNCH_HOLE = 2;
    static final int POSIX_FADV_RANDOM = 1;
    static final int POSIX_FADV_WILLNEED = 3;
    static final int POSIX_FADV_DONTNEED = 4;
    static final int MADV_RANDOM = 1;
    public static final int MADV_DONTNEED = 4;
    static final int MADV_POPULATE_READ = 22;
    static final int MADV_POPULATE_WRITE = 23;
    private static final int MS_SYNC = 4;
    private static final int PROT_READ = 1;
    private static final int MAP_SHARED = 1;
    private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
    private static final int RWF_NOWAIT = 8;
    static final int EAGAIN = 11;
    private static final int SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;
    static final int AT_FDCWD = -100;
    static final int STATX_INO = 0x100;

    static final int EBADF = 9;
    static final int EINVAL = 22;
    static final int ENOSPC = 28;
    static final int ENOSYS = 38;
    static final int EOPNOTSUPP = 95;
    static final int EDQUOT = 122;

    /** Whether {@link #msync} may be called. Elsewhere it promises less than fdatasync. */
    public static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

    /** The error that prevented the functions from loading, or null. */
    private static final LinkageError FAILURE = load();

    private LibC() {}

    private static LinkageError load() {
        try {
            Functions.load();
            return null;
        } catch (final LinkageError e) {
            return e;
        }
    }

    /**
     * Whether the functions can be called. This requires jffi to extract its native library to a directory that allows
     * execution.
     */
    static boolean isAvailable() {
        return FAILURE == null;
    }

    /** @throws StorageException with a one-line message, if the functions cannot be called */
    public static void require() {
        if (FAILURE != null) {
            final String directory = System.getProperty("jffi.extract.dir", System.getProperty("java.io.tmpdir"));
            throw new StorageException(
                    "native code can't be loaded from " + directory + " (" + reason(directory)
                            + "); if that directory does not allow execution, choose"
                            + " another with the Java option -Djffi.extract.dir=DIRECTORY",
                    FAILURE);
        }
    }

    /**
     * Returns why no file can be created in the directory, or else the root cause's last line. Earlier lines may hold
     * jffi's advice about temporary directories.
     */
    private static String reason(final String directory) {
        try {
            Files.delete(Files.createTempFile(Path.of(directory), "jffi", ".so"));
        } catch (final IOException e) {
            return IoErrors.of(e);
        }
        Throwable innermost = FAILURE;
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        final String message = String.valueOf(innermost.getMessage());
        return message.substring(message.lastIndexOf('\n') + 1);
    }

    /** Returns the operating system's localized text for an error number, as it appears in Java's exceptions. */
    static String errorText(final int error) {
        return FAILURE == null ? Functions.errorText(error) : error == ENOSPC ? "No space left on device" : "";
    }

    /** Opens a file. Returns a descriptor, or -1. */
    static int open(final Path path, final int flags) {
        try (Name name = Name.of(path)) {
            return Functions.OPEN.call(name.address, flags);
        }
    }

    /** A path as a native string, valid until it is closed. */
    static final class Name implements AutoCloseable {
        private final long address;

        private Name(final long address) {
            this.address = address;
        }

        static Name of(final Path path) {
            final byte[] bytes = path.toString().getBytes(Functions.FILE_NAMES);
            final MemoryIO memory = MemoryIO.getInstance();
            final long address = memory.allocateMemory(bytes.length + 1, false);
            if (address == 0) {
                throw new OutOfMemoryError("no native memory for " + path);
            }
            memory.putZeroTerminatedByteArray(address, bytes, 0, bytes.length);
            return new Name(address);
        }

        /**
         * Looks up the device and inode of the file at this path, without allocating.
         *
         * @param result address of a {@code struct statx}
         * @return false if the call fails, or the system does not have it
         */
        boolean statx(final long result) {
            return Functions.STATX.call(AT_FDCWD, address, 0, STATX_INO, result) == 0;
        }

        @Override
        public void close() {
            MemoryIO.getInstance().freeMemory(address);
        }
    }

    static void close(final int descriptor) {
        Functions.CLOSE.call(descriptor);
    }

    /** Returns 0 on success, or -1 if the call fails or the system lacks the function. */
    static int fallocate(final int descriptor, final int mode, final long offset, final long length) {
        return Functions.FALLOCATE.call(descriptor, mode, offset, length);
    }

    /**
     * Does nothing if the system lacks the function.
     *
     * @param length 0 means up to the end of the file
     */
    static void posixFadvise(final int descriptor, final long offset, final long length, final int advice) {
        Functions.POSIX_FADVISE.call(descriptor, offset, length, advice);
    }

    /** Returns whether the call succeeded. */
    public static boolean madvise(final long address, final long length, final int advice) {
        return Functions.MADVISE.call(address, length, advice) == 0;
    }

    /** Does what fdatasync does, but only for a range of a shared mapping. Linux only. */
    public static void msync(final long address, final long length) throws IOException {
        final long start = pageStart(address);
        if (Functions.MSYNC.call(start, address + length - start, MS_SYNC) != 0) {
            throw new IOException(errorText(LastError.getInstance().get()));
        }
    }

    /** Maps a file for reading. Returns the address, or -1. */
    static long mmap(final int descriptor, final long length) {
        return Functions.MMAP.call(0, length, PROT_READ, MAP_SHARED, descriptor, 0);
    }

    /** Maps memory that is not in RAM until it is read. Only on Linux. Returns -1 if that fails. */
    static long mmapUntouched(final long length) {
        return Functions.MMAP.call(0, length, PROT_READ, MAP_PRIVATE_ANONYMOUS, -1, 0);
    }

    static void munmap(final long address, final long length) {
        Functions.MUNMAP.call(address, length);
    }

    static boolean mincore(final long address, final long length, final long result) {
        return Functions.MINCORE.call(address, length, result) == 0;
    }

    /** Reads into one {@code struct iovec}. Returns the bytes, or the negative error number. */
    static int pread(final int descriptor, final long vector, final long offset, final boolean isNoWait) {
        final int count = Functions.PREADV2.call(descriptor, vector, 1, offset, isNoWait ? RWF_NOWAIT : 0);
        return count >= 0
                ? count
                : Functions.PREADV2.address == 0
                        ? -ENOSYS
                        : -LastError.getInstance().get();
    }

    /** Lets other threads go first. Elsewhere than on Linux, it would apply to the whole process. */
    public static void lowerThreadPriority() {
        if (IS_LINUX) {
            Functions.NICE.call(10);
        }
    }

    static long pageBytes() {
        return Functions.PAGE_BYTES;
    }

    /** Calls pwrite with a length of 0. */
    static void writeNothing(final int descriptor) {
        Functions.PWRITE.call(descriptor, 0, 0, 0);
    }

    /** Writes a range's dirty pages to the device, without flushing its cache. Does nothing if the system can't. */
    static void syncFileRange(final int descriptor, final long offset, final long length) {
        Functions.SYNC_FILE_RANGE.call(descriptor, offset, length, SYNC_FILE_RANGE_WRITE_AND_WAIT);
    }

    /** Rounds down to a multiple of the machine's page size, which may be larger than 4 KiB. */
    static long pageStart(final long offset) {
        return offset & -Functions.PAGE_BYTES;
    }

    /** A separate class, so that {@link LibC} can report why loading failed. */
    private static final class Functions {
        static final Charset FILE_NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));
        static final Function OPEN = new Function("open", Type.POINTER, Type.SINT);
        static final Function STATX =
                new Function("statx", Type.SINT, Type.POINTER, Type.SINT, Type.UINT, Type.POINTER);
        static final Function CLOSE = new Function("close", Type.SINT);
        static final Function FALLOCATE = new Function("fallocate", Type.SINT, Type.SINT, Type.SINT64, Type.SINT64);
        static final Function POSIX_FADVISE =
                new Function("posix_fadvise", Type.SINT, Type.SINT64, Type.SINT64, Type.SINT);
        static final Function MADVISE = new Function("madvise", Type.POINTER, Type.SINT64, Type.SINT);
        static final Function PWRITE = new Function("pwrite", Type.SINT, Type.POINTER, Type.SINT64, Type.SINT64);
        static final Function MSYNC = new Function("msync", true, Type.POINTER, Type.SINT64, Type.SINT);
        static final Function SYNC_FILE_RANGE =
                new Function("sync_file_range", Type.SINT, Type.SINT64, Type.SINT64, Type.UINT);
        static final Function MMAP = new Function(
                Type.POINTER, "mmap", false, Type.POINTER, Type.SINT64, Type.SINT, Type.SINT, Type.SINT, Type.SINT64);
        static final Function NICE = new Function("nice", Type.SINT);
        static final Function MUNMAP = new Function("munmap", Type.POINTER, Type.SINT64);
        static final Function MINCORE = new Function("mincore", Type.POINTER, Type.SINT64, Type.POINTER);
        static final Function PREADV2 =
                new Function("preadv2", true, Type.SINT, Type.POINTER, Type.SINT, Type.SINT64, Type.SINT);
        static final long PAGE_BYTES = PageManager.getInstance().pageSize();

        private Functions() {}

        static String errorText(final int error) {
            final long address = Library.getDefault().getSymbolAddress("strerror");
            final CallContext signature =
                    CallContext.getCallContext(Type.POINTER, new Type[] {Type.SINT}, CallingConvention.DEFAULT, false);
            final long text = Invoker.getInstance().invokeN1(signature, address, error);
            return new String(MemoryIO.getInstance().getZeroTerminatedByteArray(text), FILE_NAMES);
        }

        static void load() {
            // Empty: the call initializes the class, which is all that is needed.
        }
    }

    /** A native function, which the system may lack. */
    private static final class Function {
        static final int FAILED = -1;

        private final Invoker invoker = Invoker.getInstance();
        private final long address; // 0 if the system lacks the function
        private final CallContext signature;

        Function(final String name, final Type... arguments) {
            this(name, false, arguments);
        }

        Function(final String name, final boolean savesErrno, final Type... arguments) {
            this(Type.SINT, name, savesErrno, arguments);
        }

        Function(final Type result, final String name, final boolean savesErrno, final Type... arguments) {
            address = Library.getDefault().getSymbolAddress(name);
            signature = CallContext.getCallContext(result, arguments, CallingConvention.DEFAULT, savesErrno);
        }

        int call(final long first) {
            return address == 0 ? FAILED : (int) invoker.invokeN1(signature, address, first);
        }

        int call(final long first, final long second) {
            return address == 0 ? FAILED : (int) invoker.invokeN2(signature, address, first, second);
        }

        int call(final long first, final long second, final long third) {
            return address == 0 ? FAILED : (int) invoker.invokeN3(signature, address, first, second, third);
        }

        int call(final long first, final long second, final long third, final long fourth) {
            return address == 0 ? FAILED : (int) invoker.invokeN4(signature, address, first, second, third, fourth);
        }

        int call(final long first, final long second, final long third, final long fourth, final long fifth) {
            return address == 0
                    ? FAILED
                    : (int) invoker.invokeN5(signature, address, first, second, third, fourth, fifth);
        }

        long call(
                final long first,
                final long second,
                final long third,
                final long fourth,
                final long fifth,
                final long sixth) {
            return address == 0
                    ? FAILED
                    : invoker.invokeN6(signature, address, first, second, third, fourth, fifth, sixth);
        }
    }
}

package io.quorumlog.store.os;

import com.kenai.jffi.CallContext;
import com.kenai.jffi.CallingConvention;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.Type;
import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * System calls for files and memory that Java does not offer, under the system's own names (Linux man-pages, sections 2
 * and 3). They go through jffi. Chronicle's own way to them, which {@link ChronicleFlags} turns off, also generates
 * classes first, which takes an eighth of a start's processor time. Only {@link #open} leaves garbage. Any thread.
 */
public final class LibC {

    static final int O_RDONLY = 0;
    static final int O_RDWR = 2;
    static final int FALLOC_FL_KEEP_SIZE = 1;
    static final int POSIX_FADV_WILLNEED = 3;
    static final int POSIX_FADV_DONTNEED = 4;
    public static final int MADV_DONTNEED = 4;
    static final int AT_FDCWD = -100;
    static final int STATX_INO = 0x100;

    static final int EBADF = 9;
    static final int EINVAL = 22;
    static final int ENOSPC = 28;
    static final int ENOSYS = 38;
    static final int EOPNOTSUPP = 95;
    static final int EDQUOT = 122;

    /** Why the functions can't be called, or null. */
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
     * Whether the functions can be called. For that, jffi unpacks a native library, which must be in a place where it
     * may be run.
     */
    static boolean isThere() {
        return FAILURE == null;
    }

    /** @throws StorageException in one line, if the functions can't be called */
    public static void require() {
        if (FAILURE != null) {
            final String place = System.getProperty("jffi.extract.dir", System.getProperty("java.io.tmpdir"));
            throw new StorageException(
                    "native code can't be loaded from " + place + " (" + reason(place)
                            + "); if nothing may be run from there, name"
                            + " another directory, by the Java option -Djffi.extract.dir=DIRECTORY",
                    FAILURE);
        }
    }

    /**
     * Why there can be no new file in that place; else the innermost cause, without jffi's advice about temporary
     * directories, which may stand in the lines before it.
     */
    private static String reason(final String place) {
        try {
            Files.delete(Files.createTempFile(Path.of(place), "jffi", ".so"));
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

    /** What the system says of an error, in its language, as it stands in Java's exceptions. */
    static String errorText(final int error) {
        return FAILURE == null ? Functions.errorText(error) : error == ENOSPC ? "No space left on device" : "";
    }

    /** Opens a file. Returns a descriptor, or -1. */
    static int open(final Path path, final int flags) {
        try (Name name = Name.of(path)) {
            return Functions.OPEN.call(name.address, flags);
        }
    }

    /** A path as the system's functions take it, for as long as it is open. */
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

    /** Returns 0, or -1 if it fails or the system has no such function. */
    static int fallocate(final int descriptor, final int mode, final long offset, final long length) {
        return Functions.FALLOCATE.call(descriptor, mode, offset, length);
    }

    /**
     * Advice; does nothing where the system has no such function.
     *
     * @param length 0 means to the file's end
     */
    static void posixFadvise(final int descriptor, final long offset, final long length, final int advice) {
        Functions.POSIX_FADVISE.call(descriptor, offset, length, advice);
    }

    public static void madvise(final long address, final long length, final int advice) {
        Functions.MADVISE.call(address, length, advice);
    }

    /** A class of its own, so that {@link LibC} can say why it can't be loaded. */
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

    /** One function, which the system may not have. All functions return an int. */
    private static final class Function {
        static final int FAILED = -1;

        private final Invoker invoker = Invoker.getInstance();
        private final long address; // 0 if there is none of this name
        private final CallContext signature;

        Function(final String name, final Type... arguments) {
            address = Library.getDefault().getSymbolAddress(name);
            signature = CallContext.getCallContext(Type.SINT, arguments, CallingConvention.DEFAULT, false);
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
    }
}

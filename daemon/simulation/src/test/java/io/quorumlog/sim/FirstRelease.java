package io.quorumlog.sim;

import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The first released program's own classes, as its jar has them: they say whether a member that still runs it takes a
 * frame, and starts on a disk. They are loaded beside today's, and use today's libraries.
 */
final class FirstRelease extends ClassLoader {
    private static final String PROGRAM = "/old/64285a0/program.zip";
    private static final String JAR = "daemon/target/quorumlog-daemon.jar";
    private static final String OURS = "io.quorumlog.";

    private static FirstRelease instance;

    private final Map<String, byte[]> classes = new HashMap<>();
    private final Map<Integer, Object> readers = new HashMap<>();

    private FirstRelease() throws IOException {
        super(FirstRelease.class.getClassLoader());
        try (InputStream program = FirstRelease.class.getResourceAsStream(PROGRAM)) {
            final ZipInputStream archive = new ZipInputStream(program);
            ZipEntry entry = archive.getNextEntry();
            while (!entry.getName().equals(JAR)) {
                entry = archive.getNextEntry();
            }
            final ZipInputStream jar = new ZipInputStream(new ByteArrayInputStream(archive.readAllBytes()));
            for (entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                if (entry.getName().endsWith(".class")) {
                    final String path = entry.getName();
                    classes.put(
                            path.substring(0, path.length() - ".class".length()).replace('/', '.'), jar.readAllBytes());
                }
            }
        }
    }

    static synchronized FirstRelease instance() {
        if (instance == null) {
            try {
                instance = new FirstRelease();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return instance;
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (!name.startsWith(OURS)) {
                return super.loadClass(name, resolve);
            }
            final Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            final byte[] bytes = classes.get(name);
            if (bytes == null) {
                throw new ClassNotFoundException(name);
            }
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    /** @throws BrokenInvariant if it would close the connection over this frame */
    void judge(final byte[] frame, final int maxEntryBytes, final String what) {
        try {
            final Class<?> readerClass = loadClass("io.quorumlog.codec.peer.FrameReader");
            Object reader = readers.get(maxEntryBytes);
            if (reader == null) {
                final Class<?> limits = loadClass("io.quorumlog.codec.peer.PeerLimits");
                reader = readerClass
                        .getConstructor(limits)
                        .newInstance(limits.getConstructor(int.class).newInstance(maxEntryBytes));
                readers.put(maxEntryBytes, reader);
            }
            readerClass
                    .getMethod("message", DirectBuffer.class, int.class, int.class)
                    .invoke(reader, new UnsafeBuffer(frame), 0, frame.length);
        } catch (final InvocationTargetException e) {
            throw new BrokenInvariant("OldMembersAreSpared", what + " does not take: " + e.getCause());
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Why it does not start on what a disk holds, in its own words; null if it does.
     *
     * @param filesRead of the newest files
     */
    String refusal(final StoredFiles files, final int member, final int[] memberIds, final int filesRead) {
        try {
            final Class<?> theirFiles = loadClass("io.quorumlog.log.StoredFiles");
            final Constructor<?> identity =
                    loadClass("io.quorumlog.log.NodeIdentity").getConstructor(int.class, int[].class);
            loadClass("io.quorumlog.log.Recovery")
                    .getMethod("recover", theirFiles, identity.getDeclaringClass(), int.class)
                    .invoke(null, view(files, theirFiles), identity.newInstance(member, memberIds), filesRead);
            return null;
        } catch (final InvocationTargetException e) {
            return e.getCause().getMessage();
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Lets its classes use an object of ours, whose type has the same name and methods there. */
    private Object view(final Object ours, final Class<?> theirs) {
        return Proxy.newProxyInstance(this, new Class<?>[] {theirs}, (proxy, method, arguments) -> {
            final Method same = publicMethod(ours, method);
            final Object result = same.invoke(ours, arguments);
            if (result instanceof StoredFiles.Scan scan) {
                return view(scan, method.getReturnType());
            }
            return result instanceof StoredFiles.Found found
                    ? method.getReturnType().getEnumConstants()[found.ordinal()]
                    : result;
        });
    }

    private static Method publicMethod(final Object ours, final Method theirs) throws NoSuchMethodException {
        final Class<?> type = ours instanceof StoredFiles ? StoredFiles.class : StoredFiles.Scan.class;
        return type.getMethod(theirs.getName(), theirs.getParameterTypes());
    }
}

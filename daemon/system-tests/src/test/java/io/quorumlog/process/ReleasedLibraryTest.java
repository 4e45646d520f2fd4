package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What was written for a released Java library goes on compiling and linking with today's. {@link UpgradeIT} runs it. */
final class ReleasedLibraryTest {
    /** The packages of the library also hold what is not public. */
    private static final String PUBLIC_CLASSES = "io/quorumlog/(client/[^/]+|codec/resp/Reply(\\$[^/]+)?)\\.class";

    static List<Version> released() {
        return Version.released();
    }

    @ParameterizedTest
    @MethodSource("released")
    void usersProgramCompilesWithTheReleasedLibraryAndWithTodays(
            final Version released, @TempDir final Path then, @TempDir final Path now) throws IOException {
        released.compile(EveryCallOf64285a0.class, then);
        Version.TODAY.compile(EveryCallOf64285a0.class, now);
    }

    /** What that program has forgotten to use. */
    @ParameterizedTest
    @MethodSource("released")
    void allThatTheReleasedLibraryOfferedIsThere(final Version released) throws Exception {
        final TreeSet<String> missing = new TreeSet<>();
        final TreeSet<String> offered = new TreeSet<>();
        final URL[] library = {released.library().toUri().toURL()};
        try (JarFile jar = new JarFile(released.library().toFile());
                URLClassLoader then = new URLClassLoader(library, ClassLoader.getPlatformClassLoader())) {
            for (final JarEntry entry : jar.stream().toList()) {
                if (entry.getName().matches(PUBLIC_CLASSES)) {
                    final String name = entry.getName().replace(".class", "").replace('/', '.');
                    offered.addAll(offer(Class.forName(name, true, then)));
                    missing.addAll(offer(Class.forName(name, true, then)));
                    missing.removeAll(offerOfToday(name));
                }
            }
        }

        assertFalse(offered.isEmpty());
        assertEquals(new TreeSet<>(), missing);
    }

    private static List<String> offerOfToday(final String name) throws IllegalAccessException {
        try {
            return offer(Class.forName(name));
        } catch (final ClassNotFoundException e) {
            return List.of();
        }
    }

    /** All that a program can rely on, a line for each thing; none for a class that is not public. */
    private static List<String> offer(final Class<?> type) throws IllegalAccessException {
        final List<String> offer = new ArrayList<>();
        if (!Modifier.isPublic(type.getModifiers())) {
            return offer;
        }
        offer.add(type + " extends " + type.getSuperclass());
        Arrays.stream(type.getInterfaces()).forEach(each -> offer.add(type + " implements " + each));
        if (type.isSealed() && Modifier.isAbstract(type.getModifiers())) {
            // A switch over them names all. Their order is the compiler's. A switch over a concrete class must also
            // name that class, and so covers a new subclass.
            final List<Class<?>> permitted = new ArrayList<>(List.of(type.getPermittedSubclasses()));
            permitted.sort(Comparator.comparing(Class::getName));
            offer.add(type + " permits " + permitted);
        }
        if (type.isRecord()) {
            offer.add(type + " has " + Arrays.toString(type.getRecordComponents()));
        }
        for (final Constructor<?> constructor : type.getConstructors()) {
            offer.add(constructor.toGenericString());
        }
        for (final Method method : type.getMethods()) {
            if (method.getDeclaringClass() == type && !method.isSynthetic()) {
                offer.add(method.toGenericString().replace(" final ", " "));
            }
        }
        for (final Field field : type.getFields()) {
            // Compilers copy the values of constants.
            offer.add(field.toGenericString() + " = " + field.get(null));
        }
        return offer;
    }
}

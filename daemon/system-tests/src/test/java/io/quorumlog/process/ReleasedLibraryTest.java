package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/**
 * What was compiled with the previous release's Java library keeps its meaning with today's. Unlike japicmp, this also
 * compares the values of constants, the subclasses of sealed types, and the components of records.
 */
final class ReleasedLibraryTest {
    /** The packages of the library also hold what is not public. */
    private static final String PUBLIC_CLASSES = "io/quorumlog/(client/[^/]+|codec/resp/Reply(\\$[^/]+)?)\\.class";

    @Test
    void allThatTheReleasedLibraryOfferedIsThere() throws Exception {
        final Version released = Version.previous();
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

    /** A record in an interface is always public, even if the interface is not. */
    private static boolean isPublic(final Class<?> type) {
        return type == null || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
    }

    /** All that a program can rely on, a line for each thing; none for a class that is not public. */
    private static List<String> offer(final Class<?> type) throws IllegalAccessException {
        final List<String> offer = new ArrayList<>();
        if (!isPublic(type)) {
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

package io.quorumlog.jobs;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the layers that docs/internals/job-libraries.md describes. */
class LayersTest {
    private static final String API = Jobs.class.getPackageName();

    /** The packages of the layers, from bottom to top. */
    private static final List<String> LAYERS = Stream.of(
                    "values", "connection", "setup", "producer", "tracked", "outbox", "worker", "client", "testing")
            .map(layer -> API + ".internal." + layer)
            .toList();

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(API);

    @Test
    void theLayersAreExactlyTheInternalPackages() {
        assertEquals(
                Set.copyOf(LAYERS),
                internalClasses().map(JavaClass::getPackageName).collect(toSet()));
    }

    @Test
    void noClassUsesAHigherLayer() {
        final Set<String> forbidden = new TreeSet<>();
        internalClasses().forEach(type -> collect(type, type.getName(), height(type), new HashSet<>(), forbidden));
        assertEquals(Set.of(), forbidden);
    }

    /** It follows the public types, because a class could otherwise reach every layer through {@link Jobs}. */
    private static void collect(
            final JavaClass type,
            final String path,
            final int limit,
            final Set<JavaClass> seen,
            final Set<String> forbidden) {
        for (final Dependency dependency : type.getDirectDependenciesFromSelf()) {
            final JavaClass used = dependency.getTargetClass().getBaseComponentType();
            if (height(used) > limit) {
                forbidden.add(path + " uses " + used.getName());
            } else if (used.getPackageName().equals(API) && seen.add(used)) {
                collect(used, path + " uses " + used.getSimpleName() + ", which", limit, seen, forbidden);
            }
        }
    }

    private static Stream<JavaClass> internalClasses() {
        return CLASSES.stream().filter(type -> !type.getPackageName().equals(API));
    }

    private static int height(final JavaClass type) {
        return LAYERS.indexOf(type.getPackageName());
    }
}

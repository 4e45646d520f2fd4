package io.quorumlog.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WarmUpLoadTest {
    @Test
    void finishesEveryJobAndAppendAndFreesItsMemory() {
        final MemoryCluster cluster = new MemoryCluster();
        try (cluster) {
            final WarmUpLoad load = new WarmUpLoad(jobs -> true);
            assertTrue(load.runOn(cluster));
            assertEquals(WarmUpLoad.ESSENTIAL_JOBS, load.jobs());
            final MemoryClient client = cluster.awaitLeader().connect();
            assertEquals(":1800\r\n", cluster.ask(client, "XLEN events"));
            assertTrue(cluster.ask(client, "READ 1 COUNT 10000").startsWith("*3600\r\n"));
            assertTrue(cluster.bytes() > 1 << 20 && cluster.bytes() < 16 << 20, cluster.bytes() + " bytes");
        }
        assertEquals(0, cluster.bytes());
    }

    @Test
    void endsAtTheFirstRefusal() {
        final AtomicInteger questions = new AtomicInteger();

        assertEquals(8, WarmUpLoad.run(jobs -> questions.incrementAndGet() != 3));
        assertEquals(3, questions.get());
    }

    @Test
    void anErrorWithinAPipelineIsNoticed() {
        try (MemoryCluster cluster = new MemoryCluster()) {
            cluster.start();
            final MemoryClient client = cluster.awaitLeader().connect();
            client.send("APPEND a", "XADD s 0-0 f v");

            assertThrows(IllegalStateException.class, () -> cluster.awaitReplies(client));
        }
    }

    /** Static fields are all that it could share with the real replica. A scratch buffer in one would corrupt both. */
    @Test
    @Tag("slow")
    void changesNothingThatAStaticFieldReaches() throws ReflectiveOperationException {
        final List<Field> fields = new ArrayList<>();
        for (final JavaClass type : new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.quorumlog")) {
            if (!type.getName().matches("io\\.quorumlog\\.(node|net|store|tls|client|processes|seeds|backup)\\..*")) {
                fields.addAll(List.of(type.reflect().getDeclaredFields()));
            }
        }
        fields.removeIf(field -> !Modifier.isStatic(field.getModifiers()) || field.isSynthetic());
        final Map<String, String> before = contents(fields);

        assertEquals(WarmUpLoad.JOBS, WarmUpLoad.run(jobs -> true));

        final Map<String, String> changed = contents(fields);
        changed.entrySet().removeIf(each -> each.getValue().equals(before.get(each.getKey())));
        assertTrue(before.size() > 1000, before.size() + " fields");
        assertEquals(Set.of(), changed.keySet());
    }

    private static Map<String, String> contents(final List<Field> fields) throws ReflectiveOperationException {
        final Map<String, String> contents = new TreeMap<>();
        for (final Field field : fields) {
            field.setAccessible(true);
            final StringBuilder text = new StringBuilder();
            describe(field.get(null), Collections.newSetFromMap(new IdentityHashMap<>()), text);
            contents.put(field.toString(), text.toString());
        }
        return contents;
    }

    private static void describe(final @Nullable Object value, final Set<Object> seen, final StringBuilder text)
            throws ReflectiveOperationException {
        if (value instanceof Object[] || value instanceof Collection<?>) {
            for (final Object element : value instanceof Collection<?> all ? all.toArray() : (Object[]) value) {
                describe(element, seen, text);
            }
        } else if (value == null || !value.getClass().getName().matches("(io\\.quorumlog|org\\.agrona)\\..*")) {
            text.append(Arrays.deepToString(new Object[] {value}));
        } else if (seen.add(value)) {
            for (Class<?> type = value.getClass(); !type.getModule().isNamed(); type = type.getSuperclass()) {
                for (final Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        describe(field.get(value), seen, text);
                    }
                }
            }
        }
    }
}

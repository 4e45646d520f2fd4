package io.quorumlog.test;

import java.lang.reflect.Method;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.commons.support.AnnotationSupport;

/** Spring caches an application for later test classes, with the cluster's ports. This knows Spring only by name. */
@NullMarked
final class SpringTests {
    private static final String EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";
    private static final String DIRTIES_CONTEXT = "org.springframework.test.annotation.DirtiesContext";

    private SpringTests() {}

    /** Returns whether a test class inherits its cluster, and may leave its application to the next class. */
    static boolean sharesApplication(final Class<?> testClass) {
        final boolean usesSpring = AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
                .flatMap(annotation -> Stream.of(annotation.value()))
                .anyMatch(extension -> extension.getName().equals(EXTENSION));
        final boolean discardsApplication = Stream.of(testClass.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals(DIRTIES_CONTEXT));
        final boolean hasOwnCluster =
                Stream.of(testClass.getDeclaredFields()).anyMatch(field -> field.getType() == QuorumLogCluster.class);
        return usesSpring && !discardsApplication && !hasOwnCluster;
    }

    /** Returns a latch that opens once the JVM's shutdown has closed all Spring Boot applications. */
    static CountDownLatch applicationsClosed() {
        final CountDownLatch closed = new CountDownLatch(1);
        final Runnable open = closed::countDown;
        try {
            final Method handlers =
                    Class.forName("org.springframework.boot.SpringApplication").getMethod("getShutdownHandlers");
            handlers.getReturnType().getMethod("add", Runnable.class).invoke(handlers.invoke(null), open);
        } catch (ReflectiveOperationException withoutSpringBoot) {
            open.run();
        }
        return closed;
    }
}

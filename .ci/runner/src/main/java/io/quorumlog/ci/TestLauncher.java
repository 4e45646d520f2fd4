package io.quorumlog.ci;

import static java.util.stream.Collectors.joining;
import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;
import static org.junit.platform.launcher.TagFilter.includeTags;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs in a JVM with a module's class path: {@code list DIRECTORY TAGS} or {@code run CLASS TAGS}. */
final class TestLauncher implements TestExecutionListener {
    /** Starts each line of a listing, which sets it apart from whatever the JVM or a library prints. */
    static final String LISTED = "test: ";

    private final PrintStream out;
    private long startedAtNanos;
    private int ended;
    private boolean hasFailed;

    private TestLauncher(final PrintStream out) {
        this.out = out;
    }

    public static void main(final String[] arguments) {
        if (arguments[0].equals("list")) {
            list(Path.of(arguments[1]), arguments[2], System.out);
        } else {
            // Threads that a test has left behind must not keep the JVM alive.
            System.exit(run(arguments[1], arguments[2], System.out) ? 0 : 1);
        }
    }

    /** Prints the top-level class and the tags of each test method that matches the tag expression. */
    static void list(final Path classes, final String tags, final PrintStream out) {
        final TestPlan plan = LauncherFactory.create()
                .discover(request()
                        .selectors(selectClasspathRoots(Set.of(classes)))
                        .filters(includeClassNamePatterns("[^$]*(Test|IT)"), includeTags(tags))
                        .build());
        for (final TestIdentifier engine : plan.getRoots()) {
            for (final TestIdentifier type : plan.getChildren(engine)) {
                final String name = ((ClassSource) type.getSource().orElseThrow()).getClassName();
                // A parameterized class shows its methods only when it runs.
                final Set<TestIdentifier> tests = plan.getDescendants(type);
                for (final TestIdentifier test : tests.isEmpty() ? Set.of(type) : tests) {
                    if (plan.getChildren(test).isEmpty()) {
                        out.println(LISTED + name + " "
                                + test.getTags().stream().map(TestTag::getName).collect(joining(" ")));
                    }
                }
            }
        }
    }

    /** Returns whether the class has tests that match the tag expression, and none of them failed. */
    static boolean run(final String className, final String tags, final PrintStream out) {
        final TestLauncher listener = new TestLauncher(out);
        LauncherFactory.create()
                .execute(
                        request()
                                .selectors(selectClass(className))
                                .filters(includeTags(tags))
                                .build(),
                        listener);
        if (listener.ended == 0) {
            out.println("FAILED: " + className + " ran no test with the tags " + tags);
        }
        return listener.ended > 0 && !listener.hasFailed;
    }

    @Override
    public void executionStarted(final TestIdentifier test) {
        startedAtNanos = System.nanoTime();
    }

    @Override
    public void executionSkipped(final TestIdentifier test, final String reason) {
        ended++;
        // .ci/run compares these lines with .ci/allowed-skips.
        out.println("\nskipped check: " + nameOf(test) + " " + reason);
    }

    @Override
    public void executionFinished(final TestIdentifier test, final TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> {
                if (test.isTest()) {
                    ended++;
                    out.println("passed in " + (System.nanoTime() - startedAtNanos) / 1_000_000 + " ms: " + nameOf(test)
                            + " " + test.getDisplayName());
                }
            }
            case ABORTED ->
                executionSkipped(
                        test, result.getThrowable().map(Throwable::toString).orElse(""));
            case FAILED -> {
                ended++;
                hasFailed = true;
                out.println("\nFAILED: " + nameOf(test) + " " + test.getDisplayName());
                result.getThrowable().ifPresent(cause -> cause.printStackTrace(out));
            }
        }
    }

    private static String nameOf(final TestIdentifier test) {
        return test.getSource()
                .map(source -> source instanceof MethodSource method
                        ? method.getJavaClass().getSimpleName() + "." + method.getMethodName()
                        : test.getDisplayName())
                .orElse(test.getDisplayName());
    }
}

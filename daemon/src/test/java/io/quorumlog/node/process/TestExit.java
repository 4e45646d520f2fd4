package io.quorumlog.node.process;

import org.jspecify.annotations.NullMarked;

/** Creates the exit of a node that runs in a test's JVM, whose standard streams must stay as they are. */
@NullMarked
public final class TestExit {
    private TestExit() {}

    public static ProcessExit create() {
        return new ProcessExit(new StandardError(System.err, _ -> {}));
    }
}

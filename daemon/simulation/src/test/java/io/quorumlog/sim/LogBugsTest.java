package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class LogBugsTest extends SeededBugSuite {
    LogBugsTest() {
        super(BugArea.LOG);
    }
}

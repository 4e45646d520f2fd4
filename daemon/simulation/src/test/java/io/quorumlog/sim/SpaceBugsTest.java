package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class SpaceBugsTest extends SeededBugSuite {
    SpaceBugsTest() {
        super(BugArea.SPACE);
    }
}

package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class InterfaceBugsTest extends SeededBugSuite {
    InterfaceBugsTest() {
        super(BugArea.INTERFACE);
    }
}

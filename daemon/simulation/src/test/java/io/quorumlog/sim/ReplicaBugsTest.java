package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class ReplicaBugsTest extends SeededBugSuite {
    ReplicaBugsTest() {
        super(BugArea.REPLICA);
    }
}

package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class RaftBugsTest extends SeededBugSuite {
    RaftBugsTest() {
        super(BugArea.RAFT);
    }
}

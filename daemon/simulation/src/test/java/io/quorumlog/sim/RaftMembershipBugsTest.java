package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class RaftMembershipBugsTest extends SeededBugSuite {
    RaftMembershipBugsTest() {
        super(BugArea.RAFT_MEMBERSHIP);
    }
}

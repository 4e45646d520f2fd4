package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class GroupBugsTest extends SeededBugSuite {
    GroupBugsTest() {
        super(BugArea.GROUP);
    }
}

package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class SessionBugsTest extends SeededBugSuite {
    SessionBugsTest() {
        super(BugArea.SESSION);
    }
}

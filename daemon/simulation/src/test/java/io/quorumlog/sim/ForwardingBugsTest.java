package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class ForwardingBugsTest extends SeededBugSuite {
    ForwardingBugsTest() {
        super(BugArea.FORWARDING);
    }
}

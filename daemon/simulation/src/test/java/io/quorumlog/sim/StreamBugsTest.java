package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class StreamBugsTest extends SeededBugSuite {
    StreamBugsTest() {
        super(BugArea.STREAM);
    }
}

package io.quorumlog.sim;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("seeded-bugs")
class TableBugsTest extends SeededBugSuite {
    TableBugsTest() {
        super(BugArea.TABLE);
    }
}

package io.quorumlog.sim;

import java.util.List;

/** Divides the seeded bugs among the test classes, by the path of the source file that a bug patches. */
enum BugArea {
    /** The rows of {@link SeededBug}, which patch no source file. */
    INTERFACE(""),
    RAFT("raft/"),
    RAFT_MEMBERSHIP("raft/Membership raft/Blank membership/"),
    LOG("log/ store/ state/"),
    TABLE("table/ transaction/ writer/"),
    SESSION("session/ connection/ request/ command/"),
    FORWARDING("forward/"),
    STREAM("stream/"),
    GROUP("stream/group/ stream/queue/ job/"),
    SPACE("space/ stream/cleaner/"),
    /** Also takes every package that no other area lists. */
    REPLICA("replica/");

    private final String prefixes;

    /** The prefixes are paths below {@code io/quorumlog}, separated by spaces. */
    BugArea(final String prefixes) {
        this.prefixes = prefixes;
    }

    /** Returns the area with the longest prefix of this path. */
    static BugArea of(final String source) {
        BugArea best = REPLICA;
        int longest = 0;
        for (final BugArea area : values()) {
            for (final String prefix : area.prefixes.split(" ", -1)) {
                if (prefix.length() > longest && source.startsWith(prefix)) {
                    best = area;
                    longest = prefix.length();
                }
            }
        }
        return best;
    }

    List<KnownMistake> bugs() {
        return KnownMistake.all().stream()
                .filter(bug -> this == (bug instanceof SourceDefect defect ? of(defect.source()) : INTERFACE))
                .toList();
    }
}

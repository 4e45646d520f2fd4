package io.quorumlog.process;

import java.util.stream.Stream;

/** The releases whose data is in {@code resources/old}, oldest first. */
enum StoredRelease {
    V0_1("64285a0"),
    V0_2("b55e79c"),
    V0_3("82b110a"),
    V0_4("c505a60"),
    V0_5("46b5767"),
    V0_6("aa89b9e"),
    V0_7("6f96e1b"),
    V0_8("63dd37b"),
    V0_9("8ac66fa"),
    V0_10("04cd5e0"),
    V0_11("eccebfe");

    final String commit;

    StoredRelease(String commit) {
        this.commit = commit;
    }

    static StoredRelease of(String commit) {
        return Stream.of(values())
                .filter(release -> release.commit.equals(commit))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add the release " + commit + " to StoredRelease"));
    }

    boolean isAtLeast(StoredRelease other) {
        return compareTo(other) >= 0;
    }

    StoredData data(String name) {
        return new StoredData(this, name);
    }
}

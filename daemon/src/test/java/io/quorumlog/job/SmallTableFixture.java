package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;

/** A member whose table has room for only a few hundred tracked jobs. */
abstract class SmallTableFixture extends TrackedQueueFixture {
    static final int TABLE_BYTES = 128 << 10;
    static final int JOB_BYTES = 64;
    static final int SHARE_JOBS = TABLE_BYTES / 4 / JOB_BYTES;
    static final int RESERVE_JOBS = SHARE_JOBS / 16;

    @BeforeEach
    void shrinkTable() {
        restartWithTable(TABLE_BYTES);
    }

    void restartWithTable(final long bytes) {
        member.limits = member.limits.withTableBytes(bytes);
        member.restart();
    }

    /** Repeats a request with a new number for {@code #} until it is refused, and returns how many were accepted. */
    int fill(final String request) {
        for (int count = 0; ; count++) {
            assertTrue(count < 10 * SHARE_JOBS, "there is no limit");
            final ParsedReply reply = reply(request.replace("#", Integer.toString(count)));
            if (reply.text().startsWith("-")) {
                assertError("OOM", "table-bytes", reply);
                return count;
            }
        }
    }

    List<String> jobsIn(final String state, final int count) {
        return IntStream.range(0, count).mapToObj(i -> jobIn(state, state + i)).toList();
    }
}

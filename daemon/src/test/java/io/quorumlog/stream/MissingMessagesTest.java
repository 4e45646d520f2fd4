package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.node.offline.StreamSurvey;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever part of a trimmed log a member has received, the offline tools announce what recovery from it loses. */
final class MissingMessagesTest {
    private static final int FILE_BYTES = 16 * 1024;
    private static final int LIVE = 140;

    private static SingleMember trimmedLog(final int fanOut) {
        final SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withStreams(1 << 20, fanOut, 32));
        for (int id = 1; id <= LIVE + 10; id++) {
            member.ask("XADD a MAXLEN " + LIVE + " " + id + " f " + "x".repeat(500));
        }
        member.number("TRIM " + (member.number("APPEND last") + 1));
        member.idle(20);
        return member;
    }

    /** Surveys the log up to a position, as that of a member which has lost the rest. */
    private static LogSurvey surveyBefore(final MemoryRecordStream stream, final long position) {
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1));
        stream.cutOff(position);
        final RecoveredLog recovered =
                Recovery.recoverCut(stream.storedFiles(), identity).withLostEntries();
        stream.reopen(recovered);
        final ReplicaLog log = new ReplicaLog(stream, recovered, identity);
        stream.flushed(log.lastRecordSeq());
        final LogSurvey survey = LogSurvey.of(stream.storedFiles());
        assertNull(survey.damage());
        return survey;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 16})
    void announcedLossIsTheActualLoss(final int fanOut) {
        final Set<Long> losses = new HashSet<>();
        for (final int file : trimmedLog(fanOut).stream.fileNumbers()) {
            final SingleMember member = trimmedLog(fanOut);
            final long end = RecordStream.position(file, member.stream.usedBytes(file));

            final String missing = StreamSurvey.missing(surveyBefore(member.stream.copy(), end));
            member.restartCutOff(end);

            final long lost = LIVE - member.number("XLEN a");
            losses.add(lost);
            if (lost == 0) {
                assertNull(missing);
            } else {
                final String expected = member.number("EXISTS a") == 0 ? "all streams" : lost + " of " + LIVE + " live";
                assertTrue(missing != null && missing.startsWith(expected), expected + ": " + missing);
            }
        }
        assertTrue(losses.contains(0L) && losses.size() > 2, losses::toString);
    }
}

package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** During a rolling upgrade from 0.9, nothing is stored or reported that a member of 0.9 would not. */
class JobLevelTest {
    private final SingleMember member = new SingleMember(2 << 20, TableLimits.DEFAULT, Level.VERSION_0_9);

    @BeforeEach
    void declareQueue() {
        member.ask(TrackedQueueFixture.plainQueue("q"));
        member.ask(TrackedQueueFixture.setting("q"));
    }

    private ParsedReply reply(final String request) {
        return ParsedReply.ask(member.client, request).get(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XCFGSET q:dead KEEPLAST 1",
                "XJOBADD q k REPLACE RETRYING FIELDS",
                "XJOBCANCEL q key:k EARLIER",
                "XJOBRETRY q key:k NOW"
            })
    void newOptionIsRefusedAlsoInATransaction(final String request) {
        TrackedQueueFixture.assertError("ERR", "level", reply(request));
        member.ask("MULTI", "XADD s * f v", request);
        TrackedQueueFixture.assertError("EXECABORT", "level", reply("EXEC"));
    }

    @Test
    void progressEndsWithTheJobsDeath() {
        member.ask("XJOBADD q k FIELDS");
        final String id =
                reply(TrackedQueueFixture.READ).at(0).at(1).at(0).at(0).text();
        assertEquals(1, member.number("XJOBPROGRESS q g c " + id + " half"));
        assertFalse(reply("XJOBGET q FULL key:k").at(0).has("last-progress"));

        member.ask("XNACK q g FATAL IDS 1 " + id);
        member.maxLevel = Level.VERSION_0_10;
        member.restart();
        member.ask("LEVEL " + Level.VERSION_0_10);
        assertEquals("0 dead", reply("XJOBCANCEL q key:k EARLIER").text());
        assertFalse(reply("XJOBGET q FULL key:k").at(0).has("last-progress"));
    }
}

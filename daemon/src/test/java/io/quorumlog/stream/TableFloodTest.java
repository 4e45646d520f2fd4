package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.table.RowKind;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No use fills the table for the others, and a full table never stops the work that empties it. */
class TableFloodTest extends QueueFixture {
    private static final int TABLE_BYTES = 128 << 10;

    /** More than the table can hold of any kind of row. */
    private static final int FLOOD = TABLE_BYTES / 25;

    private static final String PATIENT = "REDELIVER 60000";
    private static final String BACKOFF = PATIENT + " BACKOFF 90000 MAXDELIVER 99999 DEADLETTER dead";

    private int probes;

    @BeforeEach
    void createOtherQueue() {
        member.limits = TableLimits.DEFAULT;
        restartWithTable(TABLE_BYTES);
        createQueue("other");
    }

    /** The switch has no default, so a new kind of row needs a decision here. */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(RowKind.class)
    void floodLeavesRoomForOthersAndEnds(final RowKind kind) {
        final Runnable flood = switch (kind) {
            case STREAM -> this::floodStreams;
            case INDEX_LEVEL -> this::floodIndexes;
            case IDEMPOTENT_ID -> this::floodIdempotentIds;
            case EXTRA_ID_SLOT -> this::floodExtraIds;
            case SCHEDULE -> () -> floodSchedule("", 430_000);
            case SAVED_SCHEDULE, DELETED_SCHEDULE -> this::floodDeletedSchedules;
            case SCHEDULE_KEY -> () -> floodSchedule(" REPLACEBY k", 143_000);
            case KEY_FIELD -> () -> floodStreamSettings("SCHEDULE at target REPLACEBY k");
            case DELETION_MARK -> this::floodDeletionMarks;
            case GROUP -> this::floodGroups;
            case CONSUMER -> this::floodBusyConsumers;
            case CONSUMER_NAME -> this::floodIdleConsumers;
            case PENDING_RUN -> () -> floodRetries(BACKOFF, "SILENT IDS 1 # DELAY 60000");
            case KEY_QUEUE -> this::floodOneKey;
            case KEY_OF_MESSAGE -> () -> floodRetries(BACKOFF + " ORDERBY k", "FAIL IDS 1 #");
            case WRITER -> this::floodWriters;
            case STREAM_POLICY -> () -> floodStreamSettings("MAXAGE 9900000");
            case PROTECTION -> this::floodProtectedStreams;
            case TRIM_ACKED -> () -> floodStreamSettings("TRIMACKED 5");
            case DEAD_LETTER_NAME -> () -> floodGroupSettings("POLICY s g# " + BACKOFF + "-letters-of-group-#");
            case ORDER_FIELD -> () -> floodGroupSettings("POLICY s g# " + PATIENT + " ORDERBY k");
            case RATE_LIMIT -> () -> floodGroupSettings("RATE s g# 100 1000");
            case JOB_SETTINGS -> this::floodJobSettings;
            case TRACKED_JOB -> this::floodTrackedJobs;
            case SUPERSEDED_JOB -> this::floodSupersededJobs;
            case FAILURE -> this::floodFailures;
            // These do not grow with the load.
            case SKIPPED_RANGE, WRITER_NAME, OUTAGES, BACKUP_HOLD, REPAIR -> () -> {};
        };
        flood.run();
    }

    private void floodStreams() {
        assertTrue(askEach(FLOOD / 2, "XADD s# * f v") > 0);
        assertUsed(7 / 8.0);
        assertWarned("s\\d+", "new streams");
        assertWorks("other");
        askEach(FLOOD / 2, "DEL s#");
        assertOthersWork();
    }

    private void floodIndexes() {
        member.limits = member.limits.withStreams(TABLE_BYTES, 2, 128);
        member.restart();
        final int streams = FLOOD / 2 - askEach(FLOOD / 2, "XADD s# * f v");
        for (int i = 0; askEach(streams, "XADD s# * f v") == 0; i++) {
            assertTrue(i < 100, "the streams do not fill the table");
        }
        assertWarned("s\\d+", "messages");
        assertWorks("other");
        askEach(streams, "XTRIM s# MAXLEN 0");
        assertEquals(0, askEach(10, "XADD s# * f v"));
    }

    private void floodStreamSettings(final String setting) {
        final int streams = FLOOD / 2 - askEach(FLOOD / 2, "XADD s# * f v");
        askEach(streams, "XCFGSET s# " + setting);
        assertWorks("other");
        askEach(streams, "DEL s#");
        assertOthersWork();
    }

    private void floodProtectedStreams() {
        final int streams = FLOOD / 2 - askEach(FLOOD / 2, "XADD s# * f v");
        askEach(streams, "XPROTECT s# ON");
        assertWorks("other");
        assertEquals(0, askEach(streams, "XPROTECT s# OFF"));
        assertEquals(0, askEach(streams, "DEL s#"));
        assertOthersWork();
    }

    private void floodIdempotentIds() {
        final int added = FLOOD / 2 - askEach(FLOOD / 2, "XADD s IDMP p# job * f v");
        assertUsed(7 / 8.0);
        assertWarned("s", "idempotent IDs");
        assertOthersWork();
        assertEquals(0, askEach(added, "XADD s IDMP p# job * f v"));
        assertEquals(added, member.number("XLEN s"), "an ID was forgotten");
        member.idle(105);
        assertEquals(0, askEach(added / 2, "XADD s IDMP q# job * f v"));
    }

    private void floodExtraIds() {
        for (int i = 0; i < 5; i++) {
            assertEquals(0, askEach(FLOOD / 5, "XADD s IDMP p" + i + " # * f v"));
        }
        final long extraBytes = member.replica.table().rows().extraIdBytes();
        assertTrue(extraBytes > TABLE_BYTES / 16 && extraBytes <= TABLE_BYTES / 8, extraBytes + " bytes");
        assertOthersWork();
        member.idle(105);
        assertEquals(0, member.replica.table().rows().extraIdBytes());
    }

    private void floodDeletedSchedules() {
        for (int round = 0; round < 10; round++) {
            assertEquals(0, askEach(200, "XCFGSET s" + round + "-# SCHEDULE at target", "DEL s" + round + "-#"));
            member.idle(1);
        }
        assertTrue(used() < 0.025, () -> "at " + used());
        assertOthersWork();
    }

    private void floodSchedule(final String options, final double documented) {
        member.ask("XCFGSET s SCHEDULE at target" + options);
        final String add = "XADD s * k # at " + (member.wallMs() + 30_000);
        final int added = FLOOD / 2 - askEach(FLOOD / 2, add);
        assertTrue(added >= 0.98 * documented * TABLE_BYTES / (64 << 20), added + " fit");
        assertWarned("s", "scheduled messages");
        assertOthersWork();
        member.idle(30);
        assertEquals(added, member.number("XLEN target"));
        assertEquals(0, askEach(10, add));
    }

    private void floodDeletionMarks() {
        startDistinct(FLOOD, PATIENT + " MAXPENDING 100000");
        while (!read().isEmpty()) {
            assertTrue(used() < 1);
        }
        assertEquals(0, askEach(FLOOD, "XDEL s #"));
        assertWarned("s", "records of deleted pending messages");
        assertOthersWork();
        askEach(FLOOD, "XACK s g #");
        member.idle(30);
        assertTrue(used() < 0.1);
    }

    private void floodGroups() {
        assertTrue(askEach(FLOOD / 2, "XGROUP CREATE s g# 0 MKSTREAM") > 0);
        assertUsed(7 / 8.0);
        assertWarned("s", "new groups");
        assertOthersWork();
        askEach(FLOOD / 2, "XGROUP DESTROY s g#");
        assertEquals("+OK", member.ask("XGROUP CREATE s g 0"));
    }

    private void floodGroupSettings(final String setting) {
        final int groups = FLOOD / 2 - askEach(FLOOD / 2, "XGROUP CREATE s g# 0 MKSTREAM");
        askEach(groups, "XGROUP " + setting);
        assertWorks("other");
        member.ask("DEL s");
        assertOthersWork();
    }

    private void floodBusyConsumers() {
        startDistinct(FLOOD / 4, PATIENT);
        askEach(FLOOD / 4, "XREADGROUP GROUP g worker# COUNT 1 STREAMS s >");
        // Idle consumers may add a 32nd before the pruner drops them.
        assertTrue(used() > 0.87 && used() < 0.91, () -> "at " + used());
        assertWarned("s", "(new consumers|pending messages)");
        assertOthersWork();
        assertRecovers(FLOOD / 4);
    }

    private void floodIdleConsumers() {
        startDistinct(5, PATIENT + " MAXPENDING 10");
        assertEquals(0, askEach(FLOOD / 2, "XGROUP CREATECONSUMER s g worker#"));
        assertOthersWork();
        assertRecovers(5);
    }

    private void floodOneKey() {
        start("a".repeat(FLOOD / 4), PATIENT + " ORDERBY k");
        askEach(10, READ);
        assertEquals(125_000.0 * TABLE_BYTES / (64 << 20), (double) waiting("g"), 3);
        assertWarned("s", "pending messages");
        assertOthersWork();
        assertRecovers(FLOOD / 4);
    }

    private void floodJobSettings() {
        final int queues = FLOOD / 40;
        for (int i = 1; i <= queues; i++) {
            createTrackableQueue("s" + i);
        }
        assertTrue(askEach(queues, "XCFGSET s# JOBS g s#:later s#:" + "o".repeat(200)) > 0);
        assertWorks("other");
        askEach(queues, "DEL s# s#:later s#:" + "o".repeat(200));
        member.idle(65);
        assertTrue(used() < 0.02, () -> "at " + used());
    }

    private void floodTrackedJobs() {
        createTrackableQueue("s");
        assertEquals("+OK", member.ask("XCFGSET s JOBS g s:later s:outcomes"));
        final int added = FLOOD / 8 - askEach(FLOOD / 8, "XJOBADD s k# FIELDS");
        assertUsed(1 / 4.0);
        assertOthersWork();
        assertEquals(0, askEach(added, "XJOBCANCEL s key:k#"));
        member.idle(11);
        assertEquals(0, askEach(added / 2, "XJOBADD s new# FIELDS"));
    }

    private void floodSupersededJobs() {
        createTrackableQueue("s");
        assertEquals("+OK", member.ask("XCFGSET s JOBS g s:later s:outcomes"));
        assertTrue(askEach(FLOOD / 8, "XJOBADD s k REPLACE FIELDS", READ_ONE) > 0);
        assertTrue(member.replica.table().rows().count(RowKind.SUPERSEDED_JOB.type) > 0);
        assertOthersWork();
        member.ask("DEL s");
        member.idle(1);
        assertEquals(0, member.replica.table().rows().count(RowKind.SUPERSEDED_JOB.type));
    }

    private void floodFailures() {
        startDistinct(FLOOD / 4, PATIENT);
        assertEquals(0, askEach(FLOOD / 4, READ_ONE, "XNACK s g FAIL IDS 1 # REASON r# STACK s#", "XACK s g #"));
        final long records = member.replica.figures().failures().bytes();
        assertTrue(records > TABLE_BYTES / 16 && records <= TABLE_BYTES / 8, () -> records + " bytes");
        assertOthersWork();
        // They take nothing from the largest use, and a full table takes nothing from them.
        assertTrue(askEach(FLOOD / 2, "XADD s# * f v") > 0);
        assertUsed(7 / 8.0);
        member.ask("XADD s " + FLOOD + " f v", READ_ONE, "XNACK s g FAIL IDS 1 " + FLOOD + " REASON last");
        assertTrue(member.ask("XINFO FAILURES s g " + FLOOD).endsWith(" last"));
        member.ask("DEL s");
        assertEquals(0, member.replica.figures().failures().bytes());
    }

    private void createTrackableQueue(final String name) {
        createQueue(name);
        assertEquals("+OK", member.ask("XCFGSET " + name + ":later SCHEDULE job-at " + name + " REPLACEBY job-key"));
    }

    private void floodWriters() {
        restartWithTable(2 * TABLE_BYTES);
        assertEquals(0, askEach(FLOOD, "WRITER"));
        assertUsed(7 / 8.0);
        assertOthersWork();
    }

    static Stream<Arguments> failures() {
        return Stream.of("", " MAXPENDING 10", " MAXPENDING 100000", " ORDERBY k", " ORDERBY k MAXPENDING 100000")
                .flatMap(limit -> Stream.of("FAIL IDS 1 #", "SILENT IDS 1 # DELAY 60000")
                        .map(answer -> Arguments.of(BACKOFF + limit, answer)));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("failures")
    void floodRetries(final String policy, final String answer) {
        startDistinct(FLOOD, policy);
        for (List<Integer> ids = read(READ_ONE); !ids.isEmpty(); ids = read(READ_ONE)) {
            assertEquals(":1", member.ask("XNACK s g " + answer.replace("#", words(ids))));
        }
        assertTrue(lag() > 0, "the flood is too small");
        assertWarned("s", "pending messages");
        assertOthersWork();
        assertEquals(1, member.replica.figures().groups().waiting().heldUpGroups());
        member.restart();
        assertRecovers(FLOOD);
        member.idle(2);
        assertEquals(0, member.replica.figures().groups().waiting().heldUpGroups());
    }

    static Stream<Arguments> splits() {
        return Stream.of("", " MAXPENDING 100000", " ORDERBY k MAXPENDING 100000")
                .flatMap(limit -> Stream.of(
                                "XNACK s g FAIL IDS 1 # DELAY 60000 RETRYCOUNT #",
                                "XCLAIM s g d 0 # IDLE #",
                                "XCLAIM s g c 0 # IDLE # JUSTID",
                                "XCLAIM s g worker# 0 #")
                        .map(split -> Arguments.of(PATIENT + limit, split)));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("splits")
    void batchesThatAreSplitLaterLeaveRoom(final String policy, final String split) {
        startDistinct(FLOOD, policy);
        askEach(50, READ);
        askEach(FLOOD, split);
        assertOthersWork();
        assertRecovers(FLOOD);
    }

    @Test
    @Tag("slow")
    void batchesThatTimeOutLeaveRoomAndAreFinished() {
        startDistinct(FLOOD, PATIENT);
        askEach(50, READ);
        member.idle(61);
        askEach(FLOOD / 2, READ_ONE, READ_ONE.replace(" c ", " d "));
        assertOthersWork();
        assertRecovers(FLOOD);
    }

    /** Version 0.6 could leave a table like this. */
    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 100000", " ORDERBY k MAXPENDING 100000"})
    void tableThatRetriesHaveFilledEmptiesItself(final String limit) {
        restartWithTable(64 << 20);
        startDistinct(700, BACKOFF + limit);
        askEach(600, READ_ONE, "XNACK s g FAIL IDS 1 # DELAY 60000 RETRYCOUNT #");
        restartWithTable(32 << 10);
        member.assertError("OOM", "XADD other * f v");
        assertRecovers(700);
        assertOthersWork();
    }

    @Test
    void claimsByANewWorkerEmptyAGroupWithoutAPolicy() {
        startDistinct(FLOOD, "OFF");
        assertTrue(askEach(FLOOD / 2, READ_ONE, READ_ONE.replace(" c ", " d ")) > 0);
        assertUsed(7 / 8.0);
        assertWarned("s", "pending messages");
        assertOthersWork();
        while (pending() > 0) {
            final List<Integer> reply = read("XAUTOCLAIM s g new 1 0 JUSTID");
            assertTrue(member.number("XACK s g " + words(reply.subList(1, reply.size()))) > 0);
        }
        assertFalse(read().isEmpty());
    }

    @Test
    @Tag("slow")
    void severalFloodsTogetherLeaveRoom() {
        for (final String name : List.of("s", "t", "u")) {
            createQueue(name);
            assertEquals(0, askEach(FLOOD / 2, "XADD " + name + " # f v"));
            askEach(
                    FLOOD / 2,
                    "XREADGROUP GROUP g c COUNT 1 STREAMS " + name + " >",
                    "XNACK " + name + " g FAIL IDS 1 # DELAY 60000 RETRYCOUNT #");
            assertWarned(name, "pending messages");
        }
        assertTrue(askEach(FLOOD / 10, "XADD v IDMP p# job * f v") > 0);
        assertWorks("other");
        assertRecovers(FLOOD / 2);
    }

    private void createQueue(final String name) {
        assertEquals(
                "+OK +OK +OK +OK",
                member.ask(
                        "XGROUP CREATE " + name + " g 0 MKSTREAM",
                        "XGROUP POLICY " + name + " g " + BACKOFF,
                        "XCFGSET " + name + " TRIMACKED 0",
                        "XCFGSET " + name + ":later SCHEDULE at " + name));
    }

    private void assertOthersWork() {
        assertWorks("other");
        final String name = "new" + probes;
        createQueue(name);
        assertWorks(name);
    }

    /** An idempotent and a delayed job reach new workers, fail once, and are finished. */
    private void assertWorks(final String queue) {
        assertEquals(
                0,
                askEach(
                        1,
                        "XADD " + queue + " IDMP p" + ++probes + " job * f v",
                        "XADD " + queue + ":later * at " + (member.wallMs() + 500)),
                () -> "refusals at " + used());
        member.idle(2);
        final String read = "XREADGROUP GROUP g worker" + probes + " COUNT 1 STREAMS " + queue + " >";
        final String jobs = longIds(member.ask(read, read));
        assertEquals(":2", member.ask("XNACK " + queue + " g SILENT IDS 2 " + jobs), () -> "at " + used());
        assertEquals(jobs, longIds(member.ask(read, read)));
        assertEquals(":2", member.ask("XACK " + queue + " g " + jobs));
    }

    private static String longIds(final String reply) {
        return Pattern.compile("\\d{13}-\\d+")
                .matcher(reply)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining(" "));
    }

    /** A new worker gets each message exactly once, after all timeouts and delays have ended. */
    private void assertRecovers(final int messages) {
        member.idle(91);
        final List<Integer> finished = new ArrayList<>();
        final String read = "XREADGROUP GROUP g rescuer COUNT 100 STREAMS s >";
        for (List<Integer> ids = read(read); !ids.isEmpty(); ids = read(read)) {
            finished.addAll(ids);
            assertEquals(ids.size(), member.number("XACK s g " + words(ids)));
        }
        assertEquals(messages, finished.size());
        assertEquals(range(1, messages), finished.stream().sorted().toList());
    }

    private double used() {
        return (double) member.replica.table().rows().limitedBytes() / member.limits.tableBytes();
    }

    private void assertUsed(final double share) {
        assertEquals(share + 0.01, used(), 0.012);
    }

    private void assertWarned(final String stream, final String use) {
        final Pattern warning = Pattern.compile("stream '" + stream + "' gets no more room for " + use);
        final long count = member.notices.stream().filter(warning.asPredicate()).count();
        assertTrue(
                count > 0 && count <= (stream.length() == 1 ? 2 : 100), () -> count + " warnings in " + member.notices);
        assertFalse(member.notices.toString().contains("'other'"));
    }
}

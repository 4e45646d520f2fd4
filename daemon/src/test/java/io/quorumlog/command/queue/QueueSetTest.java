package io.quorumlog.command.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of XQUEUE SET, which the CLI's {@code queue create} sends. Semicolons separate the commands of a table's cell. */
@NullMarked
final class QueueSetTest {
    private static final String GROUP = "XGROUP CREATE q workers 0 MKSTREAM";
    private static final String POLICY = "XGROUP POLICY q workers ";
    private static final String DEFAULTS = POLICY + "REDELIVER 30000 BACKOFF 600000 MAXDELIVER 5 DEADLETTER q:dead";
    private static final String TRIM = "XCFGSET q TRIMACKED 0";
    private static final String SCHEDULE = "XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key";
    private static final String JOBS = "XCFGSET q JOBS workers q:scheduled q:outcomes";
    private static final String ON_DEAD_POLICY = "XGROUP POLICY q:dead on-dead:workers ";

    private final SingleMember member = new SingleMember(2 << 20, TableLimits.DEFAULT);

    private Reply ask(final String request) {
        member.client.send(request);
        member.client.await();
        final byte[] bytes = member.client.takeOutput().getBytes(ISO_8859_1);
        final ReplyParser parser = new ReplyParser();
        assertTrue(parser.parse(bytes, 0, bytes.length), request);
        return parser.reply();
    }

    private void given(final String... scripts) {
        for (final String request : String.join(";", scripts).split(";", -1)) {
            if (!request.isBlank()) {
                final Reply reply = ask(request.strip());
                assertFalse(reply instanceof Reply.Failure, () -> request + ": " + reply);
            }
        }
    }

    private Reply exec(final String options) {
        given("MULTI", "XQUEUE SET q " + options);
        return ask("EXEC");
    }

    private static List<Reply> elements(final Reply reply) {
        return assertInstanceOf(Reply.Array.class, reply, reply::toString).values();
    }

    private static String text(final Reply command) {
        return elements(command).stream()
                .map(word -> assertInstanceOf(Reply.Bulk.class, word).text())
                .collect(Collectors.joining(" "));
    }

    private List<String> set(final String options) {
        final List<Reply> map = elements(elements(exec(options)).get(0));
        return elements(map.get(1)).stream().map(QueueSetTest::text).toList();
    }

    /** Also checks that a repeat has nothing left to do. */
    private void assertRuns(final String options, final String... commands) {
        assertEquals(List.of(commands), set(options));
        assertEquals(List.of(), set(options), "the repeat");
    }

    private void assertRefused(final String options, final String text) {
        final String before = state();

        final String error =
                assertInstanceOf(Reply.Failure.class, exec(options)).text();

        assertTrue(error.contains(text), error);
        assertEquals(before, state());
    }

    private String state() {
        final StringBuilder state = new StringBuilder(member.ask("XINFO CONFIG q workers"));
        for (final String stream : List.of("q", "q:dead", "q:scheduled", "q:outcomes", "later")) {
            state.append(member.ask("XINFO CONFIG " + stream, "XINFO GROUPS " + stream));
        }
        return state.toString();
    }

    @Test
    void newQueueGetsTheDefaults() {
        assertRuns("", GROUP, DEFAULTS, TRIM);
    }

    @Test
    void allPartsAreCreatedInOneOrder() {
        assertRuns(
                "JOBS-MAXAGE 7200000 KEEPLAST 9 ONDEAD $ TRACKED 1 DELAYSTREAM later TRIMACKED 4 RATE 2 RATE-MS 1000"
                        + " MAXDELIVER 6 ORDERBY k MAXPENDING 3 BACKOFF 9000 REDELIVER 7000",
                GROUP,
                POLICY + "REDELIVER 7000 BACKOFF 9000 MAXPENDING 3 ORDERBY k MAXDELIVER 6 DEADLETTER q:dead",
                "XGROUP RATE q workers 2 1000",
                "XCFGSET q TRIMACKED 4",
                "XCFGSET later SCHEDULE at q",
                SCHEDULE,
                JOBS,
                "XGROUP CREATE q:dead on-dead:workers $ MKSTREAM",
                ON_DEAD_POLICY + "REDELIVER 7000 BACKOFF 600000",
                "XCFGSET q:dead KEEPLAST 9",
                "XCFGSET q:outcomes MAXAGE 7200000");
        given("XGROUP PAUSE q workers");

        assertRuns("");
        assertRuns(
                "MAXDELIVER 25",
                POLICY + "REDELIVER 7000 BACKOFF 9000 MAXPENDING 3 ORDERBY k MAXDELIVER 25 DEADLETTER q:dead");
        assertEquals(":0", member.ask("XGROUP PAUSE q workers"));
        assertRuns("RATE 2 RATE-MS 2000", "XGROUP RATE q workers 2 2000");
        assertRuns("RATE OFF KEEPLAST OFF", "XGROUP RATE q workers OFF", "XCFGSET q:dead KEEPLAST OFF");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OFF                                   | ''                 | REDELIVER 30000 BACKOFF 600000 MAXDELIVER 5 DEADLETTER q:dead
            OFF                                   | REDELIVER 700000   | REDELIVER 700000 BACKOFF 700000 MAXDELIVER 5 DEADLETTER q:dead
            REDELIVER 5 BACKOFF 9                 | REDELIVER 20       | REDELIVER 20 BACKOFF 20
            REDELIVER 5                           | REDELIVER 20       | REDELIVER 20
            REDELIVER 5                           | MAXDELIVER 2       | REDELIVER 5 MAXDELIVER 2 DEADLETTER q:dead
            MAXDELIVER 2 DEADLETTER d             | MAXDELIVER 1       | MAXDELIVER 1 DEADLETTER d
            MAXDELIVER 2 DEADLETTER d             | BACKOFF 40000      | REDELIVER 30000 BACKOFF 40000 MAXDELIVER 2 DEADLETTER d
            MAXDELIVER 2 DEADLETTER d             | MAXPENDING 3       | REDELIVER 30000 MAXPENDING 3 MAXDELIVER 2 DEADLETTER d
            MAXDELIVER 2 DEADLETTER d             | ORDERBY k          | REDELIVER 30000 ORDERBY k MAXDELIVER 2 DEADLETTER d
            REDELIVER 5 MAXPENDING 3 ORDERBY k    | ORDERBY other      | REDELIVER 5 MAXPENDING 3 ORDERBY other
            REDELIVER 5 ORDERBY k                 | MAXPENDING 7       | REDELIVER 5 MAXPENDING 7 ORDERBY k
            REDELIVER 5 MAXPENDING 1              | UNORDERED 1        | REDELIVER 5 MAXPENDING 1 UNORDERED
            REDELIVER 5 MAXPENDING 1 UNORDERED    | REDELIVER 6        | REDELIVER 6 MAXPENDING 1 UNORDERED
            REDELIVER 5 MAXPENDING 2 UNORDERED    | MAXPENDING 1       | REDELIVER 5 MAXPENDING 1 UNORDERED
            REDELIVER 5 MAXPENDING 1 UNORDERED    | ORDERBY k UNORDERED OFF | REDELIVER 5 MAXPENDING 1 ORDERBY k
            REDELIVER 5 ORDERBY k                 | ORDERBY off        | REDELIVER 5
            REDELIVER 5 MAXPENDING 3 ORDERBY k    | ORDERBY OFF        | REDELIVER 5 MAXPENDING 3
            REDELIVER 5 ORDERBY k                 | ORDERBY OFF MAXPENDING 2 UNORDERED 1 | REDELIVER 5 MAXPENDING 2 UNORDERED
            REDELIVER 5 MAXPENDING 3 ORDERBY k    | ORDERBY OFF MAXPENDING OFF | REDELIVER 5
            REDELIVER 5 MAXPENDING 3 ORDERBY k    | MAXPENDING OFF     | REDELIVER 5 MAXPENDING 10000 ORDERBY k
            REDELIVER 5 MAXPENDING 2 UNORDERED    | MAXPENDING OFF     | REDELIVER 5
            REDELIVER 5 MAXPENDING 2 UNORDERED    | MAXPENDING OFF ORDERBY k | REDELIVER 5 ORDERBY k
            """)
    void policyKeepsWhatIsNotNamed(final String stored, final String options, final String expected) {
        given(GROUP, POLICY + stored);

        assertRuns(options, POLICY + expected);
        assertRuns(options);
    }

    @Test
    void jobsThatWaitForTheirKeyAreDeliveredOnceTheOrderIsRemoved() {
        final String read = "XREADGROUP GROUP workers w STREAMS q >";
        given(GROUP, POLICY + "REDELIVER 60000 ORDERBY k", "XADD q 1 k a; XADD q 2 k a; XADD q 3 k a");
        assertEquals(1, messages(ask(read)));

        assertRuns("ORDERBY OFF", POLICY + "REDELIVER 60000");

        assertEquals(2, messages(ask(read)));
    }

    private static int messages(final Reply read) {
        return elements(elements(elements(read).getFirst()).get(1)).size();
    }

    @Test
    void onlyGroupIsChosenAndOnDeadGroupsDoNotCount() {
        given("XGROUP CREATE q g 0 MKSTREAM", "XGROUP POLICY q g REDELIVER 5", "XGROUP CREATE q on-dead:other 0");

        assertRuns("REDELIVER 6", "XGROUP POLICY q g REDELIVER 6");
    }

    @Test
    void existingStreamKeepsItsMessagesUntilTrimmingIsNamed() {
        given("XADD q 1 f v");

        assertRuns("SCHEDULED 1", GROUP, DEFAULTS, SCHEDULE);
        assertRuns("TRIMACKED ON", TRIM);
        assertRuns("TRIMACKED 50", "XCFGSET q TRIMACKED 50");
        assertRuns("TRIMACKED ON");
    }

    @Test
    void streamThatItsScheduleHasCreatedAgainCountsAsNew() {
        given(SCHEDULE, "DEL q", "XADD q 1 f v");

        assertRuns("", GROUP, DEFAULTS, TRIM);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            XCFGSET q:scheduled SCHEDULE at elsewhere
            XCFGSET q:scheduled SCHEDULE at q; XCFGSET q TRIMACKED 7
            XCFGSET q:scheduled SCHEDULE at q; XGROUP CREATE q first 0
            """)
    void noOtherExistingStreamCountsAsNew(final String state) {
        given("XADD q 1 f v", state);

        assertRuns("GROUP workers", GROUP, DEFAULTS);
    }

    @Test
    void delayStreamOfTheQueueKeepsItsField() {
        set("");
        given("XCFGSET later SCHEDULE due q");

        assertRuns("DELAYSTREAM later");
    }

    @Test
    void trackedQueueKeepsItsOwnStreams() {
        set("");
        given("XCFGSET later SCHEDULE job-at q REPLACEBY job-key", "XCFGSET q JOBS workers later out");

        assertRuns("TRACKED 1 JOBS-MAXAGE 5000", "XCFGSET out MAXAGE 5000");
        given("DEL out");
        assertRuns("JOBS-MAXAGE 6000", "XCFGSET q JOBS workers later out", "XCFGSET out MAXAGE 6000");
    }

    @Test
    void outcomesOfADeletedQueueAreUsedAgain() {
        set("TRACKED 1");
        given("XJOBADD q k FIELDS f v", "XJOBCANCEL q key:k", "DEL q");
        assertEquals(":1", member.ask("XLEN q:outcomes"));

        assertRuns("TRACKED 1", GROUP, DEFAULTS, TRIM, JOBS);
    }

    @Test
    void deadLettersAreLimitedInThePolicysStream() {
        given(GROUP, POLICY + "REDELIVER 5 MAXDELIVER 2 DEADLETTER shared");

        assertRuns("KEEPLAST 0", "XCFGSET shared KEEPLAST 0");
    }

    @Test
    void onDeadGroupKeepsItsPositionAndPolicy() {
        given("XADD q:dead 1 f older");
        set("REDELIVER 3600000 ONDEAD $");
        given("XADD q:dead 2 f newer", ON_DEAD_POLICY + "REDELIVER 77000");
        assertRuns("ONDEAD $");

        given(ON_DEAD_POLICY + "MAXDELIVER 7 DEADLETTER unhandled");
        assertRuns("ONDEAD $", ON_DEAD_POLICY + "REDELIVER 30000 BACKOFF 600000 MAXDELIVER 7 DEADLETTER unhandled");

        final String letters = member.ask("XREADGROUP GROUP on-dead:workers c STREAMS q:dead >");
        assertTrue(letters.contains("newer") && !letters.contains("older"), letters);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                       | GROUP on-dead:workers               | reserved
            ''                                       | BACKOFF 29000                       | 30000
            ''                                       | UNORDERED 1                         | UNORDERED
            ''                                       | ORDERBY k MAXPENDING 100001         | 100000
            ''                                       | JOBS-MAXAGE 1000                    | tracked
            ''                                       | DELAYSTREAM q                       | ''
            ''                                       | DELAYSTREAM q:dead                  | ''
            ''                                       | DELAYSTREAM q:scheduled SCHEDULED 1 | q:scheduled
            ''                                       | DELAYSTREAM q:scheduled TRACKED 1   | q:scheduled
            XCFGSET q SCHEDULE at elsewhere          | ''                                  | ''
            XCFGSET q:dead SCHEDULE at q             | ''                                  | ''
            XADD later 1 f v                         | DELAYSTREAM later                   | later
            XGROUP CREATE later g 0 MKSTREAM         | DELAYSTREAM later                   | later
            XCFGSET later SCHEDULE at elsewhere      | DELAYSTREAM later                   | later
            XADD q:scheduled 1 f v                   | SCHEDULED 1                         | q:scheduled
            XCFGSET q:scheduled SCHEDULE at q        | SCHEDULED 1                         | q:scheduled
            XADD q:outcomes 1 winner ada             | TRACKED 1 JOBS-MAXAGE 1000          | q:outcomes
            XGROUP CREATE q:outcomes g 0 MKSTREAM    | TRACKED 1                           | q:outcomes
            XCFGSET q:dead SCHEDULE at elsewhere     | ONDEAD $                            | ''
            XCFGSET q:dead SCHEDULE at elsewhere     | KEEPLAST 1                          | would delete
            XADD q:dead 1 f v; XCFGSET q:dead TRIMACKED 0 | ONDEAD $                       | TRIMACKED
            """)
    void refusedQueueIsNotCreated(final String state, final String options, final String text) {
        given(state);

        assertRefused(options, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REDELIVER 5000                                | TRACKED 1            | dead-letter stream
            REDELIVER 5000                                | KEEPLAST 1           | dead-letter stream
            REDELIVER 5000                                | ONDEAD $             | dead-letter stream
            REDELIVER 5000                                | BACKOFF 4999         | 5000
            REDELIVER 5000 MAXDELIVER 2 DEADLETTER shared | ONDEAD $ SCHEDULED 1 | DEADLETTER q:dead
            REDELIVER 5000 MAXPENDING 1 UNORDERED         | ORDERBY k            | UNORDERED
            """)
    void optionThatDoesNotFitThePolicyIsRefused(final String stored, final String options, final String text) {
        given(GROUP, POLICY + stored);

        assertRefused(options, text);
    }

    @Test
    void severalGroupsNeedAName() {
        given(GROUP, "XGROUP CREATE q second 0");

        assertRefused("", "has 2 consumer groups");
        assertRefused("ORDERBY k", "has 2 consumer groups");
    }

    @Test
    void secondGroupIsNotTracked() {
        set("TRACKED 1");

        assertRefused("GROUP second TRACKED 1", "'workers'");
    }

    @Test
    void suspendedScheduleIsNeitherResumedNorTrimmed() {
        given(SCHEDULE, "XCFGSET q:scheduled SCHEDULE OFF");
        given("XCFGSET q:dead SCHEDULE at elsewhere REPLACEBY k", "XCFGSET q:dead SCHEDULE OFF");

        assertRefused("SCHEDULED 1", "suspended");
        assertRefused("KEEPLAST 1", "would delete");
    }

    @Test
    void nameOfTheOnDeadGroupMustFit() {
        assertRefused("ONDEAD $ GROUP " + "g".repeat(249), "bytes");
    }
}

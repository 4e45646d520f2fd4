package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the xjob commands, {@code --} makes the rest of the line the last value. */
@NullMarked
@Timeout(90)
final class RestOfLineTest {
    private final FakeNode node = new FakeNode();

    /** Each has a comma between its words. */
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @BeforeEach
    void recordRequests() {
        node.script((words, session) -> {
            final boolean isJobCommand = words.get(0).matches("(?i)xjob.*");
            if (isJobCommand) {
                requests.add(String.join(",", words));
                session.reply("-ERR recorded\r\n");
            }
            return isJobCommand;
        });
    }

    @AfterEach
    void closeNode() {
        node.close();
    }

    /** Returns the errors. */
    private String run(final String input, final String... words) {
        final List<String> arguments = new ArrayList<>(List.of("--servers", node.address(), "--timeout", "60"));
        arguments.addAll(List.of(words));
        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        final ByteArrayInputStream in = new ByteArrayInputStream(input.getBytes(UTF_8));
        new ClientMain(in, new ByteArrayOutputStream(), errors, false, Map.of(), user -> "")
                .run(arguments.toArray(String[]::new));
        return errors.toString(UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            xjobadd s k fields data -- {"to": "ada"}    | xjobadd,s,k,fields,data,{"to": "ada"}
            XJOBADD s k REPLACE FIELDS a 1 b -- x -- y  | XJOBADD,s,k,REPLACE,FIELDS,a,1,b,x -- y
            xjobadd s -- idmp -- -- fields a -- x y     | xjobadd,s,--,idmp,--,--,fields,a,x y
            xjobadd s fields idmp fields 1 fields -- x  | xjobadd,s,fields,idmp,fields,1,fields,--,x
            xjobadd s k at +5s fields delay 5s a --     | xjobadd,s,k,at,+5s,fields,delay,5s,a,
            xjobadd s k fields a -- --timeout=3 is low  | xjobadd,s,k,fields,a,--timeout=3 is low
            xjobdone s -- 1-0 ifowner -- result -- a b  | xjobdone,s,--,1-0,ifowner,--,result,a b
            xjobdone s result 1-0 ifowner --            | xjobdone,s,result,1-0,ifowner,--
            xjobdone s g 1-0 result -- --json           | xjobdone,s,g,1-0,result,--json
            xjobprogress s -- -- 1-0 -- 40% done        | xjobprogress,s,--,--,1-0,40% done
            xjobget s full key:a -- key:b c             | xjobget,s,full,key:a,key:b c
            xjobcancel s -- key:b c                     | xjobcancel,s,key:b c
            xjobretry s -- key:b c                      | xjobretry,s,key:b c
            xjoblist s 0 20 -- done                     | xjoblist,s,0,20,done
            """)
    void linesAndArgumentsGiveTheSameRequest(final String line, final String request) {
        run(line + "\n");
        run("", line.split(" ", -1));
        assertEquals(List.of(request, request), requests);
    }

    @Test
    void quotedDashesAreAValueAndTheRestKeepsItsSpacesAndQuotes() {
        run("xjobadd s k fields a \"--\" b --  'x'  y\n");
        assertEquals(List.of("xjobadd,s,k,fields,a,--,b, 'x'  y"), requests);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "xjobadd s k fields --json 1",
                "xjobadd s k fields a 1 --timeout 3",
                "xjobdone s g 1-0 result a --json",
                "xjobprogress s g c 1-0 a --json",
                "xjobget s key:a --json"
            })
    void optionThatIsNoValueIsRefused(final String line) {
        final String errors = run(line + "\n");
        assertTrue(errors.contains("nothing was sent"), errors);
        assertEquals(List.of(), requests);
    }
}

package io.quorumlog.process;

import static io.quorumlog.process.Requests.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs find flags, commands and the keys of STATUS by their names, so those of the previous release must remain. */
@Tag("slow")
final class PreviousReleaseIT {
    /** The release notes have a step for each of these. */
    private static final Set<String> REMOVED = Set.of("level_rises_in_ms");

    @RegisterExtension
    final ProcessCluster previous = new ProcessCluster(1);

    @RegisterExtension
    final ProcessCluster current = new ProcessCluster(1);

    @Test
    void nodeHasAllCommandsAndStatusKeys() {
        previous.giveVersion(1, Version.previous());
        previous.startAll();
        current.startAll();

        for (String command : List.of("HELP", "STATUS")) {
            assertNoneIsMissing("(?m)^\\w+", (String) call(previous, 1, command), (String) call(current, 1, command));
        }
    }

    @ParameterizedTest
    @CsvSource({"node, --help", "client, help all", "cluster, --help"})
    void scriptHasAllFlagsAndCommands(String script, String arguments) throws IOException {
        assertNoneIsMissing(
                "--[a-z-]+|(?m)^  (scripts/cluster )?[a-z]+(?= [A-Z\\[]|  |$)",
                help(Version.previous(), script, arguments),
                help(Version.TODAY, script, arguments));
    }

    private String help(Version version, String script, String arguments) throws IOException {
        ToolRun help = ToolRun.run(current, version.script(script, List.of(arguments.split(" ", -1))), "");
        assertEquals(0, help.status(), help::output);
        return help.output();
    }

    private static void assertNoneIsMissing(String name, String previousText, String currentText) {
        Set<String> missing = find(name, previousText);
        assertFalse(missing.isEmpty(), previousText);
        missing.removeAll(find(name, currentText));
        missing.removeAll(REMOVED);
        assertEquals(Set.of(), missing);
    }

    private static Set<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}

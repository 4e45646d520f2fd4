package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The code blocks of one section of the manual, which a test applies to its cluster in order. Only addresses, paths and the
 * CLI's timeout differ from the page.
 */
final class Runbook {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```\n(.*?)^ *```$");
    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.0\\.([1-9])(:5500)?(:6500)?");
    private static final Pattern SETTING = Pattern.compile("QUORUMLOG_([A-Z_]+)=(.*)");
    private static final String EXPORT = "export QUORUMLOG_SERVERS=";
    /** The only failure after which the manual says to wait and repeat the command. */
    private static final Pattern BLANK_REFUSAL = Pattern.compile("member [0-9]+ is blank: ");

    private static final int ATTEMPTS = 5;

    private final ChangingCluster cluster;
    private final Deque<String> blocks = new ArrayDeque<>();
    private String servers;

    /** Reads the section up to the next heading, from a page in {@code docs/operate}. */
    Runbook(final ChangingCluster cluster, final String page, final String heading) throws IOException {
        this.cluster = cluster;
        servers = cluster.servers(1, 2, 3);
        final Matcher section = Pattern.compile("(?ms)^#+ " + heading + "\n(.*?)(?=^#+ |\\z)")
                .matcher(Files.readString(Version.ROOT.resolve("docs/operate").resolve(page)));
        assertTrue(section.find(), heading);
        BLOCK.matcher(section.group(1)).results().forEach(block -> blocks.add(block.group(1)));
    }

    /** The only block of a page in {@code docs/operate} that contains a text. */
    static String blockWith(final String page, final String text) throws IOException {
        final List<String> found = BLOCK.matcher(
                        Files.readString(Version.ROOT.resolve("docs/operate").resolve(page))
                                .replaceAll("(?ms)^ *```yaml\n.*?```$", ""))
                .results()
                .map(block -> block.group(1).replaceAll("(?m)^ +", ""))
                .filter(block -> block.contains(text))
                .toList();
        assertEquals(1, found.size(), text);
        return found.get(0);
    }

    /** The setting that a variable stands for, given the variable's name without its prefix. */
    static String settingName(final String variable) {
        return variable.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Gives these machines the settings of the next block, from their next start on. Each keeps its own ID. */
    Runbook configure(final int... ids) {
        for (final String line : next()) {
            final Matcher setting = SETTING.matcher(line);
            assertTrue(setting.matches(), line);
            final String name = settingName(setting.group(1));
            if (name.equals("node-id")) {
                assertEquals(Integer.toString(ids[0]), setting.group(2));
                continue;
            }
            for (final int id : ids) {
                cluster.setting(id, name, setting.group(2));
            }
        }
        return this;
    }

    /** Like {@link #configure}, and starts the nodes. */
    Runbook start(final int... ids) {
        configure(ids);
        for (final int id : ids) {
            cluster.start(id);
        }
        return this;
    }

    /** Runs the CLI commands of the next block; returns what they print. */
    String runClient() throws IOException {
        final StringBuilder output = new StringBuilder();
        for (final String line : next()) {
            if (line.startsWith(EXPORT)) {
                servers = line.substring(EXPORT.length());
            } else {
                assertTrue(line.startsWith("quorumlog-client "), line);
                output.append(client(line.substring(line.indexOf(' ') + 1)));
            }
        }
        return output.toString();
    }

    /** Runs a CLI command that is not on the page. */
    String client(final String arguments) throws IOException {
        return run("\"$SCRIPTS/client\" --servers " + servers + " --timeout 30 " + arguments, "", ATTEMPTS);
    }

    /** Runs the next block on a machine, with this input; returns what it prints. */
    String runOn(final int id, final String input) throws IOException {
        final String data = cluster.dataDir(id).getFileName().toString();
        final String commands = String.join("\n", next())
                .replaceAll("(?m)^sudo systemctl .*$", "")
                .replaceAll("sudo (-u quorumlog )?", "")
                .replace("/opt/quorumlog/bin/quorumlog-node", "\"$SCRIPTS/node\"")
                .replace("/var/lib/quorumlog", data)
                .replace("/var/lib", ".")
                .replace(".tar.gz quorumlog", ".tar.gz " + data);
        // On a real machine, the script reads this from the settings file.
        final List<String> flags = cluster.arguments(id);
        return run("export QUORUMLOG_CLUSTER=" + flags.get(flags.indexOf("--cluster") + 1) + "\n" + commands, input, 1);
    }

    /** Fails if the page has a step that the test has not taken. */
    void assertFinished() {
        assertEquals(List.of(), List.copyOf(blocks));
    }

    private List<String> next() {
        return withAddresses(cluster, blocks.remove())
                .lines()
                .map(String::strip)
                .toList();
    }

    /** Replaces the manual's addresses with those of a cluster. */
    static String withAddresses(final ChangingCluster cluster, final String text) {
        final String block = ADDRESS.matcher(text).replaceAll(address -> {
            final int id = Integer.parseInt(address.group(1));
            return cluster.host(id)
                    + (address.group(2) == null ? "" : ":" + cluster.peerPort(id))
                    + (address.group(3) == null ? "" : ":" + cluster.clientPort(id));
        });
        assertFalse(block.contains("10.0."), block);
        return block;
    }

    private String run(final String commands, final String input, final int attempts) throws IOException {
        final Path output = Files.createTempFile(cluster.directory(), "output", "");
        final Path typed = Files.writeString(Files.createTempFile(cluster.directory(), "input", ""), input);
        final ProcessBuilder builder = Version.TODAY
                .script("client", List.of())
                .command("sh", "-ec", commands)
                .directory(cluster.directory().toFile())
                .redirectInput(typed.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment()
                .put("SCRIPTS", Version.ROOT.resolve("scripts").toAbsolutePath().toString());
        builder.environment().put("JAVA_OPTS", Version.QUICK_COMPILER);
        for (int attempt = 1; ; attempt++) {
            try (NodeProcess process = NodeProcess.start(output, builder)) {
                if (process.awaitExit() == 0) {
                    return process.output();
                }
                if (attempt == attempts
                        || !BLANK_REFUSAL.matcher(process.output()).find()) {
                    throw new AssertionError(commands + " failed: " + process.output());
                }
                process.forgetOutput();
            }
        }
    }
}

package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands on {@code docs/operate/security.md}, pasted into a shell in a clone. Only ports and timeouts differ. */
@Tag("slow")
@Timeout(300)
final class GuardingPageIT {
    private static final String AS_CLIENT =
            " --tls --cacert certificates/ca.crt --cert certificates/client.crt --key certificates/client.key ";

    @TempDir
    Path clone;

    private final int clientPort = FreePorts.nextRun(3);
    private final int peerPort = FreePorts.nextRun(3);

    @BeforeEach
    void copyClone() throws IOException {
        Version.copyToday(clone);
    }

    @AfterEach
    void stop() throws Exception {
        paste("scripts/cluster stop");
    }

    @Test
    void fiveCommandsMakeAGuardedCluster() throws Exception {
        final String output = paste(block("Try TLS locally"));

        assertTrue(output.contains(" leads. Clients connect to:\n"), output);
        final Matcher end = Pattern.compile("\n([0-9]+-0)\nPONG\nERR this port speaks TLS only\n\n\\z")
                .matcher(output);
        assertTrue(end.find(), output);

        final String entry = paste("redis-cli -p 6500" + AS_CLIENT + "XRANGE greetings - +");
        assertTrue(entry.startsWith(end.group(1) + "\n") && entry.endsWith("\nhello\n"), entry);
    }

    @Test
    void clusterThatRunsChangesOverAndKeepsItsLog() throws Exception {
        paste("scripts/cluster start; scripts/client append hello");

        paste(block("Enable TLS on a running cluster"));

        final String output = paste("""
                redis-cli -p 6502%sREAD 0 BLOCK 60000
                redis-cli -p 6502 PING
                """.formatted(AS_CLIENT));
        assertTrue(output.endsWith("\nhello\nERR this port speaks TLS only\n\n"), output);
        ProcessCluster.untilTrue(
                "both other members to be connected with TLS",
                () -> paste("redis-cli -p 6500" + AS_CLIENT + "STATUS members").split("tls=yes", -1).length - 1 == 2);
    }

    @Test
    void userOfTheFileLogsInByHisPassword() throws Exception {
        final String output = paste(block("Users") + """
                export QUORUMLOG_TLS_PEERS=off
                QUORUMLOG_USERS=$PWD/users QUORUMLOG_USER=app QUORUMLOG_PASSWORD=$password scripts/cluster start 1 >&2
                redis-cli -p 6500 LAST
                REDISCLI_AUTH=$password redis-cli --user app -p 6500 APPEND hello
                """);

        assertTrue(output.endsWith("NOAUTH Authentication required.\n\n2\n"), output);
    }

    /** The last block below a heading. */
    private static String block(final String heading) throws IOException {
        final String page = Files.readString(Version.ROOT.resolve("docs/operate/security.md"));
        final Matcher section =
                Pattern.compile("(?ms)^## " + heading + "\n(.*?)(?=^## |\\z)").matcher(page);
        assertTrue(section.find(), heading);
        final Matcher blocks = Pattern.compile("(?ms)^```\n(.*?)^```$").matcher(section.group(1));
        String last = null;
        while (blocks.find()) {
            last = blocks.group(1);
        }
        return last;
    }

    /** What the commands print to standard output. */
    private String paste(final String commands) throws Exception {
        final Path errors = clone.resolve("errors");
        String here = commands;
        for (int i = 0; i < 3; i++) {
            here = here.replace("-p 650" + i, "-p " + (clientPort + i));
        }
        final String servers =
                "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(clientPort, clientPort + 1, clientPort + 2);
        here = here.replace("scripts/client ", "scripts/client --servers " + servers + " --timeout 60 ");
        final ProcessBuilder builder = new ProcessBuilder("bash", "-c", here)
                .directory(clone.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
        Version.setJava(builder.environment());
        builder.environment().put("JAVA_OPTS", Version.QUICK_COMPILER);
        builder.environment().put("CLIENT_PORT", Integer.toString(clientPort));
        builder.environment().put("PEER_PORT", Integer.toString(peerPort));
        final Process process = builder.start();
        process.getOutputStream().close();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), () -> output + read(errors));
        return output;
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}

package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.processes.FreePorts;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The page for three machines. Each machine is a loopback address and a directory, and only paths and ports differ. */
@Tag("slow")
final class DeploymentRunbooksIT {
    /** Runs a command on a machine's own directory. The machines have no user {@code quorumlog}. */
    private static final String SSH = """
            ssh() { mkdir -p "$1/conf"; $(echo "$*" | sed "s|.* sudo ||; s|-o quorumlog||; s|/opt/quorumlog|$1|"); }
            """;

    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(3);

    @Test
    void theClusterServesOnlyThoseWithACertificate() throws IOException {
        Version.copyToday(cluster.directory());
        paste(SSH + block("ssh $host")).expect(0, "made ca.crt");
        for (int id = 1; id <= cluster.size(); id++) {
            configure(id);
            cluster.start(id);
        }

        final String verification =
                block("scripts/client members").replace("client members", "client --timeout 60 members");
        paste(verification).expect(0, cluster.clientAddress(3));

        cluster.awaitOutput(1, "blank=no");
        try (RespClient plain = cluster.client(1)) {
            assertEquals(new RespClient.Failure("ERR this port speaks TLS only"), plain.call("FLUSHALL"));
        }
        final SSLContext noCertificate =
                new TlsFiles(null, null, cluster.directory().resolve("certificates/ca.crt")).context();
        try (RespClient stranger = new RespClient(cluster.host(1), cluster.clientPort(1), noCertificate)) {
            assertEquals(new RespClient.Failure("NOAUTH Authentication required."), stranger.call("FLUSHALL"));
        }
    }

    /** The settings are flags, because those of the fixture would override variables. */
    private void configure(final int id) throws IOException {
        final Path machine = cluster.directory().resolve(cluster.host(id));
        block("QUORUMLOG_NODE_ID=1")
                .replace("QUORUMLOG_NODE_ID=1", "QUORUMLOG_NODE_ID=" + id)
                .replace("QUORUMLOG_HTTP=7500", "QUORUMLOG_HTTP=" + FreePorts.next())
                .replace("/opt/quorumlog", machine.toString())
                .lines()
                .map(line -> line.substring("QUORUMLOG_".length()).split("=", 2))
                .forEach(setting -> cluster.setting(id, Runbook.settingName(setting[0]), setting[1]));
        assertEquals("only", cluster.arguments(id).get(cluster.arguments(id).indexOf("--tls-peers") + 1));
    }

    private String block(final String text) throws IOException {
        return Runbook.withAddresses(cluster, Runbook.blockWith("deployment.md", text));
    }

    private ToolRun paste(final String commands) throws IOException {
        final ProcessBuilder shell = Version.TODAY
                .script("client", List.of())
                .command("sh", "-ec", commands)
                .directory(cluster.directory().toFile());
        return ToolRun.run(cluster, shell, "");
    }
}

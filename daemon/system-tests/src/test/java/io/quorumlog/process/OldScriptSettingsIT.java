package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code scripts/cluster} restarts a node with the settings that a release's script has saved. */
@Tag("slow")
final class OldScriptSettingsIT extends ScriptFixture {
    @ParameterizedTest
    @EnumSource(names = {"V0_2", "V0_11"})
    void restartUsesTheSavedSettings(StoredRelease release) throws IOException {
        Path data = clone.resolve("data");
        StoredData.unpack(release.data("files").file(".zip"), data);
        // The stored ports may be in use.
        String topology = Files.readString(data.resolve("cluster"))
                .replaceAll("client_port=\\d+", "client_port=" + environment.get("CLIENT_PORT"))
                .replaceAll("peer_port=\\d+", "peer_port=" + environment.get("PEER_PORT"));
        Files.writeString(data.resolve("cluster"), topology);
        List.of("CLIENT_PORT", "PEER_PORT", "JAVA_OPTS").forEach(name -> environment.put(name, null));

        Outcome restart = run(List.of("cluster", "restart", "1"));

        assertEquals(0, restart.status(), restart::output);
        Path environ =
                Path.of("/proc", Files.readString(data.resolve("node-1/pid")).strip(), "environ");
        List<String> variables = List.of(Files.readString(environ, ISO_8859_1).split("\0", -1));
        assertTrue(variables.contains("JAVA_OPTS=-Dtitle=\"it's here\""), "JAVA_OPTS");
        assertTrue(variables.contains("QUORUMLOG_ELECTION_TIMEOUT_MS=333"), "the election timeout");
    }
}

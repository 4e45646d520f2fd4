package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A load balancer that puts the PROXY protocol's header in front of what a client sends. */
@Tag("slow")
final class ProxyProtocolIT {
    private static final String TEXT = "PROXY TCP4 192.0.2.1 192.0.2.2 1111 6500\r\n";

    /** Its second version: signature, version and command, family, length, and the same addresses and ports. */
    private static final String BINARY = "\r\n\r\n\0\r\nQUIT\n" + "\u0021\u0011\0\u000c" + "\u00c0\0\u0002\u0001"
            + "\u00c0\0\u0002\u0002" + "\u0004\u0057" + "\u0019\u0064";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void appendBehindTheHeaderIsNotRunAndBothSidesAreToldWhy() {
        cluster.startAll();

        for (final String header : List.of(TEXT, BINARY)) {
            try (RespClient client = cluster.client(1)) {
                client.sendRaw((header + "*2\r\n$6\r\nAPPEND\r\n$4\r\nevil\r\n").getBytes(StandardCharsets.ISO_8859_1));

                assertEquals(
                        new RespClient.Failure("ERR Protocol error: the PROXY protocol is not supported; turn it off"
                                + " for this port"),
                        client.receive());
                assertThrows(UncheckedIOException.class, client::receive);
            }
        }

        try (RespClient client = cluster.client(1)) {
            assertEquals(List.of(), client.call("READ", 1));
        }
        ProcessCluster.untilTrue(
                "the node to log the reason",
                () -> cluster.node(1).output().contains("closed=\"the PROXY protocol is not supported"));
    }
}

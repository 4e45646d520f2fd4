package io.quorumlog.process;

import static io.quorumlog.process.Requests.assertHolds;
import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The users files, tail states and import states of releases keep their meaning. Each test takes the first release of
 * each format, and the previous release. {@code make_files} in {@code scripts/old-version} shows what the files hold.
 */
@Tag("slow")
final class OldFilesIT {
    /** For a user with {@code read=prices add=invoices:* consume=orders manage=own?}. */
    private static final List<String> ALLOWED = List.of(
            "XLEN prices",
            "XADD invoices:eu * f v",
            "XLEN orders",
            "XREADGROUP GROUP ledger ann STREAMS orders >",
            "XACK orders ledger 1",
            "XGROUP CREATECONSUMER orders ledger bob",
            "XADD own1 MAXLEN 5 * f v",
            "XCFGSET own1 SCHEDULE at invoices:eu",
            "XCFGSET own1 SCHEDULE OFF",
            "DEL own1");

    private static final List<String> REFUSED = List.of(
            "XADD prices * f v",
            "XGROUP CREATE prices g 0 MKSTREAM",
            "XLEN invoices:eu",
            "XADD invoices * f v",
            "XADD invoices:eu MAXLEN 5 * f v",
            "XADD orders * f v",
            "XTRIM orders MAXLEN 0",
            "XGROUP POLICY orders ledger REDELIVER 1000",
            "XGROUP DESTROY orders ledger",
            "XCFGSET own1 SCHEDULE at prices",
            "DEL own12",
            "XLEN secret",
            "APPEND entry",
            "FLUSHALL");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @ParameterizedTest
    @EnumSource(names = {"V0_2", "V0_3", "V0_11"})
    void tailResumesAfterItsLastEntry(StoredRelease release) throws IOException {
        release.data("files").unpackInto(cluster);
        cluster.startAll();

        List<String> arguments = List.of(
                "--servers",
                cluster.servers(),
                "tail",
                "0",
                "--state",
                file("tail.state").toString());
        try (ClientProcess tail =
                new ClientProcess("the tail", Version.TODAY.script("client", arguments), file("entries"))) {
            assertTrue(tail.awaitLine(1).endsWith("\tunseen"), tail::toString);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_4", "V0_5", "V0_11"})
    void importContinuesOnlyItsUnfinishedStreams(StoredRelease release) throws IOException {
        release.data("files").unpackInto(cluster);
        cluster.startAll();

        try (RedisServer redis = new RedisServer(cluster.directory());
                RespClient source = redis.client()) {
            for (String stream : List.of("done", "growing")) {
                source.call("XADD", stream, 1, "f", "v");
                source.call("XADD", stream, 2, "f", "v");
            }
            // The state names another run of Redis, so the import needs to be told that this one has the same data.
            String state = file("import.state").toString();
            ToolRun.client(cluster, "", "import", redis.url(), "--state", state, "--finish", "--trust-source")
                    .expect(1, "'done' lacks 1 messages from 2-0 to 2-0");
        }

        assertEquals(1L, call(cluster, 1, "XLEN done"));
        assertEquals(2L, call(cluster, 1, "XLEN growing"));
        assertEquals(0L, call(cluster, 1, "EXISTS gone"));
    }

    @Test
    void userKeepsItsRole() throws IOException {
        startWithUsers(StoredRelease.V0_2);

        try (RespClient client = logIn()) {
            assertInstanceOf(Long.class, client.call("APPEND", "entry"));
            assertHolds(client.call("TRIM", 1), "NOPERM");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_5", "V0_11"})
    void userKeepsItsRightsPerStream(StoredRelease release) throws IOException {
        startWithUsers(release);
        run(cluster, 1, "XGROUP CREATE orders ledger 0 MKSTREAM", "XADD orders 1 account ada");

        try (RespClient client = logIn()) {
            for (String request : ALLOWED) {
                Object reply = client.call((Object[]) request.split(" ", -1));
                assertFalse(reply instanceof RespClient.Failure, () -> request + ": " + reply);
            }
            for (String request : REFUSED) {
                Object reply = client.call((Object[]) request.split(" ", -1));
                assertTrue(
                        assertInstanceOf(RespClient.Failure.class, reply, request)
                                .message()
                                .startsWith("NOPERM"),
                        request);
            }
            assertEquals(List.of("orders"), client.call("KEYS", "*"));
        }
    }

    private void startWithUsers(StoredRelease release) throws IOException {
        release.data("files").unpackInto(cluster);
        cluster.setting("users", file("users")).setting("anonymous", "any").startAll();
    }

    private RespClient logIn() throws IOException {
        RespClient client = cluster.client(1);
        assertEquals(
                "OK",
                client.call(
                        "AUTH", "billing", Files.readString(file("password")).strip()));
        return client;
    }

    private Path file(String name) {
        return cluster.directory().resolve(name);
    }
}

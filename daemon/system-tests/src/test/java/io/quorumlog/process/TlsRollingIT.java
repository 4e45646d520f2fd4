package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A cluster without TLS becomes one that speaks nothing but TLS, a member at a time, while clients append. Then
 * its certificates are renewed, and its leader is killed.
 */
@Tag("faults")
final class TlsRollingIT {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final int ENOUGH = 100;
    private static final int BULK_BYTES = 8 * 1024;

    /** What the test's clients speak; null: plain. */
    private volatile SSLContext context;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3) {
        /** An address for each member, so that each certificate is for one only. */
        @Override
        String host(final int id) {
            return "127.0.0." + id;
        }

        @Override
        public RespClient client(final int id) {
            final SSLContext now = context;
            return now == null ? super.client(id) : new RespClient(host(id), clientPort(id), now);
        }
    };

    private TestCertificates certificates;
    private SSLContext withCertificate;

    @BeforeEach
    void makeCertificates() throws IOException {
        // By default Java makes new keys in the middle of a connection after 137 GB.
        Files.writeString(cluster.directory().resolve("keys"), "jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^18\n");
        certificates = TestCertificates.in(cluster.directory().resolve("certificates"));
        ALL.forEach(this::renew);
        final TestCertificates.Pair user = certificates.user("test");
        withCertificate = new TlsFiles(user.cert(), user.key(), certificates.ca()).context();
    }

    private TestCertificates.Pair renew(final int id) {
        return certificates.make(name(id), name(id), 1, "subjectAltName=IP:" + cluster.host(id));
    }

    private static String name(final int id) {
        return "node-" + id;
    }

    /** Restarts a member with its certificate or another's. */
    private void restart(final int id, final int certificateOf) {
        assertEquals(0, cluster.terminate(id), cluster.node(id)::output);
        cluster.start(id, environment(certificateOf));
    }

    private void restartAll() {
        ALL.forEach(id -> {
            restart(id, id);
            cluster.awaitAllCount();
        });
    }

    private void awaitLinks(final String tls) {
        for (final int id : ALL) {
            ProcessCluster.untilTrue(
                    "all links of member " + id + " to say " + tls,
                    () -> cluster.status(id).entrySet().stream()
                                    .filter(line -> line.getKey().startsWith("member_")
                                            && line.getValue().endsWith(tls))
                                    .count()
                            == ALL.size() - 1);
        }
    }

    @Test
    @Tag("core")
    void clusterMovesFromPlainToTlsUnderLoad() throws Exception {
        cluster.startAll();
        final AppendLoad load = AppendLoad.paced(cluster, 4);
        final AppendLoad bulk;
        try (load) {
            load.awaitMore(ENOUGH);
            load.measureAnew();

            cluster.setting("tls-peers", "both").setting("tls-clients", "both").setting("anonymous", "any");
            restartAll();
            awaitLinks("tls=yes");
            context = withCertificate;
            cluster.setting("tls-peers", "only").setting("tls-clients", "only").setting("anonymous", "none");
            restartAll();
            awaitLinks("tls=yes");
            load.awaitMore(ENOUGH);
            System.out.println("from plain to TLS: " + load.acknowledged() + " appends, longest pause "
                    + load.longestPauseMs() + " ms");

            // The paced load alone may send too little on a connection for its keys to be updated.
            bulk = new AppendLoad(cluster, 1, BULK_BYTES);
            try {
                bulk.awaitMore(ENOUGH);
            } finally {
                bulk.close();
            }

            ALL.forEach(this::renew);
            ALL.forEach(id -> ProcessCluster.untilTrue(
                    "member " + id + " to take its new certificate",
                    () -> cluster.node(id).output().contains("the certificates have changed")));
            final int leader = cluster.awaitLeader();
            cluster.kill(leader);
            load.awaitMore(ENOUGH);
            cluster.start(leader, environment(leader));
            awaitLinks("tls=yes");
        }
        final List<RespClient.Entry> log = cluster.awaitEqualLogs();
        load.check(log);
        bulk.check(log);
        assertEquals("-ERR this port speaks TLS only", answerToPlain());
    }

    private String answerToPlain() {
        try (RespClient plain = new RespClient(cluster.host(1), cluster.clientPort(1))) {
            return "-" + ((RespClient.Failure) plain.call("PING")).message();
        }
    }

    @Test
    void memberWithAnothersCertificateIsRefused() {
        context = withCertificate;
        cluster.setting("tls-peers", "only").setting("tls-clients", "both");
        ALL.forEach(id -> cluster.start(id, environment(id)));
        cluster.awaitAllCount();
        restart(3, 2);
        ProcessCluster.untilTrue(
                "the others to say why they refuse member 3",
                () -> cluster.node(1)
                        .output()
                        .contains("its certificate is for 127.0.0.2, not for host 127.0.0.3 of member 3"));
        assertFalse(cluster.status(1).get("member_3").contains("connected=yes"));
        restart(3, 3);
        cluster.awaitAllCount();
        ProcessCluster.untilTrue(
                "member 3 to be connected",
                () -> cluster.status(1).getOrDefault("member_3", "").contains("connected=yes"));
    }

    private Map<String, String> environment(final int id) {
        final String files =
                cluster.directory().resolve("certificates").resolve(name(id)).toString();
        final String keys = "-Djava.security.properties=" + cluster.directory().resolve("keys");
        return Map.of(
                "QUORUMLOG_TLS_CERT", files + ".crt",
                "QUORUMLOG_TLS_KEY", files + ".key",
                "QUORUMLOG_TLS_CA", certificates.ca().toString(),
                "JAVA_OPTS", "-XX:TieredStopAtLevel=1 " + keys);
    }
}

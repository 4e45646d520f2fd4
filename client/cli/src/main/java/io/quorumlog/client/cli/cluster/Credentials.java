package io.quorumlog.client.cli.cluster;

import io.quorumlog.tls.TlsFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The login and the certificates with which the nodes are queried. An empty string means that none was given. */
record Credentials(String user, String password, TlsFiles tlsFiles) {
    private static final String CA = "QUORUMLOG_TLS_CA";
    private static final String CERT = "QUORUMLOG_TLS_CERT";
    private static final String KEY = "QUORUMLOG_TLS_KEY";

    /** Uses the certificates of the first node that has any, unless the environment names its own. */
    static Credentials of(Environment environment, SavedSettings saved, Topology topology) {
        Map<String, Path> files = new HashMap<>();
        addFiles(environment, files);
        for (int id : topology.ids()) {
            if (!files.containsKey(CA) && !files.containsKey(CERT)) {
                addFiles(saved.readOrEmpty(id), files);
            }
        }
        @Nullable Path cert = files.containsKey(KEY) ? files.get(CERT) : null;
        return new Credentials(
                environment.text("QUORUMLOG_USER"),
                environment.text("QUORUMLOG_PASSWORD"),
                new TlsFiles(cert, files.get(KEY), files.get(CA)));
    }

    private static void addFiles(Environment environment, Map<String, Path> files) {
        for (String name : List.of(CA, CERT, KEY)) {
            if (!environment.text(name).isEmpty()) {
                files.put(name, Path.of(environment.text(name)));
            }
        }
    }

    boolean hasUser() {
        return !user.isEmpty() && !password.isEmpty();
    }

    @Override
    public String toString() {
        return "Credentials[user=" + user + "]";
    }
}

/** The Java client library for quorumlog. */
@SuppressWarnings("module") // The job library is built after this module.
module io.quorumlog.client {
    requires static io.quorumlog.tls; // only where a program wants TLS
    requires static java.logging; // only for the tests, which read what the client logs
    requires static org.jspecify;

    exports io.quorumlog.client;
    exports io.quorumlog.codec.resp;
    exports io.quorumlog.client.internal to
            io.quorumlog.jobs;
}

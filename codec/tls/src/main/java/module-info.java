/** TLS for sockets that do not block. */
@SuppressWarnings("requires-automatic")
module io.quorumlog.tls {
    requires static org.jspecify;
    requires tls.channel;

    exports io.quorumlog.tls;
}

package io.quorumlog.bench;

import static io.quorumlog.bench.ComparedCluster.forAllNodes;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The addresses of an Aeron cluster, and the directory for its media drivers' buffers. Aeron numbers members from 0. */
@NullMarked
record AeronLayout(int firstPort, Path buffers) {
    /** Without an interface, a channel would send from a socket that is bound to all of them. */
    static final String UDP = "aeron:udp?interface=127.0.0.1";

    static final String ANY_PORT = UDP + "|endpoint=127.0.0.1:0";
    static final String INGRESS = UDP + "|term-length=4m";

    /** In the order of a member's description. */
    enum Port {
        INGRESS,
        CONSENSUS,
        LOG,
        CATCH_UP,
        ARCHIVE
    }

    static final int PORTS = ComparedCluster.NODES * Port.values().length;

    @SuppressWarnings("EnumOrdinal") // Any numbering will do, because all processes have the same classes.
    String endpoint(final int id, final Port port) {
        return "127.0.0.1:" + (firstPort + (id - 1) * Port.values().length + port.ordinal());
    }

    String members() {
        return forAllNodes("|", id -> {
            final StringBuilder member = new StringBuilder(Integer.toString(id - 1));
            for (final Port port : Port.values()) {
                member.append(',').append(endpoint(id, port));
            }
            return member.toString();
        });
    }

    String ingressEndpoints() {
        return forAllNodes(",", id -> (id - 1) + "=" + endpoint(id, Port.INGRESS));
    }

    String driverDirectory(final String name) {
        return buffers.resolve(name).toString();
    }
}

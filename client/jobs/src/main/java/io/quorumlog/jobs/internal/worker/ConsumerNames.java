package io.quorumlog.jobs.internal.worker;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.UUID;

/** Makes unique consumer names, in which an operator can recognize the host and the process. */
public final class ConsumerNames {
    public static final String PROCESS =
            hostName() + "-" + ProcessHandle.current().pid() + "-";

    private ConsumerNames() {}

    static String next() {
        return PROCESS + Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName().split("\\.", 2)[0];
        } catch (UnknownHostException e) {
            return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "unknown");
        }
    }
}

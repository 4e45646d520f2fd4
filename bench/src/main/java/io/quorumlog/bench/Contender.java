package io.quorumlog.bench;

import io.quorumlog.bench.load.Append;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** A log that runs on this machine, and is measured in turn with others. */
public interface Contender extends AutoCloseable {
    int PAYLOAD_BYTES = 128;

    String name();

    /** Waits until it is ready for the next load, and says how that reaches it. */
    Target prepare() throws IOException;

    @Override
    void close();

    /**
     * @param processes the one that serves the address, and then its followers
     * @param append makes an entry durable
     * @param followedAppend also brings the entry to those who follow the log
     * @param follow the command by which a connection gets all entries from now on
     */
    record Target(
            InetSocketAddress address,
            List<ProcessHandle> processes,
            Append append,
            Append followedAppend,
            String follow) {
        public ProcessHandle process() {
            return processes.get(0);
        }
    }
}

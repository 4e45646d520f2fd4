package io.quorumlog.libraries;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** An address whose STATUS a test decides. Other requests go to a real node, so that one node can play several clusters. */
final class FakeMember implements AutoCloseable {
    final Wire wire;
    private final int id;
    private final Map<String, Object> status = new ConcurrentHashMap<>();

    FakeMember(final int id, final int port) throws IOException {
        this.id = id;
        wire = new Wire(port);
        status.put("node_id", id);
        ofCluster("x");
        start();
    }

    void start() {
        wire.always("STATUS", node -> statusReply());
        wire.heal("X");
    }

    /** Closes each connection at its next request. */
    void stop() {
        wire.always("STATUS", node -> null);
        wire.always("X", node -> null);
    }

    private synchronized String statusReply() {
        final String text = status.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue() + "\r\n")
                .collect(Collectors.joining());
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    FakeMember ofCluster(final String clusterId) {
        status.put("cluster_id", clusterId);
        return this;
    }

    synchronized FakeMember names(final FakeMember leader, final int term) {
        final String role = leader.id == id ? "leader" : "follower";
        status.putAll(Map.of("role", role, "term", term, "leader_id", leader.id, "leader_address", leader));
        return this;
    }

    synchronized void campaigns(final int term) {
        status.putAll(Map.of("role", "candidate", "term", term, "leader_id", 0, "leader_address", ""));
    }

    synchronized FakeMember lists(final int index, final FakeMember... members) {
        status.keySet().removeIf(key -> key.startsWith("member_"));
        status.put("membership_index", index);
        for (final FakeMember member : members) {
            alsoLists(member.id, member);
        }
        return this;
    }

    void alsoLists(final int memberId, final FakeMember address) {
        status.put("member_" + memberId, "peer=127.0.0.1:1,client=" + address + ",connected=yes");
    }

    int sends() {
        return wire.requests("XADD").size();
    }

    @Override
    public String toString() {
        return wire.address();
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}

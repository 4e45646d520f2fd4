package io.quorumlog.client.cli.members;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members according to a leader's STATUS. */
public final class MemberList {
    private static final String MEMBER = "member_";

    private final Map<String, String> status;
    private final SortedMap<Integer, Map<String, String>> members = new TreeMap<>();

    MemberList(Map<String, String> status) {
        this.status = status;
        status.forEach((key, line) -> {
            if (key.matches(MEMBER + "[0-9]{1,5}")) {
                members.put(Integer.parseInt(key.substring(MEMBER.length())), fields(line));
            }
        });
    }

    /** The IDs in ascending order, including learners, without members that are being replaced. */
    public List<Integer> ids() {
        return members.keySet().stream().filter(id -> !isBeingReplaced(id)).toList();
    }

    /** The value of the {@code cluster} setting for {@link #ids}. */
    public String clusterSetting() {
        return ids().stream().map(this::settingOf).collect(Collectors.joining(","));
    }

    /** Whether two members have the same address, as they do until all swapped addresses are corrected. */
    public boolean hasSharedAddress() {
        List<String> addresses = ids().stream()
                .flatMap(id -> Stream.of(field(id, "peer"), field(id, "client")))
                .toList();
        return addresses.stream().distinct().count() < addresses.size();
    }

    /** The number of voters now. */
    public int voters() {
        return (int) members.keySet().stream().filter(this::isVoter).count();
    }

    /** A warning if the cluster has two voters, or will have two once its learners vote. */
    public Optional<String> warning() {
        if (ids().size() != 2 && !(voters() == 2 && ids().size() == members.size())) {
            return Optional.empty();
        }
        return Optional.of("warning: a cluster with two voters tolerates no failure; "
                + (ids().size() == 2 ? "add a third member" : "make sure that a learner catches up"));
    }

    boolean has(int id) {
        return members.containsKey(id);
    }

    boolean isVoter(int id) {
        return has(id) && !field(id, "role").equals("learner");
    }

    boolean isBeingReplaced(int id) {
        return members.keySet().stream()
                .anyMatch(other -> field(other, "replaces").equals(Integer.toString(id)));
    }

    /** A number of STATUS; 0 if it is unknown. */
    long number(String key) {
        return parse(status.getOrDefault(key, ""));
    }

    long matchIndex(int id) {
        return parse(field(id, "match_index"));
    }

    /** A field of a member's line; empty if there is none. */
    String field(int id, String name) {
        return members.getOrDefault(id, Map.of()).getOrDefault(name, "");
    }

    private String settingOf(int id) {
        String peer = field(id, "peer");
        String client = field(id, "client");
        int colon = client.lastIndexOf(':');
        boolean isOneHost = colon > 0 && peer.lastIndexOf(':') == colon && peer.regionMatches(0, client, 0, colon);
        return id + "=" + peer + (isOneHost ? client.substring(colon) : "/" + client);
    }

    private static long parse(String digits) {
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
    }

    private static Map<String, String> fields(String line) {
        Map<String, String> fields = new HashMap<>();
        for (String field : line.split(",", -1)) {
            int equals = field.indexOf('=');
            if (equals > 0) {
                fields.put(field.substring(0, equals), field.substring(equals + 1));
            }
        }
        return fields;
    }
}

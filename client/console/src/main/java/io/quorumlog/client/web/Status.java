package io.quorumlog.client.web;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a node said in its STATUS. A figure that it does not give is 0. */
final class Status {
    private static final Pattern MEMBER = Pattern.compile("member_([0-9]{1,5}):(?:[^,]*,)*?client=([^,]+).*");

    private final Map<String, String> values;
    private final Map<Integer, String> members = new TreeMap<>();

    /** @param values by their keys. */
    Status(Map<String, String> values) {
        this.values = values;
        values.forEach((key, value) -> {
            Matcher member = MEMBER.matcher(key + ":" + value);
            if (member.matches()) {
                members.put(Integer.parseInt(member.group(1)), member.group(2));
            }
        });
    }

    /** A value, empty if there is none. */
    String text(String key) {
        return values.getOrDefault(key, "");
    }

    long number(String key) {
        try {
            return Long.parseLong(text(key));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Whether the node's role or term is another than in an earlier status. */
    boolean isLater(Status earlier) {
        return !text("role").equals(earlier.text("role"))
                || !text("term").equals(earlier.text("term"))
                || !text("leader_id").equals(earlier.text("leader_id"));
    }

    int id() {
        return (int) number("node_id");
    }

    boolean isLearner(int member) {
        return List.of(text("member_" + member).split(",", -1)).contains("role=learner");
    }

    /** The members' addresses for clients, by id. */
    Map<Integer, String> members() {
        return members;
    }
}

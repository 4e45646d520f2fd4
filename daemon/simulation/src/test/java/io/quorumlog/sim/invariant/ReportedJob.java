package io.quorumlog.sim.invariant;

import static io.quorumlog.sim.invariant.AllIsInLogOrder.text;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What XJOBGET or XJOBLIST says about one job. */
public record ReportedJob(Map<String, String> values) {
    public static ReportedJob of(final Reply reply) {
        final List<Reply> pairs = ((Reply.Array) reply).values();
        final Map<String, String> values = new TreeMap<>();
        for (int at = 0; at < pairs.size(); at += 2) {
            values.put(text(pairs.get(at)), text(pairs.get(at + 1)));
        }
        return new ReportedJob(values);
    }

    /** Returns an empty text for an absent value. */
    public String get(final String name) {
        return values.getOrDefault(name, "");
    }

    boolean isTracked() {
        return values.containsKey("serial");
    }

    /** Workers report their message's ID as their progress. */
    boolean describes(final ObservedJob job) {
        final List<String> words = List.of(get("message").split("[ \\[\\]]", -1));
        return job.state().isCalled(get("state"))
                && job.serial().equals(get("serial"))
                && job.position().toString().equals(get("position"))
                && (get("progress").isEmpty()
                        || get("progress").equals(job.position().id()))
                && (get("message").isEmpty() || words.contains(job.payload()) || words.contains("job-fields-dropped"));
    }
}

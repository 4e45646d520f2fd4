package io.quorumlog.ci;

import io.quorumlog.ci.Job.Load;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Jobs for the tests of the runner. */
final class Jobs {
    private Jobs() {}

    static Job required(final String name, final Load load) {
        return new Job(name, name + ".java", true, load, Path.of("."), Map.of(), List.of());
    }

    static Job optional(final String name, final Load load) {
        return new Job(name, name + ".java", false, load, Path.of("."), Map.of(), List.of());
    }

    static List<String> names(final List<Job> jobs) {
        return jobs.stream().map(Job::name).toList();
    }
}

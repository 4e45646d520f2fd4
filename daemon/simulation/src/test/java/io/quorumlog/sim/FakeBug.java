package io.quorumlog.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/** A seeded bug with scripted results, so that tests of the search do not depend on the product. */
final class FakeBug implements KnownMistake {
    /** The rule that is expected to find the bug. */
    static final String RULE = "Liveness";

    private final String name;
    private final Map<Long, String> brokenRules;
    private final List<Long> triedSeeds = new ArrayList<>();

    FakeBug(final String name, final Map<Long, String> brokenRules) {
        this.name = name;
        this.brokenRules = brokenRules;
    }

    List<Long> triedSeeds() {
        return triedSeeds;
    }

    @Override
    public About about() {
        return new About("", "a fake", Set.of(RULE));
    }

    @Override
    public Mix mix() {
        return Mix.of(Feature.PLAIN_ENTRIES);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public LongFunction<String> seedRun() {
        return seed -> {
            triedSeeds.add(seed);
            return brokenRules.get(seed);
        };
    }

    @Override
    public String toString() {
        return text();
    }
}

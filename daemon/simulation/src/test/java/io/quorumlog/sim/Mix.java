package io.quorumlog.sim;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The features of one run. A seed and a mix determine the whole run, so a test that names its mix runs the same after a
 * new feature was added.
 */
record Mix(Set<Feature> features) {
    /** The chance of each feature in percent. Many seeds have few features, so that rare paths stay frequent. */
    private static final List<Integer> DENSITIES = List.of(8, 8, 20, 20, 35, 60);

    private static final int OPERATOR_MISTAKES_PERCENT = 1;

    /** The features that send requests of their own. */
    private static final List<Feature> WORKLOADS = List.of(
            Feature.PLAIN_ENTRIES,
            Feature.WRITERS,
            Feature.STREAMS,
            Feature.GROUPS,
            Feature.TRANSACTIONS,
            Feature.PIPELINES,
            Feature.RECURRING_MODES,
            Feature.QUEUES,
            Feature.BACKLOGS,
            Feature.WORKERS,
            Feature.KEYED_JOBS,
            Feature.TRACKED_JOBS,
            Feature.FAILURE_RECORDS,
            Feature.CARRYING);

    Mix {
        final Set<Feature> all = EnumSet.noneOf(Feature.class);
        all.addAll(features);
        if (all.contains(Feature.POLICIES)) {
            all.add(Feature.GROUPS);
        }
        if (all.contains(Feature.JOB_ACTIONS)) {
            all.add(Feature.WORKERS);
        }
        for (final Feature feature : all) {
            if (feature.isScript() && all.size() > 1) {
                throw new IllegalArgumentException(feature.text() + " is a script, and runs without other features");
            }
        }
        features = all;
    }

    static Mix of(final Feature... features) {
        return new Mix(Set.of(features));
    }

    /** Reads what {@link #toString} has written. */
    static Mix parse(final String text) {
        return new Mix(Stream.of(text.split(",")).map(Mix::feature).collect(Collectors.toSet()));
    }

    private static Feature feature(final String text) {
        return Arrays.stream(Feature.values())
                .filter(feature -> feature.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not a feature"));
    }

    static Mix draw(final long seed) {
        return draw(seed, Set.of(), Set.of());
    }

    /** The mix of a seed, with some features forced and others excluded. */
    static Mix draw(final long seed, final Set<Feature> with, final Set<Feature> without) {
        final Mix forced = new Mix(with);
        if (without.stream().anyMatch(forced::has)) {
            throw new IllegalArgumentException("an excluded feature is among the forced ones, " + forced);
        }
        if (with.stream().anyMatch(Feature::isScript)) {
            return forced;
        }
        final SimRandom random = new SimRandom(Long.reverse(seed));
        final boolean isScript = random.percent(OPERATOR_MISTAKES_PERCENT) && with.isEmpty();
        if (isScript && !without.contains(Feature.OPERATOR_MISTAKES)) {
            return of(Feature.OPERATOR_MISTAKES);
        }
        final int density = DENSITIES.get(random.below(DENSITIES.size()));
        final Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (final Feature feature : Feature.values()) {
            if (!feature.isScript() && random.percent(density * feature.weight / 100)) {
                features.add(feature);
            }
        }
        features.removeAll(without);
        if (without.contains(Feature.GROUPS)) {
            features.remove(Feature.POLICIES);
        }
        if (without.contains(Feature.WORKERS)) {
            features.remove(Feature.JOB_ACTIONS);
        }
        features.addAll(with);
        final List<Feature> allowed =
                WORKLOADS.stream().filter(each -> !without.contains(each)).toList();
        if (new Mix(features).workloads() == 0) {
            if (allowed.isEmpty()) {
                throw new IllegalArgumentException("no feature that sends requests is left");
            }
            features.add(allowed.get(random.percent(50) ? 0 : random.below(allowed.size())));
        }
        return new Mix(features);
    }

    boolean has(final Feature feature) {
        return features.contains(feature);
    }

    /** How many of its features send requests of their own. */
    long workloads() {
        return WORKLOADS.stream().filter(this::has).count();
    }

    /** Whether any client uses streams. */
    boolean usesStreams() {
        return has(Feature.BACKLOGS)
                || has(Feature.KEYED_JOBS)
                || has(Feature.TRACKED_JOBS)
                || has(Feature.FAILURE_RECORDS)
                || hasOtherStreams();
    }

    /** Whether a backlog, a schedule, tracked jobs or failure records can reach their share of the table. Other clients of streams do not expect the table to be small. */
    boolean allowsSmallTable() {
        return Stream.of(Feature.BACKLOGS, Feature.KEYED_JOBS, Feature.TRACKED_JOBS, Feature.FAILURE_RECORDS)
                                .filter(this::has)
                                .count()
                        == 1
                && !hasOtherStreams();
    }

    private boolean hasOtherStreams() {
        return Stream.of(
                        Feature.STREAMS,
                        Feature.GROUPS,
                        Feature.TRANSACTIONS,
                        Feature.PIPELINES,
                        Feature.FINITE_DISKS,
                        Feature.RECURRING_MODES,
                        Feature.QUEUES,
                        Feature.WORKERS,
                        Feature.CARRYING,
                        Feature.PROTECTION)
                .anyMatch(this::has);
    }

    /** As {@code --mix} takes it. */
    @Override
    public String toString() {
        return features.stream().map(Feature::text).collect(Collectors.joining(","));
    }
}

package io.quorumlog.client.web;

import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Says why the cluster serves no request. Without a majority, a node holds a request back for longer than the client waits, so the client's
 * own error would blame the very node that still responds.
 */
@NullMarked
record Outage(Supplier<List<ClusterWatch.Row>> members) {
    /** The error's text for the page. */
    String explain(final RuntimeException error) {
        final String text = String.valueOf(error.getMessage());
        return error instanceof UnavailableException || error instanceof UncertainException
                ? cause().orElse(text)
                : text;
    }

    /** For a text that must stay, because it tells how far an action has come. */
    String addTo(final String text) {
        return cause().map(cause -> text + "; " + cause).orElse(text);
    }

    private Optional<String> cause() {
        final List<ClusterWatch.Row> voters =
                members.get().stream().filter(row -> !row.isLearner()).toList();
        final List<ClusterWatch.Row> responding =
                voters.stream().filter(ClusterWatch.Row::answers).toList();
        // A leader proves a majority, even if the console reaches only one node, as through a tunnel.
        if (responding.isEmpty()
                || responding.stream().anyMatch(row -> row.state().status().number("leader_id") != 0)) {
            return Optional.empty();
        }
        if (2 * responding.size() <= voters.size()) {
            return Optional.of("the cluster has no majority, with only %d of %d voters responding"
                    .formatted(responding.size(), voters.size()));
        }
        return Optional.of("the nodes that respond reach no leader, which needs a majority of the members");
    }
}

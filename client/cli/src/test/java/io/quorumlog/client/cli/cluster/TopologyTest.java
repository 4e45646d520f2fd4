package io.quorumlog.client.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TopologyTest {
    private static final Path FILE = Path.of("cluster");
    private static final String ONE = "1=127.0.0.1:8000:7000";
    private static final String TWO = "2=127.0.0.1:8001:7001";
    private static final String RELEASED_TEXT = "nodes=1\nclient_port=7000\npeer_port=8000\n";

    private final Topology single = new Topology(1, 7000, 8000);
    private final Topology joining = single.withJoiningNode();

    @Test
    void existingNodesKeepTheirFlagsUntilAnAddHasFinished() {
        assertEquals("--cluster " + ONE, joining.clusterFlags(1));
        assertEquals("--cluster " + ONE + "," + TWO + " --join true", joining.clusterFlags(2));
        assertEquals(joining.clusterFlags(2), joining.afterJoin().clusterFlags(1));
        assertEquals("--cluster " + ONE, joining.afterCancelledJoin().clusterFlags(1));
    }

    @Test
    void theLastNodeStillJoinsAndIdsAreNotReused() {
        Topology shrunk = joining.afterJoin().afterRemoval(2);

        assertEquals("--cluster " + ONE + " --join true", shrunk.clusterFlags(1));
        assertEquals(List.of(1, 3), shrunk.withJoiningNode().ids());
        assertEquals(List.of(2), joining.afterRemoval(1).memberIds());
    }

    @Test
    void everyStateSurvivesTheFile() {
        assertEquals(RELEASED_TEXT, TopologyFormat.format(single));
        for (Topology topology : List.of(
                single,
                joining,
                joining.afterCancelledJoin(),
                joining.afterJoin(),
                joining.afterJoin().afterRemoval(1).withJoiningNode())) {
            assertEquals(topology, TopologyFormat.parse(TopologyFormat.format(topology), FILE));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"members=", "members=2", "members=1 1", "joining=1", "last_id=100"})
    void inconsistentMembersAreRejected(String line) {
        assertThrows(CommandException.class, () -> TopologyFormat.parse(RELEASED_TEXT + line + "\n", FILE));
    }
}

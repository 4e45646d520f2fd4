package io.quorumlog.client.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.fake.FakeNode;
import io.quorumlog.processes.OsProcess;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartupWatchTest {
    private static final int BLANK_REPLIES = 3;

    @Test
    void clusterIsReadyOnlyOnceNoNodeIsBlank(@TempDir Path directory) throws InterruptedException {
        AtomicInteger replies = new AtomicInteger();
        try (FakeNode node = new FakeNode().leads();
                StartupWatch watch = watch(node, directory)) {
            node.script((words, session) -> {
                if (!words.get(0).equals("STATUS")) {
                    return false;
                }
                session.reply(FakeNode.bulk(replies.incrementAndGet() <= BLANK_REPLIES ? "blank:yes" : "blank:no"));
                return true;
            });

            assertEquals(OptionalInt.of(1), watch.awaitLeader());

            assertEquals(BLANK_REPLIES + 1, replies.get());
        }
    }

    private static StartupWatch watch(FakeNode node, Path directory) {
        int port = Integer.parseInt(node.address().substring(node.address().lastIndexOf(':') + 1));
        return new StartupWatch(
                Map.of(1, new OsProcess(ProcessHandle.current().pid())),
                new Topology(1, port, 1),
                new DataDirectory(directory),
                new Environment(Map.of()),
                new Terminal("cluster", InputStream.nullInputStream(), false, System.out, System.err));
    }
}

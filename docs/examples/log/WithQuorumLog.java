import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.quorumlog.client.Entry;
import io.quorumlog.client.LogTail;
import io.quorumlog.client.Position;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TrimmedException;
import java.nio.file.Files;
import java.nio.file.Path;

public class WithQuorumLog {
    public static void main(String[] args) throws Exception {
        QuorumLogClient log = QuorumLogClient.connect("127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502");

        long first = log.append("hello".getBytes(UTF_8));

        for (Entry entry : log.read(first, 10)) {
            System.out.println("read " + entry.index() + " " + new String(entry.payload(), UTF_8));
        }

        Path file = Path.of("position");
        Position position = Files.exists(file) ? Position.parse(Files.readString(file)) : new Position("", 0, 0, 0);
        while (true) {
            try (LogTail tail = log.tailAfter(position)) {
                for (Entry entry : tail) {
                    System.out.println("tail " + entry.index() + " " + new String(entry.payload(), UTF_8));
                    position = tail.checkpoint();
                    Path written = Path.of("position.new");
                    Files.writeString(written, position.toString(), CREATE, TRUNCATE_EXISTING, SYNC);
                    Files.move(written, file, ATOMIC_MOVE);
                }
            } catch (TrimmedException e) {
                System.out.println("missed " + (e.first() - 1 - position.index()));
                position = new Position(position.clusterId(), e.first() - 1, 0, 0);
            }
        }
    }
}

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.quorumlog.client.Entry;
import io.quorumlog.client.HistoryChangedException;
import io.quorumlog.client.LogTail;
import io.quorumlog.client.Position;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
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
        // A TrimmedException ends the program, because to continue would skip entries.
        try (LogTail tail = log.tailAfter(position)) {
            while (true) {
                try {
                    for (Entry entry : tail) {
                        System.out.println("tail " + entry.index() + " " + new String(entry.payload(), UTF_8));
                        Path written = Path.of("position.new");
                        Files.writeString(written, tail.checkpoint().toString(), CREATE, TRUNCATE_EXISTING, SYNC);
                        Files.move(written, file, ATOMIC_MOVE);
                    }
                    break; // The tail is closed.
                } catch (HistoryChangedException e) {
                    throw e; // This kind of UnavailableException never passes.
                } catch (UnavailableException e) {
                    System.err.println("retrying: " + e.getMessage());
                    Thread.sleep(500);
                }
            }
        }
    }
}

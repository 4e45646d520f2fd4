package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.store.ChronicleFlags;
import io.quorumlog.store.tail.CommittedTailer;
import java.nio.file.Path;

/** An application of version 0.3 that follows a data directory. It prints the index and payload of each short entry. */
final class ReleasedTailer {
    private static final int MAX_PRINTED_BYTES = 100;

    private ReleasedTailer() {}

    public static void main(final String[] arguments) throws InterruptedException {
        ChronicleFlags.apply();
        try (CommittedTailer tailer = CommittedTailer.open(Path.of(arguments[0]), CommittedTailer.OLDEST)) {
            while (true) {
                final CommittedTailer.Entry entry = tailer.poll();
                if (entry == null) {
                    Thread.sleep(20);
                } else if (entry.payload().length <= MAX_PRINTED_BYTES) {
                    System.out.println(entry.index() + " " + new String(entry.payload(), UTF_8));
                }
            }
        }
    }
}

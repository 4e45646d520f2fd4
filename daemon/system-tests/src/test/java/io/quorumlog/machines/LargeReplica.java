package io.quorumlog.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.zip.CRC32C;

/** A process with one replica of a large table, and with the client's default settings. It answers each line with a number. */
final class LargeReplica {
    static final String NAME = "table";
    static final int ROW_BYTES = 1_000;

    /** Replaces each row. The answer is the number of proposals that timed out, and were repeated. */
    static final String OVERWRITE = "overwrite";

    static final String CHECKSUM = "checksum";

    /** The live bytes in the heap and in direct buffers. */
    static final String MEMORY = "memory";

    private static final int IN_FLIGHT = 256;

    @SuppressWarnings("ArrayRecordComponent") // Proposals are never compared.
    private record Proposal(byte[] row, CompletableFuture<byte[]> result) {}

    /** A command is a row, which starts with its number. */
    private static final class Table implements StateMachine {
        private final Map<Integer, byte[]> rows = new TreeMap<>();

        @Override
        public byte[] apply(byte[] row, Instant time) {
            put(row);
            return new byte[0];
        }

        private void put(byte[] row) {
            rows.put(ByteBuffer.wrap(row).getInt(), row);
        }

        @Override
        public void snapshot(DataOutputStream out) throws IOException {
            out.writeInt(rows.size());
            for (byte[] row : rows.values()) {
                out.write(row);
            }
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                put(in.readNBytes(ROW_BYTES));
            }
        }

        long checksum() {
            CRC32C checksum = new CRC32C();
            rows.values().forEach(checksum::update);
            return checksum.getValue();
        }
    }

    private final Replica<Table> replica;
    private final int rows;
    private final SplittableRandom random = new SplittableRandom(1);

    private LargeReplica(Replica<Table> replica, int rows) {
        this.replica = replica;
        this.rows = rows;
    }

    /** The arguments are the servers and the number of rows. */
    public static void main(String[] arguments) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (QuorumLogClient client = QuorumLogClient.connect(arguments[0]);
                Replica<Table> replica = Replica.open(client, NAME, Table::new)) {
            LargeReplica program = new LargeReplica(replica, Integer.parseInt(arguments[1]));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(program.answer(line));
            }
        }
    }

    private long answer(String line) {
        return switch (line) {
            case OVERWRITE -> overwrite();
            case CHECKSUM -> replica.read(Table::checksum);
            case MEMORY -> liveBytes();
            default -> throw new IllegalArgumentException(line);
        };
    }

    private int overwrite() {
        Deque<Proposal> pending = new ArrayDeque<>();
        int timeouts = 0;
        for (int number = 0; number < rows; number++) {
            byte[] row = new byte[ROW_BYTES];
            random.nextBytes(row);
            ByteBuffer.wrap(row).putInt(number);
            pending.add(new Proposal(row, replica.proposeAsync(row)));
            int allowed = number == rows - 1 ? 0 : IN_FLIGHT;
            while (pending.size() > allowed) {
                Proposal oldest = pending.remove();
                if (timesOut(oldest)) {
                    timeouts++;
                    pending.add(new Proposal(oldest.row(), replica.proposeAsync(oldest.row())));
                }
            }
        }
        return timeouts;
    }

    /** A busy machine can stall for longer than the default timeout. */
    private static boolean timesOut(Proposal proposal) {
        try {
            proposal.result().join();
            return false;
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncertainException || e.getCause() instanceof UnavailableException) {
                return true;
            }
            throw e;
        }
    }

    private static long liveBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        long buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        return heap + buffers;
    }
}

package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * With the committed log as the witness: only the newest job of a key is scheduled, and it runs once per due time and never early.
 * Sending a rule again keeps its next time. A message's value is {@code text k key at time}.
 */
public final class KeysNameOneJob extends SimulationInvariant {
    public static final String SOURCE = QueuesKeepTheirPromises.PREFIX + "timers";
    public static final String TARGET = QueuesKeepTheirPromises.PREFIX + "runs";

    /** Only a lying clock computes a later time, which the leader may then correct. */
    private static final long HONEST_MS = 1_701_000_000_000L;

    private record Job(String id, String text, String key, String time) {
        static Job of(final Message message) {
            final String[] words = message.value().split(" ", -1);
            return new Job(message.id(), words[0], words[2], words[4]);
        }

        boolean recurs() {
            return time.startsWith("every");
        }

        /** The period if it recurs. */
        long ms() {
            return Long.parseLong(time.replaceAll("\\D", ""));
        }
    }

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;

    // By key. A rule has no due time until the end of the batch that computes it.
    private final Map<String, Job> jobs = new TreeMap<>();
    private final Map<String, Long> dueMs = new HashMap<>();
    private final Map<String, Long> ranInBatch = new HashMap<>();
    private final Map<String, Integer> cancellations = new HashMap<>();
    private final Set<String> ran = new HashSet<>();

    private boolean isUsed;
    private boolean isClockCorrected;
    private long number;
    private int keyRows;

    KeysNameOneJob(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        isUsed = true;
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
    }

    /** Allows one job of a key to vanish. */
    public void onCancel(final String key) {
        cancellations.merge(key, 1, Integer::sum);
    }

    /** XCANCEL has returned 0. */
    public void onNothingCanceled(final String key) {
        cancellations.merge(key, -1, Integer::sum);
    }

    public void onClockCorrected() {
        isClockCorrected = true;
    }

    public String idOf(final String key) {
        return jobs.containsKey(key) ? jobs.get(key).id() : "1-0";
    }

    public boolean hasRows() {
        return keyRows > 0;
    }

    public void forgetRuns() {
        ran.clear();
    }

    /** The keys that have not run since {@link #forgetRuns}, although they will soon be due. */
    public List<String> silentKeys() {
        return jobs.values().stream()
                .filter(job -> job.ms() < HONEST_MS && !ran.contains(job.key()))
                .map(Job::key)
                .toList();
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (isUsed && entry.kind() == RecordKind.MESSAGE) {
            final Message message = Message.of(entry);
            if (message.stream().equals(SOURCE)) {
                onAdded(Job.of(message));
            } else if (message.stream().equals(TARGET)) {
                onRun(Job.of(message), entry.timestampMs());
            }
        }
        if (isUsed && !entry.hasMore() && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.MESSAGE)) {
            final SortedMap<byte[], byte[]> rows = tables.rowsAfter(entry.index(), entry.term());
            checkMessages(ObservedStream.number(SOURCE, rows));
            checkRows(rows, entry.timestampMs());
            ranInBatch.clear();
        }
    }

    private void onAdded(final Job job) {
        final Job old = jobs.put(job.key(), job);
        if (old != null
                && (old.recurs() != job.recurs() || (job.text().startsWith("earliest") && job.ms() > old.ms()))) {
            throw broken(job + " replaces " + old);
        }
        if (!job.recurs()) {
            dueMs.put(job.key(), job.ms());
        } else if (old == null || old.ms() != job.ms()) {
            dueMs.remove(job.key());
        }
    }

    private void onRun(final Job run, final long nowMs) {
        final Job job = jobs.get(run.key());
        final Long due = dueMs.remove(run.key());
        if (job == null || !job.text().equals(run.text()) || due == null || due != run.ms() || nowMs < due) {
            throw broken(run + " runs at " + nowMs + ", but its key names " + job + ", due at " + due);
        }
        ran.add(run.key());
        ranInBatch.put(run.key(), due);
        if (!job.recurs()) {
            jobs.remove(run.key());
        }
    }

    private void checkMessages(final long newNumber) {
        final List<Job> stored = streams.stream(streams.now(), SOURCE).messages().stream()
                .map(Job::of)
                .toList();
        if (!jobs.values().containsAll(stored)) {
            throw broken("a job that has run or was replaced is still among " + stored);
        }
        for (final Job job : jobs.values()) {
            if (!stored.contains(job) && newNumber == number && cancellations.merge(job.key(), -1, Integer::sum) < 0) {
                throw broken(job + " is lost");
            }
        }
        jobs.values().retainAll(stored);
        number = newNumber;
    }

    private void checkRows(final SortedMap<byte[], byte[]> rows, final long nowMs) {
        final Map<String, Long> times = new HashMap<>();
        final SortedMap<byte[], byte[]> keys = rows.subMap(new byte[] {'K'}, new byte[] {'K' + 1});
        keys.forEach((key, bytes) -> {
            final ByteBuffer value = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            if (Long.reverseBytes(ByteBuffer.wrap(key).getLong(1)) == number) {
                times.put(value.getLong(Long.BYTES) + "-" + value.getLong(2 * Long.BYTES), value.getLong(0));
            }
        });
        keyRows = keys.size();
        if (keyRows
                != rows.subMap(new byte[] {'t'}, new byte[] {'t' + 1}).values().stream()
                        .filter(value -> value.length == 2 * Long.BYTES)
                        .count()) {
            throw broken("the rows of keys and of times differ in number");
        }
        for (final Job job : jobs.values()) {
            final long timeMs = times.getOrDefault(job.id(), -1L);
            final Long before = dueMs.put(job.key(), timeMs);
            final boolean isRight = before == null
                    ? timeMs % job.ms() == 0
                            && timeMs > ranInBatch.getOrDefault(job.key(), 0L)
                            && timeMs <= nowMs + job.ms()
                    : before == timeMs || (job.recurs() && (isClockCorrected || before > HONEST_MS));
            if (!isRight) {
                throw broken("at " + nowMs + ", the time of " + job + " changes from " + before + " to " + timeMs);
            }
        }
    }
}

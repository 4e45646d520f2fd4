package io.quorumlog.job;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads the failure records of the queue {@code q}. */
abstract class FailureFixture extends TrackedQueueFixture {
    static final String READ_ALL = "XREADGROUP GROUP g c STREAMS q >";

    /** Adds plain jobs, whose IDs count from 1. */
    void add(final int count) {
        for (int from = 1; from <= count; from += 500) {
            run(IntStream.rangeClosed(from, Math.min(count, from + 499))
                    .mapToObj(id -> "XADD q " + id + " f v")
                    .toArray(String[]::new));
        }
    }

    static String ids(final int count) {
        return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    }

    List<ParsedReply> failures(final String id) {
        return reply("XINFO FAILURES q g " + id).elements();
    }

    /** Each record as its attempt, its worker, and its error or "timeout". */
    List<String> history(final String id) {
        return failures(id).stream()
                .map(each -> each.text("attempt") + " " + each.text("worker") + " "
                        + (each.number("timed-out") == 1 ? "timeout" : each.text("error")))
                .toList();
    }

    long recordBytes() {
        return metric("failure_records_bytes");
    }

    long droppedRecords(final String how) {
        return metric("failure_records_dropped_total{how=\"" + how + "\"}");
    }
}

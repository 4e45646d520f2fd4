package io.quorumlog.node.offline;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.Salvage;
import java.io.IOException;
import java.io.Writer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counts the untrimmed plain entries from before a log's first file, and finds those that the log lacks. */
@NullMarked
final class CarriedSurvey implements Salvage.Visitor {
    private final Range found = new Range();
    private final Range missing = new Range();
    private long count;

    private static final class Range {
        long first = Long.MAX_VALUE;
        long last;

        void include(final long from, final long to) {
            first = Math.min(first, from);
            last = Math.max(last, to);
        }

        @Override
        public String toString() {
            return "from index " + first + " to " + last;
        }
    }

    private CarriedSurvey() {}

    static CarriedSurvey of(final LogSurvey log) {
        final CarriedSurvey survey = new CarriedSurvey();
        log.visitCarried(1, Long.MAX_VALUE, survey);
        return survey;
    }

    @Override
    public void onEntry(final LogRecord entry, final boolean superseded) {
        found.include(entry.index(), entry.index());
        count++;
    }

    @Override
    public void onGap(final long from, final long to) {
        missing.include(from, to);
    }

    /** Prints nothing for a log that carries no entry. */
    void report(final Writer output) throws IOException {
        if (count > 0) {
            OfflineTask.line(output, "carried", count + " plain entries " + found);
        }
    }

    /**
     * Says which plain entries a node on this log could not return, or returns null if there are none.
     *
     * @param hasTable whether the log has a whole table, without which a node finds no run
     */
    @Nullable
    String missing(final boolean hasTable) {
        if (!hasTable) {
            missing.include(found.first, found.last);
        }
        return missing.last == 0 ? null : "plain entries " + missing + ", unless they were trimmed";
    }
}

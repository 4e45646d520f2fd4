package io.quorumlog.stream.queue;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupRow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs the groups whose pending messages were removed. Those beyond the rate limit are logged later. */
final class LossWarnings {
    private static final int PER_MINUTE = 10;

    private final Streams streams;
    private final Consumer<String> warnings;
    private long minute;
    private int inMinute;

    LossWarnings(final Streams streams, final Consumer<String> warnings) {
        this.streams = streams;
        this.warnings = warnings;
    }

    /** For a group of the selected stream. */
    void check(final GroupRow group, final long nowNs) {
        if (minute != TimeUnit.NANOSECONDS.toMinutes(nowNs)) {
            minute = TimeUnit.NANOSECONDS.toMinutes(nowNs);
            inMinute = 0;
        }
        // The count is 0 if it rose only in a transaction that was discarded.
        if (inMinute < PER_MINUTE
                && streams.groups().writer().unreported.remove(group.number)
                && group.removedPending > 0
                && !group.isOnDead()) {
            inMinute++;
            final byte[] name = group.name();
            warnings.accept("group '" + GroupLags.text(name, name.length) + "' of stream '"
                    + GroupLags.text(streams.row().name(), streams.row().nameLength()) + "' has so far lost "
                    + group.removedPending
                    + " messages that were removed while they were pending. Raise MAXAGE or MAXLEN, or use the option ACKED of XTRIM"
                    + " and XACKDEL");
        }
    }
}

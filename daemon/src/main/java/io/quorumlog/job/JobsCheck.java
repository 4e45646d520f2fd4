package io.quorumlog.job;

import io.quorumlog.command.stream.Lookups;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Protection;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.index.StreamTree;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Decides whether a queue can get the setting JOBS. Each method returns the error, or null. */
final class JobsCheck {
    private final JobQueue queue;
    private final JobSettings settings;
    private final Streams streams;

    JobsCheck(final JobQueue queue) {
        this.queue = queue;
        settings = queue.settings;
        streams = queue.streams;
    }

    @Nullable
    String error() {
        if (!queue.select(JobStream.QUEUE)) {
            return Lookups.noStreamOrGroup(
                    settings.queue().byteArray(), settings.group().byteArray());
        }
        final byte[] deadLetters = streams.groups().deadLetterStream();
        if (deadLetters == null) {
            return "ERR JOBS needs a group whose policy has DEADLETTER; see XGROUP HELP";
        }
        String error = namesError(new UnsafeBuffer(deadLetters));
        error = error == null ? queue.scheduleError() : error;
        error = error == null ? outcomesError() : error;
        return error == null ? roomError() : error;
    }

    private @Nullable String namesError(final UnsafeBuffer deadLetters) {
        final int bytes =
                settings.names().stream().mapToInt(UnsafeBuffer::capacity).sum();
        if (bytes > JobSettings.MAX_NAME_BYTES) {
            return "ERR the four names of JOBS have " + bytes + " bytes together; the limit is "
                    + JobSettings.MAX_NAME_BYTES;
        }
        final List<UnsafeBuffer> own = settings.streams();
        if (Set.copyOf(own).size() < own.size() || own.contains(deadLetters)) {
            return "ERR the queue, its schedule, its outcomes and its dead letters need four distinct streams";
        }
        final JobSettings rival = streams.jobSettings().find(other -> !Collections.disjoint(own, other.streams()));
        return rival == null
                ? null
                : "ERR one of these streams already serves another queue with JOBS; use other names";
    }

    /** Outcomes are trimmed, so the stream must hold nothing else, now or later. */
    private @Nullable String outcomesError() {
        final CommandError isProtected = Protection.targetError(settings.outcomes(), streams);
        if (isProtected != null) {
            return isProtected.text();
        }
        final String fault = outcomesFault();
        if (fault == null) {
            return null;
        }
        return "ERR the stream '" + Lookups.text(settings.outcomes().byteArray())
                + "' can't hold outcomes, which get trimmed," + " because it " + fault
                + "; delete it, or choose another name";
    }

    private @Nullable String outcomesFault() {
        if (queue.select(JobStream.OUTCOME)) {
            if (streams.groups().hasAny() || streams.schedules().isOn()) {
                return "has a group or a SCHEDULE";
            }
            if (streams.row().length() > 0 && !endsInOutcome()) {
                return "has other messages";
            }
        }
        final boolean isTarget = streams.groups().isDeadLetterStream(settings.outcomes())
                || streams.schedules().isTarget(settings.outcomes());
        return isTarget ? "receives the dead letters or the scheduled messages of another queue" : null;
    }

    private boolean endsInOutcome() {
        final StreamTree tree = streams.tree();
        final long index = tree.find(tree.end() - 1);
        return JobOutcome.isOutcome(streams.reader().fields(index, tree.id()));
    }

    private @Nullable String roomError() {
        queue.select(JobStream.QUEUE);
        final boolean hasRoom =
                streams.room().admits(TableRoom.Use.STREAM) && streams.room().admits(TableRoom.Use.GROUP_SETTING);
        return hasRoom ? null : Lookups.tableIsFull(streams).text();
    }
}

package io.quorumlog.command.queue;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.request.Call;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.CountLimit;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.StreamSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads streams and groups by name, and knows what the user may see of them. It never needs the disk. */
final class StoredQueues {
    private final Streams streams;
    private final @Nullable List<StreamRule> rights;

    StoredQueues(final Call call) {
        streams = call.streams();
        rights = call.rights();
    }

    boolean exists(final String stream) {
        return streams.select(Names.buffer(stream), 0, stream.length());
    }

    /** Whether the stream has neither messages nor groups. */
    boolean isUnused(final String stream) {
        return !exists(stream)
                || (streams.row().length() == 0 && !streams.groups().hasAny());
    }

    /** Returns the defaults if the stream is missing. */
    StreamSettings settings(final String stream) {
        exists(stream);
        return StreamSettings.of(streams);
    }

    /** Returns the number of a stream's TRIMACKED or KEEPLAST. */
    @Nullable
    String kept(final String stream, final CountLimit.Kind kind) {
        final CountLimit limit = settings(stream).countLimit();
        return limit.kind() == kind ? Long.toString(limit.kept()) : null;
    }

    @Nullable
    JobSettings tracking(final String queue) {
        return exists(queue) ? streams.jobSettings().get() : null;
    }

    /** Lists the groups that work on the queue's jobs, which those of dead jobs' handlers do not. */
    List<String> groupNames(final String queue) {
        final List<String> names = new ArrayList<>();
        final Groups groups = streams.groups();
        for (boolean has = exists(queue) && groups.first(); has; has = groups.next()) {
            names.add(Names.of(groups.row().name()));
        }
        streams.work().addSteps(names.size());
        names.removeIf(name -> name.startsWith(Names.ON_DEAD_PREFIX));
        return names;
    }

    /** Selects a group until the next lookup. Returns null if it is missing. */
    @Nullable
    Groups group(final String stream, final String name) {
        return exists(stream) && streams.groups().select(Names.buffer(name)) ? streams.groups() : null;
    }

    /** Whether the user may read a stream's settings, as with XINFO CONFIG. */
    boolean maySee(final String stream) {
        return may(StreamRight.READ, stream) || may(StreamRight.ADD, stream);
    }

    boolean may(final StreamRight right, final String stream) {
        return rights == null || StreamAccess.allows(rights, right, Names.bytes(stream));
    }
}

package io.quorumlog.stream.cleaner;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.raft.Raft;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import java.util.function.Consumer;

/**
 * Decides what damage means that background work meets. Nobody has asked for that entry, so a node continues if it can. Only if the
 * damage holds files, and other members can replace it, the node stops, so that its next start repairs it.
 */
public final class DamageGuard {
    private static final int FEWEST_VOTERS_THAT_REPAIR = 3;

    private final Raft raft;
    private final ReplicaLog log;
    private final Consumer<DamagedLogException> listener;
    private boolean isReported;
    private long heldIndex = -1;
    private String held = "";
    private String remedy = "";

    /** The listener gets only the first damage, as from the scrubber. */
    public DamageGuard(final Raft raft, final ReplicaLog log, final Consumer<DamagedLogException> listener) {
        this.raft = raft;
        this.log = log;
        this.listener = listener;
    }

    /** The work can do without the entry. */
    void skip(final DamagedLogException damage) {
        if (!isReported) {
            isReported = true;
            listener.accept(damage);
        }
    }

    /** The entry can't be copied, so its file must stay. */
    public void keepFile(final DamagedLogException damage) {
        if (raft.membership().voters() >= FEWEST_VOTERS_THAT_REPAIR) {
            throw damage;
        }
        skip(damage);
    }

    /**
     * The stream's messages can't be moved, so the files from its oldest one on must stay.
     *
     * @param message the damaged one; zero if the damage is in the stream's index
     */
    void hold(final DamagedLogException damage, final StreamRow stream, final StreamId message) {
        keepFile(damage);
        final long index = Math.max(stream.oldestIndex, log.neededFrom());
        if (index <= heldIndex()) {
            heldIndex = index;
            held = stream.holdsRuns() ? runsOf(stream, message) : messageOf(stream, message);
            remedy = stream.holdsRuns()
                    ? "TRIM " + (lastOf(stream, message) + 1) + " deletes those entries"
                    : "don't read it, but delete it with XDEL, or its stream with DEL";
        }
    }

    private static String messageOf(final StreamRow stream, final StreamId message) {
        return (message.isZero() ? "the index" : "message " + message) + " of stream "
                + GroupLags.text(stream.name(), stream.nameLength());
    }

    private static String runsOf(final StreamRow stream, final StreamId run) {
        return "the plain entries up to " + lastOf(stream, run);
    }

    private static long lastOf(final StreamRow stream, final StreamId run) {
        return run.isZero() ? stream.lastId.ms() : run.ms();
    }

    /** How to delete what {@link #keptFor} names. */
    public String remedy() {
        return remedy;
    }

    /** The first index that damage keeps on disk, until its message is deleted; otherwise {@link Long#MAX_VALUE}. */
    public long heldIndex() {
        return heldIndex >= log.neededFrom() ? heldIndex : Long.MAX_VALUE;
    }

    /** The same in the words of STATUS; empty if there is none. */
    public String keptFor() {
        return heldIndex() == Long.MAX_VALUE ? "" : "damage in " + held;
    }
}

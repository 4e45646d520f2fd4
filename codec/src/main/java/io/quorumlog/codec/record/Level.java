package io.quorumlog.codec.record;

/**
 * The levels of a cluster: what its members may send to each other and write to their files. All members agree on one,
 * by an entry, and it never falls. A member says up to which level it speaks, and one that speaks less than the
 * cluster's level can't take part. So a format can change while the members are replaced one after the other.
 *
 * <p>The levels up to {@link #OLDEST} are named only for the readers of stored records.
 */
public final class Level {
    /** The first level, which no record and no file of it names. */
    public static final int FIRST = 1;
    /** Logs whose oldest entries may be trimmed. */
    public static final int RETENTION = 2;
    /** The replicated table, exactly-once writers and atomic batches. */
    public static final int WRITERS = 3;
    /** Membership changes. */
    public static final int MEMBERSHIP = 4;

    /** Named streams. */
    public static final int STREAMS = 5;
    /** Forwarding, large transactions, policies and the compaction mode. */
    public static final int VERSION_0_4 = 6;
    /** Compaction waits for backups, messages imply the change of their row, and packs exist. */
    public static final int VERSION_0_5 = 7;

    /** Plain entries outlive their files, in {@link PlainRun}s. */
    public static final int PLAIN_RUNS = 13;

    /** What version 0.12 stores or sends differently from 0.11. */
    public static final int VERSION_0_12 = 14;

    /** The lowest level at which a node serves: the highest one of the previous release. A leader raises an older log to it. */
    public static final int OLDEST = 13;

    /**
     * The highest level that this version supports. An existing cluster reaches it only by the command LEVEL. A gate compares with a
     * named level, and never with this one, because the next level would then turn its feature off.
     */
    public static final int NEWEST = VERSION_0_12;

    private Level() {}
}

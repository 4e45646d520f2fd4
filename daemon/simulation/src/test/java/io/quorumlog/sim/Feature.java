package io.quorumlog.sim;

import java.util.Locale;

/** A workload or a part of the product that a run may have. A {@link Mix} says which of them it has. */
enum Feature {
    /** APPEND, READ, TAIL and the administrative commands. */
    PLAIN_ENTRIES(100),
    /** Exactly-once writers, their batches, and fresh reads. */
    WRITERS(100),
    /** See {@link SimFailovers}. */
    FAST_FAILOVERS(70),
    STREAMS(100),
    GROUPS(100),
    /** Redelivery, dead letters, MAXAGE and the group commands of Redis 8. It implies {@link #GROUPS}. */
    POLICIES(70),
    /** MULTI, WATCH and idempotent IDs. */
    TRANSACTIONS(100),
    /** See {@link SimSequenceClient}. */
    PIPELINES(70),
    FORWARDING(150),
    /** Compaction and OOM. Such a run costs several times as much as another. */
    FINITE_DISKS(30),
    /** See {@link SimReads}. */
    DEFERRED_READS(100),
    MEMBERSHIP_CHANGES(100),
    /** Members allow the oldest or the newest level, and are upgraded and downgraded. Some runs start from logs below both. */
    UPGRADES(70),
    BACKUPS(100),
    /** Disks hang and partitions last for longer than any request may wait, and clients do not give up. */
    LONG_OUTAGES(70),
    /** Scattered messages are copied into packs, at an age that runs reach. */
    GATHERING(150),
    /** SCHEDULE, TRIMACKED, MAXPENDING and ORDERBY. */
    QUEUES(70),
    /** An ordered group with more waiting messages than it may look past, which is reset. See {@link SimBacklogClient}. */
    BACKLOGS(40),
    /** IFOWNER, MAXCOUNT, XGROUP RATE and isolation. See {@link SimWorker} and {@link SimCrashingWorker}. */
    WORKERS(40),
    /** REPLACEBY, XCANCEL and recurring messages. See {@link SimKeyClient}. */
    KEYED_JOBS(40),
    /** Rules that skip runs. See {@link SimRuleClient}. */
    RECURRING_MODES(40),
    /** IFSTATE. It implies {@link #WORKERS}. See {@link SimJobOperator}. */
    JOB_ACTIONS(25),
    /** The XJOB commands. See {@link SimTrackedJobs}. */
    TRACKED_JOBS(40),
    /** XNACK with stacks, timeouts and ERASE CHECK. See {@link SimFailingWorker}. */
    FAILURE_RECORDS(40),
    /** Plain entries among garbage, with ERASE and both forms of TRIM. See {@link SimCarryingClient} and {@link SimPlainReader}. */
    CARRYING(40),
    /** XOWN, XPROTECT and writes by mistake. See {@link SimProtectionClient}. */
    PROTECTION(40),
    /** A script in a healthy cluster, which takes the place of all other features and of the faults. */
    OPERATOR_MISTAKES(0),
    /** Another script, which no seed draws. See {@link SilentLeaders}. */
    SILENT_LEADERS(0);

    /** How often a seed draws it, in percent of the usual rate. */
    final int weight;

    Feature(final int weight) {
        this.weight = weight;
    }

    /** Whether it runs without other features and without random faults. */
    boolean isScript() {
        return weight == 0;
    }

    /** Its name on the command line. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

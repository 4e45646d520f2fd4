package io.quorumlog.jobs;

/** For how long a tracked job holds its key, so that a submission with that key is a duplicate. Use one mode per key. */
public enum Until {
    /** It holds the key while it is unfinished. */
    ENDED,
    /** It holds the key while it is scheduled or ready. A change during a run thus gets another run, which can overlap the first. */
    STARTED
}

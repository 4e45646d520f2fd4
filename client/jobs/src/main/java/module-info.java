/** Sends and runs the jobs of quorumlog queues. */
module io.quorumlog.jobs {
    requires transitive io.quorumlog.client;
    requires static transitive java.sql;
    requires static org.jspecify;

    exports io.quorumlog.jobs;
}

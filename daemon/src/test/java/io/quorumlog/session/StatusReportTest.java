package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.zone.ZoneRulesProvider;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusReportTest {
    private static final String NODE =
            """
            # Node
            version:0.1
            node_id:1
            role:leader
            term:7
            voted_for:2
            leader_id:1
            leader_address:[::1]:6501
            leader_contact_ms:0
            uptime_ms:5000
            durability:fsync
            cluster_id:00112233445566778899aabbccddeeff
            level:1
            speaks:14
            membership_index:0
            voters:3
            election_timeout_ms:300
            users_file:
            users_differ_from:
            tzdb_version:%s
            blank:no
            election_blocked_by:
            """.formatted(ZoneRulesProvider.getVersions("Europe/Berlin").lastKey());
    private static final String LOG = """
            # Log
            first_index:1
            first_plain_index:1
            last_index:2
            durable_index:2
            commit_index:1
            last_client_index:1
            log_bytes:1234
            first_timestamp_ms:1700000000001
            retain_bytes:5000000
            retain_ms:0
            disk_free_bytes:77000000
            kept_for:member 3
            retain_free_bytes:9
            effective_retain_bytes:6000000
            effective_retain_ms:0
            effective_retain_free_bytes:8
            trimmed_data_on_disk:yes
            streams:12
            table_bytes:1300
            table_limit_bytes:14000
            compaction:auto
            live_bytes:1000
            reclaimable_bytes:234
            reclaim_with:
            last_backup_age_ms:
            gathering:idle
            gathering_paused_by:
            gathered_messages_total:32
            gathered_bytes_total:6000
            first_stored_index:1
            """;
    private static final String TRAFFIC = """
            # Traffic
            client_connections:7
            appends_total:8
            reads_total:9
            elections_total:10
            flushes_total:11
            """;
    private static final String MEMBERS = """
            # Members
            member_1:peer=[::1]:5501,client=[::1]:6501,connected=yes,match_index=4,last_contact_ms=0,speaks=14
            member_2:peer=[::1]:5502,client=[::1]:6502,connected=no,match_index=4,last_contact_ms=17,speaks=,tls=no
            member_3:peer=[::1]:5503,client=[::1]:6503,connected=yes,match_index=4,last_contact_ms=17,speaks=1,tls=yes
            """;

    private static final String SERVER =
            "# Server\nredis_version:7.0.0\narch_bits:64\nread_only:no\nredis_mode:standalone\n";
    private static final String REPLICATION = """
            # Replication
            loading:0
            role:master
            connected_slaves:1
            slave0:ip=::1,port=6503,state=online,offset=4,lag=0
            master_repl_offset:2
            """;
    private static final String FOR_TOOLS = """
            # Clients
            connected_clients:7
            blocked_clients:0
            # Cluster
            cluster_enabled:0
            # Keyspace
            """;

    private final FakeLog log = new FakeLog().leads(7).entry(1, "a").noOp(7).commit(1);
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    StatusReportTest() {
        log.level = 1;
        log.speaks[1] = 0;
        log.speaks[2] = 1;
    }

    @Test
    void statusShowsAllSectionsAndInfoMoreAtItsEnd() {
        client.line("STATUS", "STATUS all", "info", "INFO everything");

        final String status = NODE + LOG + TRAFFIC + MEMBERS;
        assertEquals(
                bulk(status).repeat(2)
                        + bulk(status + SERVER + FOR_TOOLS + REPLICATION).repeat(2),
                client.replies());
    }

    @Test
    void replicationIsASectionOfInfoAlone() {
        client.line("INFO replication", "INFO Replication log", "STATUS replication");

        assertEquals(bulk(REPLICATION) + bulk(LOG + REPLICATION) + "$0\r\n\r\n", client.replies());
    }

    @Test
    void followerIsASlaveAndSaysWhetherItHasALeader() {
        log.follows(8, 3);
        client.line("INFO replication");
        log.follows(8, 2);
        client.line("INFO replication");
        log.follows(8, 0);
        client.line("INFO replication");

        final String slave = "# Replication\nloading:0\nrole:slave\nmaster_host:%s\nmaster_port:%d\n"
                + "master_link_status:%s\nconnected_slaves:0\n";
        assertEquals(
                bulk(String.format(slave, "::1", 6503, "up"))
                        + bulk(String.format(slave, "::1", 6502, "down"))
                        + bulk(String.format(slave, "", 0, "down")),
                client.replies());
    }

    @Test
    void sectionsAreChosenByNameAndUnknownOnesLeftOut() {
        client.line("STATUS log", "STATUS members Traffic", "INFO server", "INFO modules", "STATUS server");

        assertEquals(bulk(LOG) + bulk(TRAFFIC + MEMBERS) + bulk(SERVER) + "$0\r\n\r\n".repeat(2), client.replies());
    }

    @Test
    void followerThatKnowsNoLeaderLeavesFieldsEmpty() {
        log.follows(8, 0).clusterId = "";

        client.line("STATUS node", "STATUS members");

        final String members = MEMBERS.replaceAll(",match_index.*(?=,speaks)", "");
        final String node = NODE.replace("role:leader", "role:follower")
                .replace("term:7", "term:8")
                .replace("leader_id:1", "leader_id:0")
                .replace("[::1]:6501", "")
                .replace("contact_ms:0", "contact_ms:")
                .replaceAll("cluster_id:.*", "cluster_id:")
                .replaceAll("rises_in_ms:.*", "rises_in_ms:");
        assertEquals(bulk(node) + bulk(members), client.replies());
    }

    private static String bulk(final String lines) {
        final String text = lines.strip().replace("\n", "\r\n");
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    @Test
    void learnerIsMarkedAndIsNoReplica() {
        log.learner = 3;

        client.line("STATUS members", "INFO replication");

        assertEquals(
                bulk(MEMBERS.replace("tls=yes", "tls=yes,role=learner"))
                        + bulk(REPLICATION.replace("slaves:1", "slaves:0").replaceAll("slave0.*\n", "")),
                client.replies());
    }

    @Test
    void nodeThatIsMissingFromItsOwnMembersAnswers() {
        log.follows(8, 3);
        log.members = List.of(2);

        client.line("INFO replication", "LEVEL");

        assertEquals(
                bulk("# Replication\nloading:0\nrole:slave\nmaster_host:\nmaster_port:0\n"
                                + "master_link_status:down\nconnected_slaves:0\n")
                        + "*2\r\n:1\r\n:" + log.speaks[0] + "\r\n",
                client.replies());
    }

    @Test
    void persistenceSaysThatNothingIsLoading() {
        assertEquals(
                bulk("# Persistence\nloading:0"),
                client.line("INFO persistence").replies());
    }
}

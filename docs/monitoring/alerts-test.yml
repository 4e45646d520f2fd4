# promtool test rules alerts-test.yml
rule_files:
  - alerts.yml

evaluation_interval: 15s

tests:
  - name: The leader dies and another member takes over immediately
    interval: 15s
    input_series:
      - series: up{job="quorumlog", instance="node1:7500"}
        values: "1x7 0x40"
      - series: up{job="quorumlog", instance="node2:7500"}
        values: "1x47"
      - series: up{job="quorumlog", instance="node3:7500"}
        values: "1x47"
      # Node 2 is scraped just before it is elected, and again 15 s later.
      - series: quorumlog_role{job="quorumlog", instance="node1:7500", role="leader"}
        values: "1x7 stale"
      - series: quorumlog_role{job="quorumlog", instance="node2:7500", role="leader"}
        values: "0x8 1x38"
      - series: quorumlog_role{job="quorumlog", instance="node3:7500", role="leader"}
        values: "0x47"
      - series: quorumlog_voters{job="quorumlog", instance="node1:7500"}
        values: "3x7 stale"
      - series: quorumlog_voters{job="quorumlog", instance="node2:7500"}
        values: "3x47"
      - series: quorumlog_voters{job="quorumlog", instance="node3:7500"}
        values: "3x47"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node1:7500"}
        values: "3x7 stale"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node2:7500"}
        values: "3x7 2x39"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node3:7500"}
        values: "3x7 2x39"
      - series: quorumlog_blank{job="quorumlog", instance="node2:7500"}
        values: "0x47"
      - series: quorumlog_learner{job="quorumlog", instance="node2:7500"}
        values: "0x47"
      - series: quorumlog_blank{job="quorumlog", instance="node3:7500"}
        values: "0x47"
      - series: quorumlog_learner{job="quorumlog", instance="node3:7500"}
        values: "0x47"
      - series: quorumlog_elections_total{job="quorumlog", instance="node2:7500"}
        values: "0x8 1x38"
      - series: quorumlog_elections_total{job="quorumlog", instance="node3:7500"}
        values: "1x47"
    alert_rule_test:
      - eval_time: 2m
        alertname: QuorumlogNoLeader
      - eval_time: 2m15s
        alertname: QuorumlogNoLeader
      - eval_time: 2m30s
        alertname: QuorumlogNoLeader
      - eval_time: 2m45s
        alertname: QuorumlogMemberDown
      - eval_time: 3m
        alertname: QuorumlogMemberDown
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              instance: node1:7500
            exp_annotations:
              summary: node1:7500 is not responding
      - eval_time: 5m
        alertname: QuorumlogNoFailureLeft
      - eval_time: 8m
        alertname: QuorumlogNoFailureLeft
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: quorumlog will stop accepting appends if one more member fails
      - eval_time: 8m
        alertname: QuorumlogManyElections

  - name: No node can be scraped
    interval: 15s
    input_series:
      - series: up{job="quorumlog-eu", instance="node1:7500"}
        values: "1x3 0x10"
      - series: up{job="quorumlog-us", instance="node1:7500"}
        values: "1x13"
      - series: quorumlog_role{job="quorumlog-eu", instance="node1:7500", role="leader"}
        values: "1x3 stale"
      - series: quorumlog_role{job="quorumlog-us", instance="node1:7500", role="leader"}
        values: "1x13"
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumlogNoLeader
      - eval_time: 2m
        alertname: QuorumlogNoLeader
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog-eu
            exp_annotations:
              summary: "quorumlog-eu has no leader and cannot accept appends"

  - name: Nodes are running but there is no leader
    interval: 15s
    input_series:
      - series: quorumlog_role{job="quorumlog", instance="node1:7500", role="leader"}
        values: "0x60"
      - series: quorumlog_elections_total{job="quorumlog", instance="node1:7500"}
        values: "0+1x60"
      - series: quorumlog_loop_stalled_seconds{job="quorumlog", instance="node2:7500"}
        values: "0x3 15+15x56"
    alert_rule_test:
      - eval_time: 30s
        alertname: QuorumlogNoLeader
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
            exp_annotations:
              summary: "quorumlog has no leader and cannot accept appends"
      - eval_time: 10m
        alertname: QuorumlogManyElections
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
            exp_annotations:
              summary: quorumlog has had 40 elections in ten minutes
      - eval_time: 1m30s
        alertname: QuorumlogMemberHangs
      - eval_time: 2m
        alertname: QuorumlogMemberHangs
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: node2:7500 has been stalled for 1m 15s

  - name: One of three members is blank and all are connected
    interval: 1m
    input_series:
      - series: quorumlog_role{job="quorumlog", instance="node1:7500", role="leader"}
        values: "1x20"
      - series: quorumlog_voters{job="quorumlog", instance="node1:7500"}
        values: "3x20"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node1:7500"}
        values: "3x20"
      - series: quorumlog_blank{job="quorumlog", instance="node1:7500"}
        values: "0x20"
      - series: quorumlog_learner{job="quorumlog", instance="node1:7500"}
        values: "0x20"
      - series: quorumlog_blank{job="quorumlog", instance="node2:7500"}
        values: "0x20"
      - series: quorumlog_learner{job="quorumlog", instance="node2:7500"}
        values: "0x20"
      - series: quorumlog_blank{job="quorumlog", instance="node3:7500"}
        values: "0x9 1x9 0"
      - series: quorumlog_learner{job="quorumlog", instance="node3:7500"}
        values: "0x20"
    alert_rule_test:
      - eval_time: 9m
        alertname: QuorumlogNoFailureLeft
      - eval_time: 15m
        alertname: QuorumlogNoFailureLeft
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
              instance: node1:7500
            exp_annotations:
              summary: quorumlog will stop accepting appends if one more member fails
      - eval_time: 20m
        alertname: QuorumlogNoFailureLeft

  - name: A single-member cluster raises no fault tolerance alert
    interval: 1m
    input_series:
      - series: quorumlog_role{job="quorumlog", instance="node1:7500", role="leader"}
        values: "1x10"
      - series: quorumlog_voters{job="quorumlog", instance="node1:7500"}
        values: "1x10"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node1:7500"}
        values: "1x10"
      - series: quorumlog_blank{job="quorumlog", instance="node1:7500"}
        values: "0x10"
      - series: quorumlog_learner{job="quorumlog", instance="node1:7500"}
        values: "0x10"
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorumlogNoFailureLeft

  - name: Disks and certificates
    interval: 1m
    input_series:
      # Node 1 flushes within 50 ms. On node 2, one flush in twenty takes longer than 200 ms.
      - series: quorumlog_flush_duration_seconds_bucket{job="quorumlog", instance="node1:7500", le="0.05"}
        values: "0+100x60"
      - series: quorumlog_flush_duration_seconds_bucket{job="quorumlog", instance="node1:7500", le="+Inf"}
        values: "0+100x60"
      - series: quorumlog_flush_duration_seconds_bucket{job="quorumlog", instance="node2:7500", le="0.2"}
        values: "0+95x60"
      - series: quorumlog_flush_duration_seconds_bucket{job="quorumlog", instance="node2:7500", le="0.5"}
        values: "0+100x60"
      - series: quorumlog_flush_duration_seconds_bucket{job="quorumlog", instance="node2:7500", le="+Inf"}
        values: "0+100x60"
      # Node 1 has room for days, node 2 for three hours, and node 3 is nearly full.
      - series: quorumlog_disk_free_bytes{job="quorumlog", instance="node1:7500"}
        values: "100000000000-10000000x60"
      - series: quorumlog_disk_free_bytes{job="quorumlog", instance="node2:7500"}
        values: "20000000000-100000000x60"
      - series: quorumlog_disk_free_bytes{job="quorumlog", instance="node3:7500"}
        values: "1000000000x60"
      - series: quorumlog_damaged_files{job="quorumlog", instance="node1:7500"}
        values: "0x60"
      - series: quorumlog_damaged_files{job="quorumlog", instance="node2:7500"}
        values: "0x30 2x29"
      # Node 1's certificate is valid for a hundred days, node 2's for ten.
      - series: quorumlog_tls_certificate_expiry_timestamp_seconds{job="quorumlog", instance="node1:7500"}
        values: "8640000x60"
      - series: quorumlog_tls_certificate_warning_timestamp_seconds{job="quorumlog", instance="node1:7500"}
        values: "7430400x60"
      - series: quorumlog_tls_certificate_expiry_timestamp_seconds{job="quorumlog", instance="node2:7500"}
        values: "864000x60"
      - series: quorumlog_tls_certificate_warning_timestamp_seconds{job="quorumlog", instance="node2:7500"}
        values: "0x60"
      # Nodes 3 and 4 have six-day certificates: a fresh one, and one with a day left.
      - series: quorumlog_tls_certificate_expiry_timestamp_seconds{job="quorumlog", instance="node3:7500"}
        values: "518400x60"
      - series: quorumlog_tls_certificate_warning_timestamp_seconds{job="quorumlog", instance="node3:7500"}
        values: "388800x60"
      - series: quorumlog_tls_certificate_expiry_timestamp_seconds{job="quorumlog", instance="node4:7500"}
        values: "86400x60"
      - series: quorumlog_tls_certificate_warning_timestamp_seconds{job="quorumlog", instance="node4:7500"}
        values: "0x60"
    alert_rule_test:
      - eval_time: 30m
        alertname: QuorumlogCertificateExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: A certificate of node2:7500 expires in 9d 23h 30m 0s
          - exp_labels:
              severity: warning
              job: quorumlog
              instance: node4:7500
            exp_annotations:
              summary: A certificate of node4:7500 expires in 23h 30m 0s
      - eval_time: 30m
        alertname: QuorumlogSlowDisk
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: The p99 flush latency is 440ms on node2:7500
      - eval_time: 30m
        alertname: QuorumlogDiskFillsUp
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: The disk of node2:7500 is nearly full or will fill within four hours; a full disk stops writes
          - exp_labels:
              severity: critical
              job: quorumlog
              instance: node3:7500
            exp_annotations:
              summary: The disk of node3:7500 is nearly full or will fill within four hours; a full disk stops writes
      - eval_time: 30m
        alertname: QuorumlogDamage
      - eval_time: 31m
        alertname: QuorumlogDamage
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: node2:7500 has 2 damaged files

  - name: A node keeps its previous users after a typo
    interval: 1m
    input_series:
      - series: quorumlog_users_file_invalid{job="quorumlog", instance="node2:7500"}
        values: 0x4 1x5
      - series: quorumlog_users_differing_members{job="quorumlog", instance="node2:7500"}
        values: 0x5 2x4
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorumlogUsersFileInvalid
      - eval_time: 5m
        alertname: QuorumlogUsersDiffer
      - eval_time: 6m
        alertname: QuorumlogUsersFileInvalid
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlog, instance: "node2:7500"}
            exp_annotations:
              summary: node2:7500 can't load its users file, keeps its previous users, and would not start again
      - eval_time: 6m
        alertname: QuorumlogUsersDiffer
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, instance: "node2:7500"}
            exp_annotations:
              summary: node2:7500 has other users than 2 of the other members

  - name: One follower lags and another is disconnected
    interval: 1m
    input_series:
      - series: quorumlog_commit_index{job="quorumlog", instance="node1:7500"}
        values: "1000000+1000000x20"
      # Node 2 is up to date, but appears 250,000 entries behind because it was scraped 15 s earlier.
      - series: quorumlog_commit_index{job="quorumlog", instance="node2:7500"}
        values: "750000+1000000x20"
      - series: quorumlog_peer_match_index{job="quorumlog", instance="node1:7500", peer="2"}
        values: "1000000+1000000x20"
      - series: quorumlog_peer_match_index{job="quorumlog", instance="node1:7500", peer="3"}
        values: "500000+1000000x20"
      - series: quorumlog_peer_match_index{job="quorumlog", instance="node1:7500", peer="4"}
        values: "500000x20"
      - series: quorumlog_peer_connected{job="quorumlog", instance="node1:7500", peer="2"}
        values: "1x20"
      - series: quorumlog_peer_connected{job="quorumlog", instance="node1:7500", peer="3"}
        values: "1x20"
      - series: quorumlog_peer_connected{job="quorumlog", instance="node1:7500", peer="4"}
        values: "0x20"
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorumlogMemberBehind
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              instance: node1:7500
              peer: "3"
            exp_annotations:
              summary: Member 3 of quorumlog is 500k entries behind

  - name: All targets of one cluster vanish from service discovery
    interval: 15s
    input_series:
      - series: up{job="quorumlog", instance="node1:7500"}
        values: "1x7 stale"
      - series: up{job="quorumlog-other", instance="node4:7500"}
        values: "1x47"
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumlogNoTargets
      - eval_time: 10m
        alertname: QuorumlogNoTargets
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
            exp_annotations:
              summary: Prometheus finds no members of quorumlog

  - name: Service discovery has never found a target
    interval: 15s
    input_series:
      - series: up{job="prometheus", instance="localhost:9090"}
        values: "1x47"
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorumlogNoTargets
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: Prometheus finds no members of any quorumlog cluster

  - name: compaction will reclaim most of the log
    interval: 1m
    input_series:
      - series: quorumlog_disk_free_bytes{job="quorumlog", instance="node1:7500"}
        values: "950000000x60"
      - series: quorumlog_compaction_active{job="quorumlog", instance="node1:7500"}
        values: "1x60"
      - series: quorumlog_live_bytes{job="quorumlog", instance="node1:7500"}
        values: "1000x60"
      - series: quorumlog_reclaimable_bytes{job="quorumlog", instance="node1:7500"}
        values: "2000000000x60"
    alert_rule_test:
      - eval_time: 30m
        alertname: QuorumlogDiskFillsUp
        exp_alerts: []

  - name: retain-free-bytes keeps up on one disk but not on another
    interval: 1m
    input_series:
      - series: quorumlog_disk_free_bytes{job="quorumlog", instance="node1:7500"}
        values: "950000000x60"
      - series: quorumlog_retain_free_bytes{job="quorumlog", instance="node1:7500"}
        values: "1000000000x60"
      - series: quorumlog_disk_free_bytes{job="quorumlog", instance="node2:7500"}
        values: "400000000x60"
      - series: quorumlog_retain_free_bytes{job="quorumlog", instance="node2:7500"}
        values: "1000000000x60"
    alert_rule_test:
      - eval_time: 30m
        alertname: QuorumlogDiskFillsUp
        exp_alerts:
          - exp_labels:
              severity: critical
              job: quorumlog
              instance: node2:7500
            exp_annotations:
              summary: The disk of node2:7500 is nearly full or will fill within four hours; a full disk stops writes

  - name: A blank learner is far behind for 40 minutes, and a voter fails after 10
    interval: 1m
    input_series:
      - series: quorumlog_role{job="quorumlog", instance="node1:7500", role="leader"}
        values: "1x50"
      - series: quorumlog_members{job="quorumlog", instance="node1:7500"}
        values: "4x50"
      - series: quorumlog_members_connected{job="quorumlog", instance="node1:7500"}
        values: "4x9 3x40"
      - series: quorumlog_voters{job="quorumlog", instance="node1:7500"}
        values: "3x39 4x10"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node1:7500"}
        values: "3x9 2x29 3x10"
      - series: quorumlog_blank{job="quorumlog", instance="node1:7500"}
        values: "0x50"
      - series: quorumlog_learner{job="quorumlog", instance="node1:7500"}
        values: "0x50"
      - series: quorumlog_blank{job="quorumlog", instance="node4:7500"}
        values: "1x19 0x30"
      - series: quorumlog_learner{job="quorumlog", instance="node4:7500"}
        values: "1x39 0x10"
      - series: quorumlog_commit_index{job="quorumlog", instance="node1:7500"}
        values: "1000000x50"
      - series: quorumlog_peer_match_index{job="quorumlog", instance="node1:7500", peer="4"}
        values: "0x39 1000000x10"
      - series: quorumlog_peer_connected{job="quorumlog", instance="node1:7500", peer="4"}
        values: "1x50"
      - series: quorumlog_peer_learner{job="quorumlog", instance="node1:7500", peer="4"}
        values: "1x39 0x10"
    alert_rule_test:
      - eval_time: 9m
        alertname: QuorumlogNoFailureLeft
      - eval_time: 9m
        alertname: QuorumlogMemberBehind
      - eval_time: 16m
        alertname: QuorumlogNoFailureLeft
        exp_alerts:
          - exp_labels:
              severity: critical
              instance: node1:7500
              job: quorumlog
            exp_annotations:
              summary: quorumlog will stop accepting appends if one more member fails
      - eval_time: 29m
        alertname: QuorumlogLearnerNotPromoted
      - eval_time: 31m
        alertname: QuorumlogLearnerNotPromoted
        exp_alerts:
          - exp_labels:
              severity: warning
              peer: "4"
              job: quorumlog
            exp_annotations:
              summary: Learner 4 of quorumlog has not become a voter
      - eval_time: 41m
        alertname: QuorumlogLearnerNotPromoted

  - name: A cluster has two voters for 40 minutes
    interval: 1m
    input_series:
      - series: quorumlog_role{job="quorumlog", instance="node1:7500", role="leader"}
        values: "1x50"
      - series: quorumlog_members{job="quorumlog", instance="node1:7500"}
        values: "3x50"
      - series: quorumlog_voters{job="quorumlog", instance="node1:7500"}
        values: "2x39 3x10"
      - series: quorumlog_voters_connected{job="quorumlog", instance="node1:7500"}
        values: "2x39 3x10"
      - series: quorumlog_blank{job="quorumlog", instance="node1:7500"}
        values: "0x50"
    alert_rule_test:
      - eval_time: 29m
        alertname: QuorumlogTwoVoters
      - eval_time: 29m
        alertname: QuorumlogNoFailureLeft
      - eval_time: 31m
        alertname: QuorumlogTwoVoters
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
            exp_annotations:
              summary: quorumlog has two voters and tolerates no failure
      - eval_time: 41m
        alertname: QuorumlogTwoVoters

  - name: Member 2 is removed, and member 4 fails at the address of the removed member 3
    interval: 1m
    input_series:
      - series: quorumlog_membership_index{job="quorumlog", instance="node1:7500"}
        values: "0x1 7x18"
      - series: quorumlog_peer_connected{job="quorumlog", instance="node1:7500", peer="2"}
        values: "1x4 stale"
      - series: quorumlog_peer_connected{job="quorumlog", instance="node1:7500", peer="4"}
        values: "_x2 1x2 0x15"
      - series: up{job="quorumlog", instance="node2:7500"}
        values: "1x4 0x15"
      - series: quorumlog_node_info{job="quorumlog", instance="node2:7500", node_id="2"}
        values: "1x4 stale"
      - series: up{job="quorumlog", instance="node3:7500"}
        values: "1x4 0x15"
      - series: quorumlog_node_info{job="quorumlog", instance="node3:7500", node_id="3"}
        values: "1x1 stale"
      - series: quorumlog_node_info{job="quorumlog", instance="node3:7500", node_id="4"}
        values: "_x2 1x2 stale"
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorumlogMemberDown
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: node3:7500
              job: quorumlog
            exp_annotations:
              summary: node3:7500 is not responding

  - name: The table fills on node 1, and streams are deleted; node 2 has a higher limit
    interval: 1m
    input_series:
      - series: quorumlog_table_bytes{job="quorumlog", instance="node1:7500"}
        values: "750x9 800x9 100x4"
      - series: quorumlog_table_limit_bytes{job="quorumlog", instance="node1:7500"}
        values: "1000x24"
      - series: quorumlog_table_bytes{job="quorumlog", instance="node2:7500"}
        values: "750x9 800x9 100x4"
      - series: quorumlog_table_limit_bytes{job="quorumlog", instance="node2:7500"}
        values: "2000x24"
    alert_rule_test:
      - eval_time: 14m
        alertname: QuorumlogTableNearlyFull
      - eval_time: 16m
        alertname: QuorumlogTableNearlyFull
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: node1:7500
              job: quorumlog
            exp_annotations:
              summary: Streams use 80% of table-bytes on node1:7500
      - eval_time: 21m
        alertname: QuorumlogTableNearlyFull

  - name: A backup becomes overdue and is taken, while one member is behind
    interval: 1m
    input_series:
      - series: quorumlog_last_backup_age_seconds{job="quorumlog", instance="node1:7500"}
        values: "129000+60x20 0+60x10"
      - series: quorumlog_last_backup_age_seconds{job="quorumlog", instance="node2:7500"}
        values: "200000+60x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorumlogBackupOverdue
      - eval_time: 18m
        alertname: QuorumlogBackupOverdue
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
            exp_annotations:
              summary: The last backup of quorumlog is more than 36 hours old
      - eval_time: 25m
        alertname: QuorumlogBackupOverdue

  - name: One group lags through a failover and catches up, one never acknowledges, and one has a short burst
    interval: 1m
    input_series:
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node1:7500", stream="orders", group="slow"}
        values: "20000x5 stale"
      - series: quorumlog_group_pending_messages{job="quorumlog", instance="node1:7500", stream="orders", group="slow"}
        values: "0x5 stale"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node2:7500", stream="orders", group="slow"}
        values: "_x7 20000x5 0x9"
      - series: quorumlog_group_pending_messages{job="quorumlog", instance="node2:7500", stream="orders", group="slow"}
        values: "_x7 0x15"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node2:7500", stream="orders", group="careless"}
        values: "0x22"
      - series: quorumlog_group_pending_messages{job="quorumlog", instance="node2:7500", stream="orders", group="careless"}
        values: "11000x22"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node2:7500", stream="orders", group="burst"}
        values: "50000x7 0x14"
      - series: quorumlog_group_pending_messages{job="quorumlog", instance="node2:7500", stream="orders", group="burst"}
        values: "0x22"
    alert_rule_test:
      - eval_time: 9m
        alertname: QuorumlogGroupBehind
      - eval_time: 11m
        alertname: QuorumlogGroupBehind
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              stream: orders
              group: slow
            exp_annotations:
              summary: Group slow of stream orders has a backlog of 20k messages
          - exp_labels:
              severity: warning
              job: quorumlog
              stream: orders
              group: careless
            exp_annotations:
              summary: Group careless of stream orders has a backlog of 11k messages
      - eval_time: 14m
        alertname: QuorumlogGroupBehind
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              stream: orders
              group: careless
            exp_annotations:
              summary: Group careless of stream orders has a backlog of 11k messages

  - name: One group stops reading through a failover and resumes, one works off its lag, and one is idle
    interval: 1m
    input_series:
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node1:7500", stream="orders", group="stopped"}
        values: "3x5 stale"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node2:7500", stream="orders", group="stopped"}
        values: "_x7 4x10 2x5"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node2:7500", stream="orders", group="working"}
        values: "900-10x23"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node2:7500", stream="orders", group="idle"}
        values: "0x23"
    alert_rule_test:
      - eval_time: 14m
        alertname: QuorumlogGroupStuck
      - eval_time: 16m
        alertname: QuorumlogGroupStuck
        exp_alerts:
          - exp_labels:
              severity: warning
              job: quorumlog
              stream: orders
              group: stopped
            exp_annotations:
              summary: Group stopped of stream orders gets no messages, and its lag is 4
      - eval_time: 19m
        alertname: QuorumlogGroupStuck

  - name: a group without series of its own
    interval: 1m
    input_series:
      - series: quorumlog_groups_dead_letters{job="quorumlog", instance="node1:7500"}
        values: "0 0 1"
    alert_rule_test:
      - eval_time: 2m
        alertname: QuorumlogGroupDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog}
            exp_annotations:
              summary: A group has new dead letters

  - name: MAXAGE removes messages that wait for their retry
    interval: 1m
    input_series:
      - series: quorumlog_group_trimmed_pending_total{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "0x2 10x20"
    alert_rule_test:
      - eval_time: 2m
        alertname: QuorumlogGroupTrimmedPending
      - eval_time: 3m
        alertname: QuorumlogGroupTrimmedPending
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: Messages of stream s were removed before group g acknowledged them
      - eval_time: 20m
        alertname: QuorumlogGroupTrimmedPending

  - name: dead consumers under a periodic XTRIM
    interval: 1m
    input_series:
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "20 25 20 25 20 25 20 25 20 25 20 25 20 25 20 25 20 25 20 25 20 25"
      - series: quorumlog_group_deliveries_total{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "7x21"
      - series: quorumlog_group_trimmed_unread_total{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "0+5x21"
      - series: quorumlog_group_dead_letters_total{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "0x10 1x10"
      - series: quorumlog_group_oldest_pending_age_seconds{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "300+60x21"
    alert_rule_test:
      - eval_time: 0m
        alertname: QuorumlogGroupStuck
      - eval_time: 20m
        alertname: QuorumlogGroupStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: Group g of stream s gets no messages, and its lag is 20
      - eval_time: 0m
        alertname: QuorumlogGroupOldPending
      - eval_time: 20m
        alertname: QuorumlogGroupOldPending
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: Group g of stream s has a pending message that is over 15 minutes old
      - eval_time: 0m
        alertname: QuorumlogGroupDeadLetters
      - eval_time: 20m
        alertname: QuorumlogGroupDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: Group g of stream s has new dead letters
      - eval_time: 0m
        alertname: QuorumlogGroupTrimmedUnread
      - eval_time: 20m
        alertname: QuorumlogGroupTrimmedUnread
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: Messages of stream s were removed before group g got them

  - name: a pause is forgotten
    interval: 1m
    input_series:
      - series: quorumlog_group_paused_timestamp_seconds{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "1x70"
      - series: quorumlog_groups_paused{job="quorumlog", instance="node1:7500"}
        values: "1x70 0x10"
    alert_rule_test:
      - eval_time: 59m
        alertname: QuorumlogGroupPaused
      - eval_time: 61m
        alertname: QuorumlogGroupPaused
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: Group g of stream s has been paused for an hour
      - eval_time: 75m
        alertname: QuorumlogGroupPaused

  - name: a poison message holds up its group, and scheduled messages go wrong
    interval: 1m
    input_series:
      - series: quorumlog_group_key_waiting_messages{job="quorumlog", instance="node1:7500", stream="s", group="g", message_id="7-0"}
        values: "9999x5 stale"
      - series: quorumlog_group_key_waiting_messages{job="quorumlog", instance="node1:7500", stream="s", group="g", message_id="8-0"}
        values: "_x6 9999x14"
      - series: quorumlog_group_held_up{job="quorumlog", instance="node1:7500", stream="s", group="g"}
        values: "1x20"
      - series: quorumlog_groups_held_up{job="quorumlog", instance="node1:7500"}
        values: "1x20"
      - series: quorumlog_stream_overdue_seconds{job="quorumlog", instance="node1:7500", stream="later"}
        values: "1+60x20"
      - series: quorumlog_scheduled_overdue_seconds{job="quorumlog", instance="node1:7500"}
        values: "1+60x20"
      - series: quorumlog_scheduled_errors{job="quorumlog", instance="node1:7500"}
        values: "_x2 3x20 0x5"
    alert_rule_test:
      - eval_time: 9m
        alertname: QuorumlogGroupHeldUp
      - eval_time: 11m
        alertname: QuorumlogGroupHeldUp
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: g}
            exp_annotations:
              summary: The key of message 8-0 holds up group g of stream s
      - eval_time: 5m
        alertname: QuorumlogScheduleOverdue
      - eval_time: 7m
        alertname: QuorumlogScheduleOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: later}
            exp_annotations:
              summary: Scheduled messages of stream later are more than a minute overdue
      - eval_time: 1m
        alertname: QuorumlogScheduleErrors
      - eval_time: 24m
        alertname: QuorumlogScheduleErrors
      # The series of a first deployment starts with its errors.
      - eval_time: 2m
        alertname: QuorumlogScheduleErrors
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog}
            exp_annotations:
              summary: Scheduled messages in quorumlog can't move, because of an invalid time or their size
      - eval_time: 21m
        alertname: QuorumlogScheduleErrors
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog}
            exp_annotations:
              summary: Scheduled messages in quorumlog can't move, because of an invalid time or their size

  - name: a group that waits on purpose is not stuck, and retries can hold one up
    interval: 1m
    input_series:
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node1:7500", stream="s", group="paused"}
        values: "3x30"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node1:7500", stream="s", group="deferred"}
        values: "3x30"
      - series: quorumlog_group_lag_messages{job="quorumlog", instance="node1:7500", stream="s", group="resumed"}
        values: "3x30"
      - series: quorumlog_group_paused_timestamp_seconds{job="quorumlog", instance="node1:7500", stream="s", group="paused"}
        values: "1x30"
      - series: quorumlog_group_deferred{job="quorumlog", instance="node1:7500", stream="s", group="deferred"}
        values: "1x30"
      - series: quorumlog_group_deferred{job="quorumlog", instance="node1:7500", stream="s", group="resumed"}
        values: "1x5 stale"
      - series: quorumlog_group_held_up{job="quorumlog", instance="node1:7500", stream="s", group="deferred"}
        values: "1x30"
      - series: quorumlog_groups_held_up{job="quorumlog", instance="node1:7500"}
        values: "1x30"
    alert_rule_test:
      - eval_time: 20m
        alertname: QuorumlogGroupStuck
      - eval_time: 25m
        alertname: QuorumlogGroupStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: resumed}
            exp_annotations:
              summary: Group resumed of stream s gets no messages, and its lag is 3
      - eval_time: 11m
        alertname: QuorumlogGroupHeldUp
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumlog, stream: s, group: deferred}
            exp_annotations:
              summary: Its pending messages hold up group deferred of stream s

  - name: unfinished tracked jobs warn before submissions are refused, and ended ones do not
    interval: 1m
    input_series:
      - series: quorumlog_tracked_jobs_max_bytes{job="quorumlog", instance="node1:7500"}
        values: "1000x30"
      - series: quorumlog_tracked_jobs_bytes{job="quorumlog", instance="node1:7500"}
        values: "1000x30"
      # The leader changes after minute 10, and the new one has counted by minute 13.
      - series: quorumlog_tracked_jobs_backlog_ratio{job="quorumlog", instance="node1:7500"}
        values: "0.74x5 0.8x4 stale"
      - series: quorumlog_tracked_jobs_backlog_ratio{job="quorumlog", instance="node2:7500"}
        values: "_x13 0.1x17"
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorumlogTrackedJobsNearlyFull
      - eval_time: 6m
        alertname: QuorumlogTrackedJobsNearlyFull
        exp_alerts: &backlog
          - exp_labels: {severity: warning, job: quorumlog}
            exp_annotations:
              summary: Unfinished tracked jobs use 80% of their room in quorumlog
      - eval_time: 12m
        alertname: QuorumlogTrackedJobsNearlyFull
        exp_alerts: *backlog
      - eval_time: 15m
        alertname: QuorumlogTrackedJobsNearlyFull

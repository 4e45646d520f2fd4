# Prometheus alert rules. Each job whose name starts with quorumlog is treated as a separate cluster.
# docs/operate/monitoring.md says how to respond to each alert. Test them with `promtool test rules alerts-test.yml`.
groups:
  - name: quorumlog
    rules:
      - alert: QuorumlogNoLeader
        # The second operand covers the case where no node can be scraped. The delay outlasts a failover as Prometheus
        # sees it: the old leader is gone at one scrape, and the new one appears at the next.
        expr: |
          (
              sum by (job) (quorumlog_role{role="leader"})
            or
              0 * count by (job) (up{job=~"quorumlog.*"})
          ) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no leader and cannot accept appends"

      - alert: QuorumlogNoTargets
        # Service discovery drops targets whose names vanish, and with them the series that all other alerts need.
        # The first part names a job that existed within the last day. The second fires while there is no job at all.
        expr: |
          (
              count by (job) (up{job=~"quorumlog.*"})
            or
              0 * count by (job) (last_over_time(up{job=~"quorumlog.*"}[1d]))
          ) == 0
          or
          (absent(up{job=~"quorumlog.*"}) unless on () last_over_time(up{job=~"quorumlog.*"}[1d]))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus finds no members of {{ or $labels.job \"any quorumlog cluster\" }}"

      - alert: QuorumlogMemberDown
        # A target is exempt if members have changed, and no running node lists an ID that it had within the last day.
        expr: |
          up{job=~"quorumlog.*"} == 0
          unless on (job, instance) (
              last_over_time(quorumlog_node_info[1d])
            and on (job)
              quorumlog_membership_index > 0
            unless on (job, instance) (
                last_over_time(quorumlog_node_info[1d])
              and on (job, node_id)
                label_replace(quorumlog_peer_connected, "node_id", "$1", "peer", "(.*)")
            )
          )
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not responding"

      - alert: QuorumlogMemberHangs
        expr: quorumlog_loop_stalled_seconds > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been stalled for {{ $value | humanizeDuration }}"

      - alert: QuorumlogNoFailureLeft
        # This is the leader's view. A blank member counts as failed until it has caught up, and learners don't count.
        expr: |
          (
              quorumlog_voters_connected
            - on (job) group_left () sum by (job) (quorumlog_blank * (1 - quorumlog_learner))
            - floor(quorumlog_voters / 2)
          ) <= 1
          and on (job, instance) quorumlog_role{role="leader"} == 1
          and on (job, instance) quorumlog_voters > 2
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} will stop accepting appends if one more member fails"

      - alert: QuorumlogTwoVoters
        # A cluster passes through two voters while it grows from one to three, so only a lasting state is reported.
        expr: |
          max by (job) (
            quorumlog_voters and on (job, instance) quorumlog_role{role="leader"} == 1
          ) == 2
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has two voters and tolerates no failure"

      - alert: QuorumlogLearnerNotPromoted
        expr: |
          max by (job, peer) (
            quorumlog_peer_learner and on (job, instance) quorumlog_role{role="leader"} == 1
          ) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Learner {{ $labels.peer }} of {{ $labels.job }} has not become a voter"

      - alert: QuorumlogManyElections
        expr: sum by (job) (increase(quorumlog_elections_total[10m])) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has had {{ $value | humanize }} elections in ten minutes"

      - alert: QuorumlogSlowDisk
        expr: histogram_quantile(0.99, rate(quorumlog_flush_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 flush latency is {{ $value | humanizeDuration }} on {{ $labels.instance }}"

      - alert: QuorumlogDiskFillsUp
        # With retain-free-bytes, free space hovers around that value, so the alert fires only below half of it.
        expr: |
          (
              quorumlog_disk_free_bytes < 2e9
            or
              predict_linear(quorumlog_disk_free_bytes[1h], 4 * 3600) < 0
          )
          unless (quorumlog_retain_free_bytes != 0 and quorumlog_disk_free_bytes >= quorumlog_retain_free_bytes / 2)
          unless (quorumlog_compaction_active == 1 and quorumlog_reclaimable_bytes > quorumlog_live_bytes and quorumlog_disk_free_bytes > 2e8)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full or will fill within four hours; a full disk stops writes"

      - alert: QuorumlogBackupOverdue
        # Compaction waits for 48 hours. A member that is behind may not know the last backup.
        expr: min by (job) (quorumlog_last_backup_age_seconds) > 36 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.job }} is more than 36 hours old"

      - alert: QuorumlogTableNearlyFull
        # New streams are refused at 87.5%.
        expr: quorumlog_table_bytes / quorumlog_table_limit_bytes > 0.75
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Streams use {{ $value | humanizePercentage }} of table-bytes on {{ $labels.instance }}"

      - alert: QuorumlogTrackedJobsNearlyFull
        # Ended jobs do not count. Only the leader reports the ratio. Looking back bridges the gap at a failover.
        expr: max by (job) (last_over_time(quorumlog_tracked_jobs_backlog_ratio[3m])) > 0.75
        labels:
          severity: warning
        annotations:
          summary: "Unfinished tracked jobs use {{ $value | humanizePercentage }} of their room in {{ $labels.job }}"

      - alert: QuorumlogGroupBehind
        # Only the leader reports groups. Looking back bridges the gap at a failover, which would restart the delay.
        expr: |
          max by (job, stream, group) (
            last_over_time(quorumlog_group_lag_messages[2m]) + last_over_time(quorumlog_group_pending_messages[2m])
          ) > 1e4
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} of stream {{ $labels.stream }} has a backlog of {{ $value | humanize }} messages"

      - alert: QuorumlogGroupStuck
        # Trimming lowers the lag too, so only deliveries are progress. The lag decides where a group has no such series.
        expr: |
          max by (job, stream, group) (last_over_time(quorumlog_group_lag_messages[2m])) > 0
          and (
            max by (job, stream, group) (changes(quorumlog_group_deliveries_total[5m]))
            or max by (job, stream, group) (resets(quorumlog_group_lag_messages[5m]))
          ) == 0
          unless max by (job, stream, group) (
            last_over_time(quorumlog_group_deferred[2m]) or last_over_time(quorumlog_group_paused_timestamp_seconds[2m])
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} of stream {{ $labels.stream }} gets no messages, and its lag is {{ $value | humanize }}"

      - alert: QuorumlogGroupOldPending
        # Only groups with a large backlog have series of their own. The second line covers the others.
        expr: |
          max by (job, stream, group) (last_over_time(quorumlog_group_oldest_pending_age_seconds[2m])) > 900
          or on (job) max by (job) (last_over_time(quorumlog_groups_oldest_pending_age_seconds[2m])) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ if $labels.group }}Group {{ $labels.group }} of stream {{ $labels.stream }}{{ else }}A group{{ end }} has a pending message that is over 15 minutes old"

      - alert: QuorumlogGroupDeadLetters
        # The counters are replicated, so this also sees a rise across a failover.
        expr: |
          max by (job, stream, group) (quorumlog_group_dead_letters_total)
          - min by (job, stream, group) (min_over_time(quorumlog_group_dead_letters_total[15m])) > 0
          or on (job) max by (job) (quorumlog_groups_dead_letters) - min by (job) (min_over_time(quorumlog_groups_dead_letters[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ if $labels.group }}Group {{ $labels.group }} of stream {{ $labels.stream }}{{ else }}A group{{ end }} has new dead letters"

      - alert: QuorumlogGroupTrimmedUnread
        expr: |
          max by (job, stream, group) (quorumlog_group_trimmed_unread_total)
          - min by (job, stream, group) (min_over_time(quorumlog_group_trimmed_unread_total[15m])) > 0
          or on (job) max by (job) (quorumlog_groups_trimmed_unread) - min by (job) (min_over_time(quorumlog_groups_trimmed_unread[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "Messages {{ if $labels.group }}of stream {{ $labels.stream }} were removed before group {{ $labels.group }} got them{{ else }}were removed unread{{ end }}"

      - alert: QuorumlogGroupTrimmedPending
        expr: |
          max by (job, stream, group) (quorumlog_group_trimmed_pending_total)
          - min by (job, stream, group) (min_over_time(quorumlog_group_trimmed_pending_total[15m])) > 0
          or on (job) max by (job) (quorumlog_groups_trimmed_pending) - min by (job) (min_over_time(quorumlog_groups_trimmed_pending[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "Messages {{ if $labels.group }}of stream {{ $labels.stream }} were removed before group {{ $labels.group }} acknowledged them{{ else }}were removed while they were pending{{ end }}"

      - alert: QuorumlogGroupHeldUp
        # Only a few groups have series of their own. The last line covers the others.
        # The message's ID is no label of the alert, because each new ID would restart the ten minutes.
        expr: |
          max by (job, stream, group) (last_over_time(quorumlog_group_held_up[2m])) > 0
          or on (job) max by (job) (last_over_time(quorumlog_groups_held_up[2m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.group -}}
            {{ with printf "quorumlog_group_key_waiting_messages{job=%q,stream=%q,group=%q,message_id!=''}" $labels.job $labels.stream $labels.group | query -}}
            The key of message {{ . | first | label "message_id" }} holds{{ else }}Its pending messages hold{{ end }}
            up group {{ $labels.group }} of stream {{ $labels.stream }}
            {{- else }}One key or many retries hold up a group{{ end }}

      - alert: QuorumlogGroupPaused
        # Only a few groups have series of their own. The second line covers the others.
        expr: |
          max by (job, stream, group) (last_over_time(quorumlog_group_paused_timestamp_seconds[2m])) > 0
          or on (job) max by (job) (last_over_time(quorumlog_groups_paused[2m])) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ if $labels.group }}Group {{ $labels.group }} of stream {{ $labels.stream }}{{ else }}A group{{ end }} has been paused for an hour"

      - alert: QuorumlogScheduleOverdue
        expr: |
          max by (job, stream) (last_over_time(quorumlog_stream_overdue_seconds[2m])) > 60
          or on (job) max by (job) (last_over_time(quorumlog_scheduled_overdue_seconds[2m])) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Scheduled messages{{ if $labels.stream }} of stream {{ $labels.stream }}{{ end }} are more than a minute overdue"

      - alert: QuorumlogScheduleErrors
        expr: max by (job) (last_over_time(quorumlog_scheduled_errors[2m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Scheduled messages in {{ $labels.job }} can't move, because of an invalid time or their size"

      - alert: QuorumlogMemberBehind
        # Both indexes come from one scrape of the leader. Scrapes of two nodes are seconds apart, which looks like lag.
        expr: |
          (
              quorumlog_commit_index
            - on (job, instance) group_right () quorumlog_peer_match_index
          ) > 1e5
          and on (job, instance, peer) quorumlog_peer_connected == 1 unless quorumlog_peer_learner == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.peer }} of {{ $labels.job }} is {{ $value | humanize }} entries behind"

      - alert: QuorumlogDamage
        expr: quorumlog_damaged_files > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged files"

      - alert: QuorumlogUsersFileInvalid
        expr: quorumlog_users_file_invalid > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} can't load its users file, keeps its previous users, and would not start again"

      - alert: QuorumlogUsersDiffer
        expr: quorumlog_users_differing_members > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has other users than {{ $value }} of the other members"

      - alert: QuorumlogCertificateExpires
        # The node scales its warning time to the certificate's lifetime, up to 14 days.
        expr: >-
          quorumlog_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
          unless quorumlog_tls_certificate_warning_timestamp_seconds > time()
        labels:
          severity: warning
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"

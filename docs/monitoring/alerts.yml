# Alerts for Prometheus. They take all jobs whose names begin with quorumlog, each for a cluster of its own.
# docs/operate/monitoring.md says what to do about each; `promtool test rules alerts-test.yml` tries them.
groups:
  - name: quorumlog
    rules:
      - alert: QuorumlogNoLeader
        # The second part is for the day on which no member can be asked. The wait is longer than a failover looks from here:
        # the old leader is gone at one scrape, the new one is seen at the next.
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
          summary: "{{ $labels.job }} has no leader: nothing can be appended"

      - alert: QuorumlogNoTargets
        # Service discovery drops targets whose names vanish, and with them the series that all other alerts need.
        # The first part names a job that was there within a day; the second fires for as long as there is none at all.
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
          summary: "Prometheus finds no member of {{ or $labels.job \"any quorumlog cluster\" }}"

      - alert: QuorumlogMemberDown
        expr: up{job=~"quorumlog.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer"

      - alert: QuorumlogMemberHangs
        expr: quorumlog_loop_stalled_seconds > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has stood still for {{ $value | humanizeDuration }}"

      - alert: QuorumlogNoFailureLeft
        # As the leader sees it. A blank member counts as failed until it has its entries back.
        expr: |
          (
              quorumlog_members_connected
            - on (job) group_left () sum by (job) (quorumlog_blank)
            - floor(quorumlog_members / 2)
          ) <= 1
          and on (job, instance) quorumlog_role{role="leader"} == 1
          and on (job, instance) quorumlog_members > 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} stops when one more member fails"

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
          summary: "One in a hundred flushes takes {{ $value | humanizeDuration }} on {{ $labels.instance }}"

      - alert: QuorumlogDiskFillsUp
        # A disk that retain-free-bytes manages hovers around that value. It alerts when it falls below half of it.
        expr: |
          (
              quorumlog_disk_free_bytes < 2e9
            or
              predict_linear(quorumlog_disk_free_bytes[1h], 4 * 3600) < 0
          )
          unless (quorumlog_retain_free_bytes != 0 and quorumlog_disk_free_bytes >= quorumlog_retain_free_bytes / 2)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is full, or will be within four hours; the node then stops"

      - alert: QuorumlogMemberBehind
        # Both indexes are the leader's, of one moment. Two members are asked seconds apart, in which much is appended.
        expr: |
          (
              quorumlog_commit_index
            - on (job, instance) group_right () quorumlog_peer_match_index
          ) > 1e5
          and on (job, instance, peer) quorumlog_peer_connected == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.peer }} of {{ $labels.job }} lacks {{ $value | humanize }} entries"

      - alert: QuorumlogDamage
        expr: quorumlog_damaged_files > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged files"

      - alert: QuorumlogCertificateExpires
        # The node scales its warning time by the certificate's lifetime. Version 0.2 has none, and gets 14 days.
        expr: >-
          quorumlog_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
          unless quorumlog_tls_certificate_warning_timestamp_seconds > time()
        labels:
          severity: warning
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"

# Alerts for rsl-server, and for applications that use @rsl/admin.
# They expect one scrape job per group, named rsl or rsl-SOMETHING.
# docs/guide/deployment.md says what to do about each alert.
groups:
  - name: rsl-availability
    interval: 5s
    rules:
      - alert: RslUnavailable
        expr: min by (job, group) (rsl_health{kind="unavailable"}) == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: Group {{ $labels.group }} of {{ $labels.job }} cannot decide commands.

      - alert: RslGroupDown
        expr: max by (job) (up{job=~"rsl(-.+)?"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Prometheus cannot scrape any member of {{ $labels.job }}.

      - alert: RslMemberDown
        expr: up{job=~"rsl(-.+)?"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }} of {{ $labels.job }}.

      - alert: RslRedundancyLost
        expr: |
          max by (job, group) (rsl_failures_tolerated)
            < floor((max by (job, group) (rsl_voters) - 1) / 2)
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Group {{ $labels.group }} of {{ $labels.job }} tolerates too few failures.

      # Only the leader's view counts, because a member that is cut off sees no other member vote.
      - alert: RslMemberNotVoting
        expr: |
          max by (job, group, member) (
            rsl_member_voting and on (job, group, replica) rsl_is_leader == 1
          ) == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.member }} of {{ $labels.job }} does not vote.

  - name: rsl-health
    interval: 30s
    rules:
      - alert: RslMemberBehind
        expr: |
          rsl_executed_slot
            < on (job, group) group_left max by (job, group) (rsl_decided_slot offset 1m)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} is over a minute behind.

      - alert: RslFrequentLeaderChanges
        expr: max by (job, group) (increase(rsl_leader_changes_total[15m])) > 6
        labels: { severity: warning }
        annotations:
          summary: The leader of group {{ $labels.group }} of {{ $labels.job }} keeps changing.

      - alert: RslDiverged
        expr: rsl_alarms{kind="diverged"} > 0
        labels: { severity: critical }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} reports diverged data.

      - alert: RslOverloaded
        expr: max by (job, group) (rsl_alarms{kind="overloaded"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Group {{ $labels.group }} of {{ $labels.job }} is overloaded, and refuses calls.

      - alert: RslAlarm
        expr: rsl_alarms{kind!~"diverged|overloaded"} > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} reports {{ $labels.kind }}.

      - alert: RslSnapshotsFailing
        expr: increase(rsl_snapshots_total{result=~"save-failed|quarantined"}[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} has a failed snapshot.

      # The histogram lacks the writes that are still pending, and the probes of an idle log.
      - alert: RslSlowDisk
        expr: |
          histogram_quantile(0.99, rate(rsl_log_fsync_duration_seconds_bucket[5m])) > 0.1
            or rsl_log_write_seconds > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} has fsyncs above 100 ms.

      - alert: RslDiskSpaceLow
        expr: rsl_log_free_bytes < 2 * 1024^3
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} has less than 2 GiB of disk.

      - alert: RslMemoryHigh
        expr: max by (job, group) (rsl_server_memory_used_bytes / rsl_server_memory_max_bytes) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The data of {{ $labels.job }} takes over 90% of its memory limit.

      - alert: RslConnectionsHigh
        expr: rsl_server_connections / rsl_server_connections_max > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} nears its connection limit.

      # Take the lowest value, because a member that is behind has yet to see some completions.
      - alert: RslEffectsLate
        expr: min by (job, group, effect) (rsl_effects_oldest_age_seconds) > 600
        labels: { severity: warning }
        annotations:
          summary: An effect {{ $labels.effect }} of {{ $labels.job }} is over 10 minutes old.

      - alert: RslEffectBacklogHigh
        expr: min by (job, group, effect) (rsl_effects_pending / rsl_effects_pending_max) > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The backlog of {{ $labels.effect }} in {{ $labels.job }} is over 80% full.

      - alert: RslCertificateExpiring
        expr: rsl_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.replica }} of {{ $labels.job }} needs a new certificate.

      # An archiver that is dead or frozen reports no lag, but fails its scrapes.
      - alert: RslArchiveBehind
        expr: |
          count by (job, instance) (
            rsl_archive_lag_seconds > 60 or up{job=~"rsl_archiver.*"} == 0
          )
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The archiver {{ $labels.instance }} is down, or over a minute behind.

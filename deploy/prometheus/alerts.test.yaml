# Checks when each alert fires and when it stays quiet: promtool test rules alerts.test.yaml
# A series has one sample per minute. A case without exp_alerts expects no alert.
rule_files: [alerts.yaml]
evaluation_interval: 5s

tests:
  - name: RslUnavailable fires only while every member finds the group unavailable
    interval: 1m
    input_series:
      - series: rsl_health{job="rsl",replica="1",group="a",kind="unavailable"}
        values: 1x9
      - series: rsl_health{job="rsl",replica="2",group="a",kind="unavailable"}
        values: 0 0 1 1 0
      - series: rsl_health{job="rsl-other",replica="1",group="a",kind="unavailable"}
        values: 0x9
    alert_rule_test:
      - { alertname: RslUnavailable, eval_time: 2m10s }
      - alertname: RslUnavailable
        eval_time: 2m15s
        exp_alerts:
          - exp_labels: { severity: critical, job: rsl, group: a }
            exp_annotations:
              summary: Group a of rsl cannot decide commands.
      - { alertname: RslUnavailable, eval_time: 4m }

  - name: RslGroupDown fires only while every member is down
    interval: 1m
    input_series:
      - series: up{job="rsl",instance="db1"}
        values: 0x9
      - series: up{job="rsl",instance="db2"}
        values: 1 1 0 0 1
      - series: up{job="web"}
        values: 0x9
    alert_rule_test:
      - { alertname: RslGroupDown, eval_time: 2m30s }
      - alertname: RslGroupDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, job: rsl }
            exp_annotations:
              summary: Prometheus cannot scrape any member of rsl.
      - { alertname: RslGroupDown, eval_time: 4m }

  - name: RslMemberDown fires for an outage, but not for a restart
    interval: 1m
    input_series:
      - series: up{job="rsl",instance="db1"}
        values: 1 0 0 0 0 1
      - series: up{job="rsl",instance="db2"}
        values: 1 1 1 0 0 1
      - series: up{job="web"}
        values: 0x9
    alert_rule_test:
      - { alertname: RslMemberDown, eval_time: 3m }
      - alertname: RslMemberDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, instance: db1 }
            exp_annotations:
              summary: Prometheus cannot scrape db1 of rsl.
      - { alertname: RslMemberDown, eval_time: 5m }

  - name: RslRedundancyLost fires for three voters that tolerate no failure, but not for one voter
    interval: 1m
    input_series:
      - series: rsl_voters{job="rsl",replica="1",group="a"}
        values: 3x9
      - series: rsl_failures_tolerated{job="rsl",replica="1",group="a"}
        values: 1 0 0 0 0 1
      - series: rsl_voters{job="rsl-other",replica="1",group="a"}
        values: 1x9
      - series: rsl_failures_tolerated{job="rsl-other",replica="1",group="a"}
        values: 0x9
    alert_rule_test:
      - { alertname: RslRedundancyLost, eval_time: 3m }
      - alertname: RslRedundancyLost
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, group: a }
            exp_annotations:
              summary: Group a of rsl tolerates too few failures.
      - { alertname: RslRedundancyLost, eval_time: 5m }

  - name: RslMemberNotVoting follows the leader's view, and not that of a member that is cut off
    interval: 1m
    input_series:
      - series: rsl_is_leader{job="rsl",replica="1"}
        values: 1x9
      - series: rsl_is_leader{job="rsl",replica="2"}
        values: 0x9
      - series: rsl_member_voting{job="rsl",replica="1",member="2"}
        values: 1 0 0 0 0 1
      - series: rsl_member_voting{job="rsl",replica="2",member="1"}
        values: 0x9
      - series: rsl_member_voting{job="rsl",replica="2",member="2"}
        values: 1x9
    alert_rule_test:
      - { alertname: RslMemberNotVoting, eval_time: 3m }
      - alertname: RslMemberNotVoting
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, member: '2' }
            exp_annotations:
              summary: Member 2 of rsl does not vote.
      - { alertname: RslMemberNotVoting, eval_time: 5m }

  - name: RslMemberBehind fires for a stuck member, but not for one that trails under load
    interval: 1m
    input_series:
      - series: rsl_decided_slot{job="rsl",replica="2"}
        values: 9000+9000x9
      - series: rsl_executed_slot{job="rsl",replica="2"}
        values: 5000+9000x9
      - series: rsl_executed_slot{job="rsl",replica="1"}
        values: 5000x6 70000
    alert_rule_test:
      - { alertname: RslMemberBehind, eval_time: 5m }
      - alertname: RslMemberBehind
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1' }
            exp_annotations:
              summary: Member 1 of rsl is over a minute behind.
      - { alertname: RslMemberBehind, eval_time: 7m }

  - name: RslFrequentLeaderChanges fires for repeated elections, but not for a rolling restart
    interval: 1m
    input_series:
      - series: rsl_leader_changes_total{job="rsl",replica="1",group="a"}
        values: 1x15 2 3 4 6 8 10x20
    alert_rule_test:
      - { alertname: RslFrequentLeaderChanges, eval_time: 18m }
      - alertname: RslFrequentLeaderChanges
        eval_time: 21m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, group: a }
            exp_annotations:
              summary: The leader of group a of rsl keeps changing.
      - { alertname: RslFrequentLeaderChanges, eval_time: 40m }

  - name: RslDiverged fires at once, and for no other alarm
    interval: 1m
    input_series:
      - series: rsl_alarms{job="rsl",replica="1",kind="diverged"}
        values: 0 1 0
      - series: rsl_alarms{job="rsl",replica="1",kind="clock-skew"}
        values: 1x2
    alert_rule_test:
      - { alertname: RslDiverged, eval_time: 30s }
      - alertname: RslDiverged
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: rsl, replica: '1', kind: diverged }
            exp_annotations:
              summary: Member 1 of rsl reports diverged data.
      - { alertname: RslDiverged, eval_time: 2m }

  - name: RslOverloaded fires once for a group, even if the load moves between its members
    interval: 1m
    input_series:
      - series: rsl_alarms{job="rsl",group="a",replica="1",kind="overloaded"}
        values: 0 1 0 0
      - series: rsl_alarms{job="rsl",group="a",replica="2",kind="overloaded"}
        values: 0 0 1 0
    alert_rule_test:
      - { alertname: RslOverloaded, eval_time: 1m }
      - alertname: RslOverloaded
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, group: a }
            exp_annotations:
              summary: Group a of rsl is overloaded, and refuses calls.
      - { alertname: RslOverloaded, eval_time: 3m }

  - name: RslAlarm fires for a lasting alarm that has no alert of its own
    interval: 1m
    input_series:
      - series: rsl_alarms{job="rsl",replica="1",kind="clock-skew"}
        values: 0 1 1 1 0
      - series: rsl_alarms{job="rsl",replica="1",kind="diverged"}
        values: 1x4
      - series: rsl_alarms{job="rsl",replica="1",kind="overloaded"}
        values: 1x4
    alert_rule_test:
      - { alertname: RslAlarm, eval_time: 2m }
      - alertname: RslAlarm
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1', kind: clock-skew }
            exp_annotations:
              summary: Member 1 of rsl reports clock-skew.
      - { alertname: RslAlarm, eval_time: 4m }

  - name: RslSnapshotsFailing fires for a failed save, but not for a successful one
    interval: 1m
    input_series:
      - series: rsl_snapshots_total{job="rsl",replica="1",result="save-failed"}
        values: 0 0 1x40
      - series: rsl_snapshots_total{job="rsl",replica="1",result="saved"}
        values: 0+1x40
    alert_rule_test:
      - { alertname: RslSnapshotsFailing, eval_time: 1m }
      - alertname: RslSnapshotsFailing
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1', result: save-failed }
            exp_annotations:
              summary: Member 1 of rsl has a failed snapshot.
      - { alertname: RslSnapshotsFailing, eval_time: 35m }

  - name: RslSlowDisk fires for slow writes that the histogram lacks
    interval: 1m
    input_series:
      - series: rsl_log_write_seconds{job="rsl",replica="1"}
        values: 3x11
    alert_rule_test:
      - alertname: RslSlowDisk
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1' }
            exp_annotations:
              summary: Member 1 of rsl has fsyncs above 100 ms.

  - name: RslSlowDisk fires only for the member with slow fsyncs
    interval: 1m
    input_series:
      - series: rsl_log_fsync_duration_seconds_bucket{job="rsl",replica="1",le="0.01"}
        values: 0+90x30
      - series: rsl_log_fsync_duration_seconds_bucket{job="rsl",replica="1",le="0.5"}
        values: 0+100x30
      - series: rsl_log_fsync_duration_seconds_bucket{job="rsl",replica="1",le="+Inf"}
        values: 0+100x30
      - series: rsl_log_fsync_duration_seconds_bucket{job="rsl",replica="2",le="0.01"}
        values: 0+100x30
      - series: rsl_log_fsync_duration_seconds_bucket{job="rsl",replica="2",le="0.5"}
        values: 0+100x30
      - series: rsl_log_fsync_duration_seconds_bucket{job="rsl",replica="2",le="+Inf"}
        values: 0+100x30
    alert_rule_test:
      - { alertname: RslSlowDisk, eval_time: 10m }
      - alertname: RslSlowDisk
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1' }
            exp_annotations:
              summary: Member 1 of rsl has fsyncs above 100 ms.

  - name: RslDiskSpaceLow fires below 2 GiB
    interval: 1m
    input_series:
      - series: rsl_log_free_bytes{job="rsl",replica="1"}
        values: 3e9 2e9x5 3e9
    alert_rule_test:
      - { alertname: RslDiskSpaceLow, eval_time: 5m }
      - alertname: RslDiskSpaceLow
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1' }
            exp_annotations:
              summary: Member 1 of rsl has less than 2 GiB of disk.
      - { alertname: RslDiskSpaceLow, eval_time: 7m }

  - name: RslMemoryHigh fires above 90% of the limit
    interval: 1m
    input_series:
      - series: rsl_server_memory_used_bytes{job="rsl",replica="1",group="a"}
        values: 89 91x5 89
      - series: rsl_server_memory_max_bytes{job="rsl",replica="1",group="a"}
        values: 100x9
    alert_rule_test:
      - { alertname: RslMemoryHigh, eval_time: 5m }
      - alertname: RslMemoryHigh
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, group: a }
            exp_annotations:
              summary: The data of rsl takes over 90% of its memory limit.
      - { alertname: RslMemoryHigh, eval_time: 7m }

  - name: RslConnectionsHigh fires above 90% of the limit
    interval: 1m
    input_series:
      - series: rsl_server_connections{job="rsl",replica="1"}
        values: 89 91x5 89
      - series: rsl_server_connections_max{job="rsl",replica="1"}
        values: 100x9
    alert_rule_test:
      - { alertname: RslConnectionsHigh, eval_time: 5m }
      - alertname: RslConnectionsHigh
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1' }
            exp_annotations:
              summary: Member 1 of rsl nears its connection limit.
      - { alertname: RslConnectionsHigh, eval_time: 7m }

  - name: RslEffectsLate fires above 10 minutes, and ignores a member that is behind
    interval: 1m
    input_series:
      - series: rsl_effects_oldest_age_seconds{job="rsl",replica="1",group="a",effect="send"}
        values: 590 650 0
      - series: rsl_effects_oldest_age_seconds{job="rsl",replica="2",group="a",effect="send"}
        values: 590 650 710
    alert_rule_test:
      - { alertname: RslEffectsLate, eval_time: 0m }
      - alertname: RslEffectsLate
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, group: a, effect: send }
            exp_annotations:
              summary: An effect send of rsl is over 10 minutes old.
      - { alertname: RslEffectsLate, eval_time: 2m }

  - name: RslEffectBacklogHigh fires above 80% of the limit
    interval: 1m
    input_series:
      - series: rsl_effects_pending{job="rsl",replica="1",group="a",effect="send"}
        values: 80 81 81 80
      - series: rsl_effects_pending_max{job="rsl",replica="1",group="a",effect="send"}
        values: 100x3
    alert_rule_test:
      - { alertname: RslEffectBacklogHigh, eval_time: 1m }
      - alertname: RslEffectBacklogHigh
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, group: a, effect: send }
            exp_annotations:
              summary: The backlog of send in rsl is over 80% full.
      - { alertname: RslEffectBacklogHigh, eval_time: 3m }

  - name: RslCertificateExpiring fires from 21 days before the expiry until the renewal
    interval: 1m
    input_series:
      - series: rsl_certificate_expiry_timestamp_seconds{job="rsl",replica="1",certificate="member"}
        values: 1814490x2 31536000
    alert_rule_test:
      - { alertname: RslCertificateExpiring, eval_time: 1m }
      - alertname: RslCertificateExpiring
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: rsl, replica: '1', certificate: member }
            exp_annotations:
              summary: Member 1 of rsl needs a new certificate.
      - { alertname: RslCertificateExpiring, eval_time: 3m }

  - name: RslArchiveBehind fires for a lagging, a dead and a restarting archiver
    interval: 1m
    input_series:
      - series: rsl_archive_lag_seconds{job="rsl_archiver",instance="healthy"}
        values: 1x9
      - series: up{job="rsl_archiver",instance="healthy"}
        values: 1x9
      - series: rsl_archive_lag_seconds{job="rsl_archiver",instance="lagging"}
        values: 1 61 121 1 1
      - series: up{job="rsl_archiver",instance="dead"}
        values: 1 0 0 1 1
      - series: rsl_archive_lag_seconds{job="rsl_archiver",instance="restarting"}
        values: 1 stale +Inf 1 1
      - series: up{job="rsl_archiver",instance="restarting"}
        values: 1 0 1 1 1
    alert_rule_test:
      - { alertname: RslArchiveBehind, eval_time: 1m30s }
      - alertname: RslArchiveBehind
        eval_time: 2m30s
        exp_alerts:
          - exp_labels: { severity: critical, job: rsl_archiver, instance: dead }
            exp_annotations:
              summary: The archiver dead is down, or over a minute behind.
          - exp_labels: { severity: critical, job: rsl_archiver, instance: lagging }
            exp_annotations:
              summary: The archiver lagging is down, or over a minute behind.
          - exp_labels: { severity: critical, job: rsl_archiver, instance: restarting }
            exp_annotations:
              summary: The archiver restarting is down, or over a minute behind.
      - { alertname: RslArchiveBehind, eval_time: 3m30s }
      - { alertname: RslMemberDown, eval_time: 2m30s }
      - { alertname: RslGroupDown, eval_time: 2m30s }

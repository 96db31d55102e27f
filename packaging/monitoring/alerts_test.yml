# promtool test rules alerts_test.yml
#
# Each check lists all alerts that have fired up to its time.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a rolling restart, four minutes a validator with no pause and two elections each
    interval: 1m
    input_series:
      - series: 'up{job="carbonledger", instance="wuhan-1"}'
        values: 1x1 0x3 1x25
      - series: 'carbonledger_serving{job="carbonledger", instance="wuhan-1"}'
        values: 1x1 stale _x3 1x25
      - series: 'up{job="carbonledger", instance="wuhan-2"}'
        values: 1x5 0x3 1x25
      - series: 'carbonledger_serving{job="carbonledger", instance="wuhan-2"}'
        values: 1x5 stale _x3 1x25
      - series: 'up{job="carbonledger", instance="shanghai-1"}'
        values: 1x9 0x3 1x25
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x9 stale _x3 1x25
      - series: 'up{job="carbonledger", instance="shanghai-2"}'
        values: 1x13 0x3 1x25
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-2"}'
        values: 1x13 stale _x3 1x25
      - series: 'up{job="carbonledger", instance="beijing-1"}'
        values: 1x17 0x3 1x25
      - series: 'carbonledger_serving{job="carbonledger", instance="beijing-1"}'
        values: 1x17 stale _x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="wuhan-1", member="wuhan-1", member_site="Wuhan", voter="true"}'
        values: 1x1 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="wuhan-1", member="wuhan-2", member_site="Wuhan", voter="true"}'
        values: 1x5 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="wuhan-1", member="shanghai-1", member_site="Shanghai", voter="true"}'
        values: 1x9 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="wuhan-1", member="shanghai-2", member_site="Shanghai", voter="true"}'
        values: 1x13 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="wuhan-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 1x17 0x3 1x25
      - series: 'carbonledger_critical_sites{job="carbonledger", instance="wuhan-1"}'
        values: 0x1 1x19 0x20
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-1", member_site="Wuhan", voter="true"}'
        values: 1x1 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-2", member_site="Wuhan", voter="true"}'
        values: 1x5 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-1", member_site="Shanghai", voter="true"}'
        values: 1x9 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-2", member_site="Shanghai", voter="true"}'
        values: 1x13 0x3 1x25
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 1x17 0x3 1x25
      - series: 'carbonledger_critical_sites{job="carbonledger", instance="shanghai-1"}'
        values: 0x1 1x19 0x20
      - series: 'carbonledger_term{job="carbonledger", instance="shanghai-1"}'
        values: 5x1 7x3 9x3 11x3 13x3 15x20
      - series: 'carbonledger_term{job="carbonledger", instance="wuhan-1"}'
        values: 5 5 stale _x2 0 9x3 11x3 13x3 15x20
    promql_expr_test:
      - expr: &fired group by (alertname) (last_over_time(ALERTS{alertstate="firing"}[1d]))
        eval_time: 35m
        exp_samples: []

  - name: a site of two voters is lost
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-1", member_site="Wuhan", voter="true"}'
        values: 1x1 0x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-2", member_site="Wuhan", voter="true"}'
        values: 1x1 0x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-1", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-2", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 1x40
      - series: 'carbonledger_critical_sites{job="carbonledger", instance="shanghai-1"}'
        values: 0x1 2x40
      - series: 'up{job="carbonledger", instance="wuhan-1"}'
        values: 1x1 0x40
      - series: 'up{job="carbonledger", instance="wuhan-2"}'
        values: 1x1 0x40
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *fired
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSiteLost"}', value: 1}
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSiteLost"}', value: 1}
    external_labels: {manual: "https://ledger.example/en/guides"}
    alert_rule_test:
      - alertname: CarbonledgerSiteLost
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: carbonledger, member_site: Wuhan, severity: critical, voters: several}
            exp_annotations:
              summary: All voters of a site are down.
              description: All voters in Wuhan are down. Another failure may stop the ledger.
              runbook_url: https://ledger.example/en/guides/operators/runbook.md#carbonledgersitelost

  - name: a site of one voter is cut off, and Prometheus still reaches it
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-1", member_site="Wuhan", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-2", member_site="Wuhan", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-1", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-2", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 0x40
      - series: 'carbonledger_serving{job="carbonledger", instance="beijing-1"}'
        values: 0x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="beijing-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 1x40
    promql_expr_test:
      - expr: *fired
        eval_time: 4m
        exp_samples: []
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSiteLost"}', value: 1}
          - {labels: '{alertname="CarbonledgerNotReady"}', value: 1}

  - name: one validator is down
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-1", member_site="Wuhan", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-2", member_site="Wuhan", voter="true"}'
        values: 0x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-1", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-2", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 1x40
      - series: 'up{job="carbonledger", instance="wuhan-2"}'
        values: 0x40
      - series: 'carbonledger_peer_reachable{job="carbonledger", instance="shanghai-1", peer="wuhan-2"}'
        values: 0x40
      - series: 'carbonledger_peer_lag_blocks{job="carbonledger", instance="shanghai-1", peer="wuhan-2"}'
        values: 500x40
    promql_expr_test:
      - expr: *fired
        eval_time: 4m
        exp_samples: []
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerValidatorDown"}', value: 1}

  - name: the quorum is lost
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x1 0x40
      - series: 'carbonledger_checkpoint_timestamp_seconds{job="carbonledger", instance="shanghai-1"}'
        values: 0x40
      - series: 'up{job="carbonledger", instance="wuhan-1"}'
        values: 1x1 0x40
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerNoQuorum"}', value: 1}

  - name: no target answers
    interval: 1m
    input_series:
      - series: 'up{job="carbonledger", instance="wuhan-1"}'
        values: 0x5
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="CarbonledgerNoQuorum"}', value: 1}

  - name: all are up, but the cluster is unhealthy
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-1", member_site="Wuhan", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="wuhan-2", member_site="Wuhan", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-1", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="shanghai-2", member_site="Shanghai", voter="true"}'
        values: 1x40
      - series: 'carbonledger_member_up{job="carbonledger", instance="shanghai-1", member="beijing-1", member_site="Beijing", voter="true"}'
        values: 1x40
      - series: 'carbonledger_critical_sites{job="carbonledger", instance="shanghai-1"}'
        values: 1x40
      - series: 'up{job="carbonledger", instance="wuhan-2"}'
        values: 0x40
      - series: 'carbonledger_term{job="carbonledger", instance="shanghai-1"}'
        values: 1+1x40
      - series: 'carbonledger_peer_reachable{job="carbonledger", instance="shanghai-1", peer="wuhan-2"}'
        values: 1x40
      - series: 'carbonledger_peer_lag_blocks{job="carbonledger", instance="shanghai-1", peer="wuhan-2"}'
        values: 101x40
    promql_expr_test:
      - expr: *fired
        eval_time: 4m
        exp_samples: []
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerNoRedundancy"}', value: 1}
          - {labels: '{alertname="CarbonledgerScrapeFailing"}', value: 1}
          - {labels: '{alertname="CarbonledgerFrequentElections"}', value: 1}
          - {labels: '{alertname="CarbonledgerPeerLagging"}', value: 1}

  - name: a good disk and signer, with one hiccup each
    interval: 1m
    input_series:
      - series: 'carbonledger_disk_free_bytes{job="carbonledger", instance="shanghai-1"}'
        values: 11e9x40
      - series: 'carbonledger_log_fsync_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.2"}'
        values: 0+100x40
      - series: 'carbonledger_log_fsync_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.4"}'
        values: 0+100x40
      - series: 'carbonledger_log_fsync_seconds_bucket{job="carbonledger", instance="shanghai-1", le="+Inf"}'
        values: 0+100x40
      - series: 'carbonledger_signer_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.2"}'
        values: 0+100x40
      - series: 'carbonledger_signer_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.4"}'
        values: 0+100x40
      - series: 'carbonledger_signer_seconds_bucket{job="carbonledger", instance="shanghai-1", le="+Inf"}'
        values: 0+100x40
      - series: 'carbonledger_stalls_total{job="carbonledger", instance="shanghai-1", of="log"}'
        values: 0x5 1x34
      - series: 'carbonledger_signer_up{job="carbonledger", instance="shanghai-1"}'
        values: 1x5 0 1x34
      - series: 'carbonledger_signer_failures_total{job="carbonledger", instance="shanghai-1"}'
        values: 0x5 1x34
    promql_expr_test:
      - expr: *fired
        eval_time: 35m
        exp_samples: []

  - name: a bad disk
    interval: 1m
    input_series:
      - series: 'carbonledger_disk_free_bytes{job="carbonledger", instance="shanghai-1"}'
        values: 9e9x40
      - series: 'carbonledger_log_fsync_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.2"}'
        values: 0+50x40
      - series: 'carbonledger_log_fsync_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.4"}'
        values: 0+100x40
      - series: 'carbonledger_log_fsync_seconds_bucket{job="carbonledger", instance="shanghai-1", le="+Inf"}'
        values: 0+100x40
      - series: 'carbonledger_stalls_total{job="carbonledger", instance="shanghai-1", of="log"}'
        values: 0+1x40
      - series: 'carbonledger_log_repaired_total{job="carbonledger", instance="shanghai-1"}'
        values: 0x5 1x34
    promql_expr_test:
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDiskSpaceLow"}', value: 1}
          - {labels: '{alertname="CarbonledgerSlowDisk"}', value: 1}
          - {labels: '{alertname="CarbonledgerStalls"}', value: 1}
          - {labels: '{alertname="CarbonledgerLogRepaired"}', value: 1}

  - name: a signer that keeps failing
    interval: 1m
    input_series:
      - series: 'carbonledger_signer_up{job="carbonledger", instance="shanghai-1"}'
        values: 1x20 0x20
      - series: 'carbonledger_signer_failures_total{job="carbonledger", instance="shanghai-1"}'
        values: 0+1x40
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSignerUnstable"}', value: 1}
      - expr: *fired
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSignerUnstable"}', value: 1}
          - {labels: '{alertname="CarbonledgerSignerDown"}', value: 1}

  - name: a slow signer
    interval: 1m
    input_series:
      - series: 'carbonledger_signer_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.2"}'
        values: 0+50x40
      - series: 'carbonledger_signer_seconds_bucket{job="carbonledger", instance="shanghai-1", le="0.4"}'
        values: 0+100x40
      - series: 'carbonledger_signer_seconds_bucket{job="carbonledger", instance="shanghai-1", le="+Inf"}'
        values: 0+100x40
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSignerUnstable"}', value: 1}

  - name: integrity failures fire at once
    interval: 1m
    input_series:
      - series: 'carbonledger_conservation_breaks{job="carbonledger", instance="shanghai-1"}'
        values: 0 1
      - series: 'carbonledger_peer_agrees{job="carbonledger", instance="shanghai-1", peer="wuhan-2"}'
        values: 1 0
      - series: 'carbonledger_refounding_conflict{job="carbonledger", instance="shanghai-1"}'
        values: 0 1
      - series: 'carbonledger_double_signer{job="carbonledger", instance="shanghai-1", validator="wuhan-2"}'
        values: _ 1
    promql_expr_test:
      - expr: *fired
        eval_time: 0m
        exp_samples: []
      - expr: *fired
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="CarbonledgerConservationBroken"}', value: 1}
          - {labels: '{alertname="CarbonledgerReplicasDiffer"}', value: 1}
          - {labels: '{alertname="CarbonledgerForked"}', value: 1}
          - {labels: '{alertname="CarbonledgerDoubleSigning"}', value: 1}
      - expr: group by (validator) (ALERTS{alertname="CarbonledgerDoubleSigning"})
        eval_time: 1m
        exp_samples:
          - {labels: '{validator="wuhan-2"}', value: 1}

  - name: state roots differ
    interval: 1m
    input_series:
      - series: 'carbonledger_state_differing{job="carbonledger", instance="shanghai-1"}'
        values: 0 1
    promql_expr_test:
      - expr: *fired
        eval_time: 0m
        exp_samples: []
      - expr: *fired
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="CarbonledgerReplicasDiffer"}', value: 1}

  - name: checkpoints stop after ten minutes
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="shanghai-1"}'
        values: 1x40
      - series: 'carbonledger_checkpoint_timestamp_seconds{job="carbonledger", instance="shanghai-1"}'
        values: 0+60x10 600x30
      - series: 'carbonledger_log_trouble{job="carbonledger", instance="shanghai-1"}'
        values: 0x10 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 14m
        exp_samples: []
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CarbonledgerCheckpointStale"}', value: 1}
          - {labels: '{alertname="CarbonledgerLogTrouble"}', value: 1}

  - name: a backup stalls after ten minutes
    interval: 1m
    input_series:
      - series: 'carbonledger_backup_success_timestamp_seconds{job="backup-carbonledger", instance="backup", to="/backup"}'
        values: 0+60x10 600x30
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples: []
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CarbonledgerBackupStalled"}', value: 1}

  - name: one part of a backup stalls, and another is not configured
    interval: 1m
    input_series:
      - series: 'carbonledger_backup_part_success_timestamp_seconds{instance="backup", to="/backup", part="reads"}'
        values: 0+60x10 600x70
      - series: 'carbonledger_backup_part_configured{instance="backup", part="reads"}'
        values: 1x80
      - series: 'carbonledger_backup_part_configured{instance="log-only", part="reads"}'
        values: 0x80
      - series: 'carbonledger_backup_part_configured{instance="backup", part="files"}'
        values: 0x80
    promql_expr_test:
      - expr: *fired
        eval_time: 19m
        exp_samples: []
      - expr: *fired
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="CarbonledgerBackupPartStalled"}', value: 1}
          - {labels: '{alertname="CarbonledgerBackupIncomplete"}', value: 1}

  - name: a backup is down
    interval: 1m
    input_series:
      - series: 'up{job="backup-carbonledger", instance="backup"}'
        values: 0x10
    promql_expr_test:
      - expr: *fired
        eval_time: 4m
        exp_samples: []
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CarbonledgerBackupDown"}', value: 1}

  - name: neglect
    interval: 1m
    input_series:
      - series: 'carbonledger_archive_trouble{job="carbonledger", instance="shanghai-1"}'
        values: 1x200
      - series: 'carbonledger_drill_overdue{job="carbonledger", instance="shanghai-1", kind="site"}'
        values: 1x200
    promql_expr_test:
      - expr: *fired
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="CarbonledgerDrillOverdue"}', value: 1}
      - expr: *fired
        eval_time: 190m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDrillOverdue"}', value: 1}
          - {labels: '{alertname="CarbonledgerArchiveTrouble"}', value: 1}

  - name: clock_jump, critical
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="clock_jump", severity="critical"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: &firing group by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerClockJump", severity="critical"}', value: 1}

  - name: ledger_time_ahead, critical
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="ledger_time_ahead", severity="critical"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerLedgerTimeAhead", severity="critical"}', value: 1}

  - name: ledger_time_behind, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="wuhan-1"}'
        values: 1x30
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="ledger_time_behind", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerLedgerTimeBehind", severity="warning"}', value: 1}

  - name: clock_offset, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="clock_offset", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerClockOffset", severity="warning"}', value: 1}

  - name: old_programs, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="old_programs", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerOldPrograms", severity="warning"}', value: 1}

  - name: old_programs, critical
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="old_programs", severity="critical"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerOldPrograms", severity="critical"}', value: 1}

  - name: unreconciled_day, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="unreconciled_day", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDayUnreconciled", severity="warning"}', value: 1}

  - name: unreconciled_day, critical
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="unreconciled_day", severity="critical"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDayUnreconciled", severity="critical"}', value: 1}

  - name: unsigned_change, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="unsigned_change", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerValidatorChangeUnfinished", severity="warning"}', value: 1}

  - name: unlisted_key, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="unlisted_key", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerValidatorChangeUnfinished", severity="warning"}', value: 1}

  - name: stalled, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="stalled", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerNoProgress", severity="warning"}', value: 1}

  - name: snapshot, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="snapshot", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerSnapshotTrouble", severity="warning"}', value: 1}

  - name: no_receipts, while the leadership moves on
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="no_receipts", severity="critical"}'
        values: 0 0 1 0 1 0
      - series: 'carbonledger_warnings{job="carbonledger", instance="beijing-1", kind="no_receipts", severity="critical"}'
        values: 0 0 0 1 0 1
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerNoReceipts", severity="critical"}', value: 1}

  - name: broken_link
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="broken_link", severity="warning"}'
        values: 0x1 1x8
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerWarning", severity="warning"}', value: 1}

  - name: rule_panic
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="rule_panic", severity="critical"}'
        values: 0x1 1x8
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerRulePanic", severity="critical"}', value: 1}

  - name: missing_calendar, warning
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="missing_calendar", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerCalendarMissing", severity="warning"}', value: 1}

  - name: missing_calendar, critical
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="missing_calendar", severity="critical"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerCalendarMissing", severity="critical"}', value: 1}

  - name: the site's certificate expires within 60 days
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="site-carbonledger", instance="wuhan-1", kind="certificate_expiry", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerExpiry", severity="warning"}', value: 1}

  - name: the backup's key expires within 14 days
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="backup-carbonledger", instance="wuhan-1", kind="key_expiry", severity="critical"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerExpiry", severity="critical"}', value: 1}

  - name: no_key_renewal
    interval: 1m
    input_series:
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="no_key_renewal", severity="warning"}'
        values: 0x1 1x28
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerNoKeyRenewal", severity="warning"}', value: 1}

  - name: ledger time trails only on a validator that is catching up
    interval: 1m
    input_series:
      - series: 'carbonledger_serving{job="carbonledger", instance="wuhan-1"}'
        values: 1x30
      - series: 'carbonledger_warnings{job="carbonledger", instance="wuhan-1", kind="ledger_time_behind", severity="warning"}'
        values: 0x30
      - series: 'carbonledger_warnings{job="carbonledger", instance="beijing-1", kind="ledger_time_behind", severity="warning"}'
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []

  - name: a document service does not run, or cannot be scraped
    interval: 1m
    input_series:
      - series: 'up{job="documents-carbonledger", instance="wuhan"}'
        values: 1x1 0x10
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsDown", severity="critical"}', value: 1}

  - name: a document service cannot read the ledger
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_ledger_up{job="documents-carbonledger", instance="wuhan"}'
        values: 1x1 0x10
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsLedgerUnreachable", severity="critical"}', value: 1}

  - name: a store of documents is unavailable
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_store_up{job="documents-carbonledger", instance="wuhan", store="mirror"}'
        values: 1x1 0x10
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsStoreDown", severity="critical"}', value: 1}

  - name: a directory of documents has less than 10 GB free
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_store_free_bytes{job="documents-carbonledger", instance="wuhan", store="mirror"}'
        values: 11e9x1 9e9x15
    promql_expr_test:
      - expr: *fired
        eval_time: 11m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsStoreNearlyFull", severity="warning"}', value: 1}

  - name: an acknowledged file has no intact copy
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_lost_files{job="documents-carbonledger", instance="wuhan"}'
        values: 0x1 1x6
    promql_expr_test:
      - expr: *fired
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsLost", severity="critical"}', value: 1}

  - name: files are absent, and the record of uploads is lost
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_unchecked_files{job="documents-carbonledger", instance="wuhan"}'
        values: 0x1 3x20
    promql_expr_test:
      - expr: *fired
        eval_time: 16m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsUnchecked", severity="critical"}', value: 1}

  - name: some files are in only one of two stores
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_unreplicated_files{job="documents-carbonledger", instance="wuhan"}'
        values: 0x1 3x65
    promql_expr_test:
      - expr: *fired
        eval_time: 61m
        exp_samples: []
      - expr: *firing
        eval_time: 62m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsUnreplicated", severity="warning"}', value: 1}

  - name: the stored files have not been checked for eight days
    interval: 1m
    input_series:
      - series: 'carbonledger_documents_last_check_timestamp_seconds{job="documents-carbonledger", instance="wuhan"}'
        values: 0x1 -700000x1445
    promql_expr_test:
      - expr: *fired
        eval_time: 1441m
        exp_samples: []
      - expr: *firing
        eval_time: 1442m
        exp_samples:
          - {labels: '{alertname="CarbonledgerDocumentsCheckOverdue", severity="warning"}', value: 1}

  - name: the document service restarts, and its mirror is briefly away and catches up
    interval: 1m
    input_series:
      - series: 'up{job="documents-carbonledger", instance="wuhan"}'
        values: 1x1 0x2 1x90
      - series: 'carbonledger_documents_ledger_up{job="documents-carbonledger", instance="wuhan"}'
        values: 1x1 stale _x2 0 1x90
      - series: 'carbonledger_documents_store_up{job="documents-carbonledger", instance="wuhan", store="mirror"}'
        values: 1x1 stale _x2 0x3 1x90
      - series: 'carbonledger_documents_unreplicated_files{job="documents-carbonledger", instance="wuhan"}'
        values: 0x1 stale _x2 40-1x40 0x50
    promql_expr_test:
      - expr: *fired
        eval_time: 90m
        exp_samples: []

  - name: a keeper is down
    interval: 1m
    input_series:
      - series: 'up{job="keeper-carbonledger", instance="k"}'
        values: 1 0x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperDown", severity="critical"}', value: 1}

  - name: a keeper succeeds at only one of three validators
    interval: 1m
    input_series:
      - series: 'up{job="keeper-carbonledger", instance="k"}'
        values: 1x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="a"}'
        values: 0+60x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="b"}'
        values: 0x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="c"}'
        values: 0x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperFailing", severity="critical"}', value: 1}

  - name: a keeper hangs
    interval: 1m
    input_series:
      - series: 'up{job="keeper-carbonledger", instance="k"}'
        values: 1x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="a"}'
        values: 0 60x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperFailing", severity="critical"}', value: 1}

  - name: a keeper's target has no keeper's metrics
    interval: 1m
    input_series:
      - series: 'up{job="keeper-carbonledger", instance="k"}'
        values: 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperFailing", severity="critical"}', value: 1}

  - name: a key stays unpublished, and one validator hides that
    interval: 1m
    input_series:
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="a", state="unpublished"}'
        values: 0x9
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="b", state="unpublished"}'
        values: 0 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperKeyPending", severity="critical"}', value: 1}

  - name: a key stays mismatched, and one validator hides that
    interval: 1m
    input_series:
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="a", state="mismatched"}'
        values: 0x9
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="b", state="mismatched"}'
        values: 0 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperKeyPending", severity="critical"}', value: 1}

  - name: a key stays unrevealed, and one validator hides that
    interval: 1m
    input_series:
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="a", state="unrevealed"}'
        values: 0x9
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="b", state="unrevealed"}'
        values: 0 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperKeyPending", severity="critical"}', value: 1}

  - name: a keeper missed a session
    interval: 1m
    input_series:
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="a", state="missed"}'
        values: 0 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CarbonledgerKeeperMissed", severity="warning"}', value: 1}

  - name: a keeper works while one validator is down
    interval: 1m
    input_series:
      - series: 'up{job="keeper-carbonledger", instance="k"}'
        values: 1x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="a"}'
        values: 0+60x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="b"}'
        values: 0+60x9
      - series: 'carbonledger_keeper_success_timestamp_seconds{job="keeper-carbonledger", instance="k", node="c"}'
        values: 0x9
      - series: 'carbonledger_keeper_sessions{job="keeper-carbonledger", instance="k", node="a", state="unrevealed"}'
        values: 0 1 0x8
    promql_expr_test:
      - expr: *fired
        eval_time: 5m
        exp_samples: []

# promtool test rules: what each alert fires for, and that none fires while all is well.
rule_files: [../../deploy/prometheus-rules.yaml]
evaluation_interval: 1m

tests:
  - name: nothing fires while all is well
    interval: 1m
    input_series:
      - {series: 'lockstep_build_info{instance="a"}', values: 1x60}
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="prod"}', values: 1x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
      - {series: 'lockstep_last_look_timestamp_seconds{instance="a", cluster="prod"}', values: 0+60x60}
      - {series: 'lockstep_runs_open{instance="a", strategy="rollback", state="paused"}', values: 0x60}
      - {series: 'lockstep_runs_open{instance="a", strategy="rollback", state="running"}', values: 1x60}
      - {series: 'lockstep_runs_ended_total{instance="a", strategy="rollback", outcome="failed"}', values: 7x60}
      - {series: 'lockstep_chat_connected{instance="a", platform="slack"}', values: 1x60}
      - {series: 'lockstep_oldest_waiting_card_seconds{instance="a", platform="slack"}', values: 2x60}
      - {series: 'lockstep_nodejs_eventloop_lag_p99_seconds{instance="a"}', values: 0.02x60}
      - {series: 'lockstep_config_last_reload_successful{instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 50m, alertname: LockstepDown}
      - {eval_time: 50m, alertname: LockstepClusterOutOfStep}
      - {eval_time: 50m, alertname: LockstepNotLooking}
      - {eval_time: 50m, alertname: LockstepRunPaused}
      - {eval_time: 50m, alertname: LockstepRunFailed}
      - {eval_time: 50m, alertname: LockstepChatDisconnected}
      - {eval_time: 50m, alertname: LockstepCardsWaiting}
      - {eval_time: 50m, alertname: LockstepSlow}
      - {eval_time: 50m, alertname: LockstepConfigRefused}

  - name: a cluster out of step is told when a refresh would have gone round
    interval: 1m
    input_series:
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="prod"}', values: 0x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="nobody-watches"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 14m, alertname: LockstepClusterOutOfStep}
      - eval_time: 16m
        alertname: LockstepClusterOutOfStep
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, severity: critical}
            exp_annotations:
              summary: prod is not in step
              description: "A member does not serve or does not answer, or versions differ. Type: explain prod"
              runbook: docs/operation.md#alerts

  - name: a service that is gone
    interval: 1m
    input_series:
      - {series: 'lockstep_build_info{instance="a"}', values: 1x10 stale}
    alert_rule_test:
      - {eval_time: 14m, alertname: LockstepDown}
      - eval_time: 17m
        alertname: LockstepDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Lockstep gives no metrics
              description: Nobody watches the clusters. Look at it on its host with systemctl status lockstep.
              runbook: docs/operation.md#alerts

  - name: a watch that ends no look
    interval: 1m
    input_series:
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
      - {series: 'lockstep_last_look_timestamp_seconds{instance="a", cluster="prod"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 19m, alertname: LockstepNotLooking}
      - eval_time: 21m
        alertname: LockstepNotLooking
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, severity: warning}
            exp_annotations:
              summary: Nobody has looked at prod for 21m 0s
              description: "It is watched, and still no look ends. Type: status prod"
              runbook: docs/operation.md#alerts

  - name: runs that need a person
    interval: 1m
    input_series:
      - {series: 'lockstep_runs_open{instance="a", strategy="align-revision", state="paused"}', values: 1x60}
      - {series: 'lockstep_runs_ended_total{instance="a", strategy="rollback", outcome="failed"}', values: 0x5 1x90}
    alert_rule_test:
      - eval_time: 16m
        alertname: LockstepRunPaused
        exp_alerts:
          - exp_labels: {instance: a, strategy: align-revision, severity: critical}
            exp_annotations:
              summary: A run (align-revision) is paused and waits for a person
              description: "Its card says why. Type: runs"
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepRunFailed
        exp_alerts:
          - exp_labels: {instance: a, strategy: rollback, outcome: failed, severity: warning}
            exp_annotations:
              summary: A run (rollback) failed within the last hour
              description: "Type: runs"
              runbook: docs/operation.md#alerts
      - {eval_time: 80m, alertname: LockstepRunFailed}

  - name: a chat that takes nothing, a slow host and a bad configuration
    interval: 1m
    input_series:
      - {series: 'lockstep_chat_connected{instance="a", platform="discord"}', values: 0x60}
      - {series: 'lockstep_oldest_waiting_card_seconds{instance="a", platform="discord"}', values: 0+60x60}
      - {series: 'lockstep_nodejs_eventloop_lag_p99_seconds{instance="a"}', values: 3x60}
      - {series: 'lockstep_config_last_reload_successful{instance="a"}', values: 0x60}
    alert_rule_test:
      - eval_time: 16m
        alertname: LockstepConfigRefused
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: Lockstep refused a changed configuration
              description: The one from before still counts. Type lockstep reload on its host to read what is wrong.
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepChatDisconnected
        exp_alerts:
          - exp_labels: {instance: a, platform: discord, severity: warning}
            exp_annotations:
              summary: Lockstep is not connected to discord
              description: Plans and incidents are not seen there. Type lockstep doctor on its host.
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepCardsWaiting
        exp_alerts:
          - exp_labels: {instance: a, platform: discord, severity: warning}
            exp_annotations:
              summary: discord has not taken a message for 16m 0s
              description: The bot may lack a permission, or is not in the channel. Type lockstep doctor on its host.
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepSlow
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: Lockstep answers late
              description: Its host is busy, or its disk is slow.
              runbook: docs/operation.md#alerts

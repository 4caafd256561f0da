# Input for `promtool test rules`: each alert fires on its condition, and none fires on a healthy system.
rule_files: [../../../deploy/prometheus-rules.yaml]
evaluation_interval: 1m

tests:
  - name: no alert fires on a healthy system
    interval: 1m
    input_series:
      - {series: 'lockstep_build_info{instance="a"}', values: 1x60}
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="prod"}', values: 1x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
      - {series: 'lockstep_last_probe_timestamp_seconds{instance="a", cluster="prod"}', values: 0+60x60}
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

  - name: an unhealthy cluster alerts only after a normal snap refresh would have finished
    interval: 1m
    input_series:
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="prod"}', values: 0x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="unmonitored"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 14m, alertname: LockstepClusterOutOfStep}
      - eval_time: 16m
        alertname: LockstepClusterOutOfStep
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, severity: critical}
            exp_annotations:
              summary: prod is unhealthy
              description: "An LXD cluster member is offline or unreachable, or there is version skew. For a diagnosis, run `lockstep explain prod` on the Lockstep host."
              runbook: docs/operation.md#alerts

  - name: the service is down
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
              summary: Lockstep is down or cannot be scraped
              description: Prometheus has no metrics from Lockstep, so its LXD clusters may be unmonitored. Run `systemctl status lockstep` on the Lockstep host.
              runbook: docs/operation.md#alerts

  - name: monitoring completes no probes
    interval: 1m
    input_series:
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
      - {series: 'lockstep_last_probe_timestamp_seconds{instance="a", cluster="prod"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 19m, alertname: LockstepNotLooking}
      - eval_time: 21m
        alertname: LockstepNotLooking
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, severity: warning}
            exp_annotations:
              summary: Lockstep has not probed prod for 21m 0s
              description: "Monitoring is enabled, but no probe is completing, so the cluster's metrics are stale. Run `lockstep status prod` on the Lockstep host."
              runbook: docs/operation.md#alerts

  - name: paused and failed runs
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
              summary: A Lockstep run (align-revision) is paused and needs an operator decision
              description: "The run's chat message shows the reason and the next steps. To find the run, run `lockstep runs` on the Lockstep host."
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepRunFailed
        exp_alerts:
          - exp_labels: {instance: a, strategy: rollback, outcome: failed, severity: warning}
            exp_annotations:
              summary: A Lockstep run (rollback) failed in the last hour
              description: "To find the run and see which step failed, run `lockstep runs` on the Lockstep host."
              runbook: docs/operation.md#alerts
      - {eval_time: 80m, alertname: LockstepRunFailed}

  - name: a disconnected chat platform, a slow host and an invalid configuration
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
              summary: Lockstep failed to reload its configuration
              description: The previous configuration is still active. Run `lockstep config reload` on the Lockstep host to see the errors.
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepChatDisconnected
        exp_alerts:
          - exp_labels: {instance: a, platform: discord, severity: warning}
            exp_annotations:
              summary: Lockstep is not connected to discord
              description: Approval requests and incidents cannot be posted to this platform. Run `lockstep doctor` on the Lockstep host.
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepCardsWaiting
        exp_alerts:
          - exp_labels: {instance: a, platform: discord, severity: warning}
            exp_annotations:
              summary: A Lockstep message to discord has been undelivered for 16m 0s
              description: The bot may be missing a permission or may not be in the channel. Run `lockstep doctor` on the Lockstep host.
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepSlow
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: Lockstep is responding slowly
              description: Event loop lag (p99) is above 1 s. Check the Lockstep host for high CPU load or a slow disk.
              runbook: docs/operation.md#alerts

  - name: a critical finding alerts although its kind changes, and a silenced cluster does not
    interval: 1m
    input_series:
      - {series: 'lockstep_alerts{instance="a", cluster="prod", kind="disk-low", severity="critical"}', values: 1x1 stale}
      - {series: 'lockstep_alerts{instance="a", cluster="prod", kind="quorum-lost", severity="critical"}', values: _x1 1x60}
      - {series: 'lockstep_alerts{instance="a", cluster="other", kind="daemon-down", severity="warning"}', values: 1x60}
      - {series: 'lockstep_cluster_in_step{instance="a", cluster="muted"}', values: 0x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="muted"}', values: 60x60}
      - {series: 'lockstep_alerts_silenced{instance="a", cluster="muted"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 50m, alertname: LockstepClusterOutOfStep}
      - eval_time: 2m
        alertname: LockstepCriticalFinding
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, severity: critical}
            exp_annotations:
              summary: prod has a critical problem
              description: "For the finding and the next step, run `lockstep status prod` on the Lockstep host."
              runbook: docs/operation.md#alerts

  - name: a security update alerts after a week, unless it was installed or the cluster is not monitored
    interval: 1m
    input_series:
      - {series: 'lockstep_security_updates_since_timestamp_seconds{instance="a", cluster="prod", member="m1"}', values: -604200x60}
      - {series: 'lockstep_security_updates_since_timestamp_seconds{instance="a", cluster="prod", member="m2"}', values: -604200x15 stale}
      - {series: 'lockstep_security_updates_since_timestamp_seconds{instance="a", cluster="prod", member="m3"}', values: 0x60}
      - {series: 'lockstep_security_updates_since_timestamp_seconds{instance="a", cluster="unmonitored", member="m1"}', values: -604200x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
    alert_rule_test:
      - {eval_time: 20m, alertname: LockstepSecurityUpdatesWaiting}
      - eval_time: 30m
        alertname: LockstepSecurityUpdatesWaiting
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, member: m1, severity: warning}
            exp_annotations:
              summary: A security update has been pending on m1 of prod for over 7 days
              description: "Run `/lxd status prod` in chat. It has the command that installs it, or says what keeps it back."
              runbook: docs/operation.md#alerts

  - name: with an update schedule, a security update alerts only if a round has left it
    interval: 1m
    input_series:
      - {series: 'lockstep_security_updates_since_timestamp_seconds{instance="a", cluster="prod", member="m1"}', values: -4000000x60}
      - {series: 'lockstep_security_updates_since_timestamp_seconds{instance="a", cluster="prod", member="m2"}', values: -2000000x60}
      - {series: 'lockstep_update_schedule_covered_timestamp_seconds{instance="a", cluster="prod"}', values: -3000000x60}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: LockstepSecurityUpdatesWaiting
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, member: m1, severity: warning}
            exp_annotations:
              summary: A security update has been pending on m1 of prod for over 7 days
              description: "Run `/lxd status prod` in chat. It has the command that installs it, or says what keeps it back."
              runbook: docs/operation.md#alerts

  - name: unknown updates alert even if the reason changes, but not for a host without apt or an unmonitored cluster
    interval: 1m
    input_series:
      - {series: 'lockstep_pending_updates_unknown{instance="a", cluster="prod", member="m1", reason="stale-lists"}', values: 1x100 stale}
      - {series: 'lockstep_pending_updates_unknown{instance="a", cluster="prod", member="m1", reason="read-failed"}', values: _x100 1x300}
      - {series: 'lockstep_pending_updates_unknown{instance="a", cluster="prod", member="m2", reason="no-apt"}', values: 1x400}
      - {series: 'lockstep_pending_updates_unknown{instance="a", cluster="unmonitored", member="m1", reason="no-lists"}', values: 1x400}
      - {series: 'lockstep_watch_period_seconds{instance="a", cluster="prod"}', values: 60x400}
    alert_rule_test:
      - {eval_time: 350m, alertname: LockstepUpdatesUnknown}
      - eval_time: 370m
        alertname: LockstepUpdatesUnknown
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, member: m1, severity: warning}
            exp_annotations:
              summary: The pending updates on m1 of prod have been unknown for 6 hours
              description: "For the reason and the next step, run `lockstep status prod` on the Lockstep host."
              runbook: docs/operation.md#alerts

  - name: a lasting warning and a failing webhook alert, and an accepted or muted warning does not
    interval: 1m
    input_series:
      - {series: 'lockstep_findings{instance="a", cluster="prod", kind="certificate-expiring", severity="warning"}', values: 1x60}
      - {series: 'lockstep_findings{instance="a", cluster="prod", kind="disk-low", severity="info"}', values: 1x60}
      - {series: 'lockstep_findings{instance="a", cluster="muted", kind="disk-low", severity="warning"}', values: 1x60}
      - {series: 'lockstep_alerts_silenced{instance="a", cluster="prod"}', values: 0x60}
      - {series: 'lockstep_alerts_silenced{instance="a", cluster="muted"}', values: 1x60}
      - {series: 'lockstep_webhook_failing_since_timestamp_seconds{instance="a"}', values: 1x20 0x40}
    alert_rule_test:
      - {eval_time: 10m, alertname: LockstepWarning}
      - {eval_time: 25m, alertname: LockstepWebhookFailing}
      - eval_time: 16m
        alertname: LockstepWarning
        exp_alerts:
          - exp_labels: {instance: a, cluster: prod, kind: certificate-expiring, severity: warning}
            exp_annotations:
              summary: prod has the warning certificate-expiring
              description: "For the finding and the next step, run `lockstep status prod` on the Lockstep host."
              runbook: docs/operation.md#alerts
      - eval_time: 16m
        alertname: LockstepWebhookFailing
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: Lockstep cannot deliver events to its webhook
              description: The receiver is unreachable or rejects the events. Run `/lxd doctor` in chat.
              runbook: docs/operation.md#alerts

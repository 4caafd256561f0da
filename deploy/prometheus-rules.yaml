# Alerts for Lockstep and the clusters it monitors. docs/operation.md has a runbook entry for each. The runbook links
# are relative to the installation: /usr/share/doc/lockstep for the Debian package, $(npm root -g)/lockstep for npm.
groups:
  - name: lockstep
    rules:
      - alert: LockstepDown
        expr: absent(lockstep_build_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Lockstep is down or cannot be scraped
          description: Prometheus has no metrics from Lockstep, so its LXD clusters may be unmonitored. Run `systemctl status lockstep` on the Lockstep host.
          runbook: docs/operation.md#alerts

      - alert: LockstepClusterOutOfStep
        # Only alert on monitored clusters. For the others, the metric keeps the result of the last manual probe.
        expr: lockstep_cluster_in_step == 0 and lockstep_watch_period_seconds > 0 unless lockstep_alerts_silenced == 1
        # A normal snap refresh takes up to 10 minutes to reach all members.
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is unhealthy"
          description: "An LXD cluster member is offline or unreachable, or there is version skew. For a diagnosis, run `lockstep explain {{ $labels.cluster }}` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepCriticalFinding
        # Every alert of a major or critical incident has the severity "critical", such as that of a dead host.
        # The kind of finding can change during one outage, so it is not a label of the alert.
        expr: sum by (instance, cluster) (lockstep_alerts{severity="critical"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has a critical problem"
          description: "For the finding and the next step, run `lockstep status {{ $labels.cluster }}` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepWarning
        # An accepted warning has the severity "info".
        expr: lockstep_findings{severity="warning"} > 0 and on (instance, cluster) lockstep_alerts_silenced == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has the warning {{ $labels.kind }}"
          description: "For the finding and the next step, run `lockstep status {{ $labels.cluster }}` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepSecurityUpdatesWaiting
        # With an update schedule, only an update counts that a round should have installed.
        expr: >-
          (time() - lockstep_security_updates_since_timestamp_seconds > 7 * 86400
            unless lockstep_security_updates_since_timestamp_seconds
              >= on (instance, cluster) group_left lockstep_update_schedule_covered_timestamp_seconds)
          and on (instance, cluster) lockstep_watch_period_seconds > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A security update has been pending on {{ $labels.member }} of {{ $labels.cluster }} for over 7 days"
          description: "Run `/lxd status {{ $labels.cluster }}` in chat. It has the command that installs it, or says what keeps it back."
          runbook: docs/operation.md#alerts

      - alert: LockstepUpdatesUnknown
        # Without current package lists, no security update would raise the alert above.
        expr: max by (instance, cluster, member) (lockstep_pending_updates_unknown{reason=~"no-lists|stale-lists|read-failed|program-outdated|unfinished"}) and on (instance, cluster) lockstep_watch_period_seconds > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The pending updates on {{ $labels.member }} of {{ $labels.cluster }} have been unknown for 6 hours"
          description: "For the reason and the next step, run `lockstep status {{ $labels.cluster }}` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepNotLooking
        expr: time() - lockstep_last_probe_timestamp_seconds > 10 * lockstep_watch_period_seconds + 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Lockstep has not probed {{ $labels.cluster }} for {{ $value | humanizeDuration }}"
          description: "Monitoring is enabled, but no probe is completing, so the cluster's metrics are stale. Run `lockstep status {{ $labels.cluster }}` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepRunPaused
        expr: sum by (instance, strategy) (lockstep_runs_open{state="paused"}) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "A Lockstep run ({{ $labels.strategy }}) is paused and needs an operator decision"
          description: "The run's chat message shows the reason and the next steps. To find the run, run `lockstep runs` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepRunFailed
        expr: increase(lockstep_runs_ended_total{outcome="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A Lockstep run ({{ $labels.strategy }}) failed in the last hour"
          description: "To find the run and see which step failed, run `lockstep runs` on the Lockstep host."
          runbook: docs/operation.md#alerts

      - alert: LockstepChatDisconnected
        expr: lockstep_chat_connected == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Lockstep is not connected to {{ $labels.platform }}"
          description: Approval requests and incidents cannot be posted to this platform. Run `lockstep doctor` on the Lockstep host.
          runbook: docs/operation.md#alerts

      - alert: LockstepCardsWaiting
        expr: lockstep_oldest_waiting_card_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: "A Lockstep message to {{ $labels.platform }} has been undelivered for {{ $value | humanizeDuration }}"
          description: The bot may be missing a permission or may not be in the channel. Run `lockstep doctor` on the Lockstep host.
          runbook: docs/operation.md#alerts

      - alert: LockstepWebhookFailing
        expr: lockstep_webhook_failing_since_timestamp_seconds > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Lockstep cannot deliver events to its webhook
          description: The receiver is unreachable or rejects the events. Run `/lxd doctor` in chat.
          runbook: docs/operation.md#alerts

      - alert: LockstepConfigRefused
        expr: lockstep_config_last_reload_successful == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Lockstep failed to reload its configuration
          description: The previous configuration is still active. Run `lockstep config reload` on the Lockstep host to see the errors.
          runbook: docs/operation.md#alerts

      - alert: LockstepSlow
        expr: lockstep_nodejs_eventloop_lag_p99_seconds > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Lockstep is responding slowly
          description: Event loop lag (p99) is above 1 s. Check the Lockstep host for high CPU load or a slow disk.
          runbook: docs/operation.md#alerts

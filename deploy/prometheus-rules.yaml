# Alerts about Lockstep and the clusters that it watches. For each, docs/operation.md says what to do.
groups:
  - name: lockstep
    rules:
      - alert: LockstepDown
        expr: absent(lockstep_build_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Lockstep gives no metrics
          description: Nobody watches the clusters. Look at it on its host with systemctl status lockstep.
          runbook: docs/operation.md#alerts

      - alert: LockstepClusterOutOfStep
        # A cluster that is not watched keeps what somebody's last look saw.
        expr: lockstep_cluster_in_step == 0 and lockstep_watch_period_seconds > 0
        # A refresh that goes round takes up to 10 minutes.
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is not in step"
          description: "A member does not serve or does not answer, or versions differ. Type: explain {{ $labels.cluster }}"
          runbook: docs/operation.md#alerts

      - alert: LockstepNotLooking
        # A member that does not answer makes looks rarer, down to every fifth period.
        expr: time() - lockstep_last_look_timestamp_seconds > 10 * lockstep_watch_period_seconds + 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nobody has looked at {{ $labels.cluster }} for {{ $value | humanizeDuration }}"
          description: "It is watched, and still no look ends. Type: status {{ $labels.cluster }}"
          runbook: docs/operation.md#alerts

      - alert: LockstepRunPaused
        expr: sum by (instance, strategy) (lockstep_runs_open{state="paused"}) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "A run ({{ $labels.strategy }}) is paused and waits for a person"
          description: "Its card says why. Type: runs"
          runbook: docs/operation.md#alerts

      - alert: LockstepRunFailed
        expr: increase(lockstep_runs_ended_total{outcome="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A run ({{ $labels.strategy }}) failed within the last hour"
          description: "Type: runs"
          runbook: docs/operation.md#alerts

      - alert: LockstepChatDisconnected
        expr: lockstep_chat_connected == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Lockstep is not connected to {{ $labels.platform }}"
          description: Plans and incidents are not seen there. Type lockstep doctor on its host.
          runbook: docs/operation.md#alerts

      - alert: LockstepCardsWaiting
        expr: lockstep_oldest_waiting_card_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.platform }} has not taken a message for {{ $value | humanizeDuration }}"
          description: The bot may lack a permission, or is not in the channel. Type lockstep doctor on its host.
          runbook: docs/operation.md#alerts

      - alert: LockstepConfigRefused
        expr: lockstep_config_last_reload_successful == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Lockstep refused a changed configuration
          description: The one from before still counts. Type lockstep reload on its host to read what is wrong.
          runbook: docs/operation.md#alerts

      - alert: LockstepSlow
        expr: lockstep_nodejs_eventloop_lag_p99_seconds > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Lockstep answers late
          description: Its host is busy, or its disk is slow.
          runbook: docs/operation.md#alerts

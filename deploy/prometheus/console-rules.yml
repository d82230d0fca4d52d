# Alerts on brokers and consumer groups, for either value of console.metrics.
# docs/monitoring-brokers.md and docs/zh-CN/monitoring-brokers.md say what to do.
groups:
  - name: fingerpost-console
    rules:
      # A pod that is deleted has no series at all. absent() would also fire for those who run no separate console.
      - alert: FingerpostConsoleDown
        expr: >-
          up{job="fingerpost-console"} == 0
          or (max by (job, namespace) (max_over_time(up{job="fingerpost-console"}[1d])) unless on (job, namespace) up{job="fingerpost-console"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            The console{{ with $labels.instance }} {{ . }}{{ end }} cannot be scraped, so no alert on lag can fire
          runbook_url: docs/monitoring-brokers.md#fingerpostconsoledown
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostconsoledown
      - alert: FingerpostBrokerUnreachable
        expr: >-
          rocketmq_broker_up == 0 unless rocketmq_console_access_denied == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            The master of {{ $labels.node_id }} does not respond to the console
          runbook_url: docs/monitoring-brokers.md#fingerpostbrokerunreachable
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostbrokerunreachable
      - alert: FingerpostBrokerDeniesAccess
        expr: >-
          rocketmq_console_access_denied == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.node_id }} denies the console access; check console.keyFile and console.signTo
          runbook_url: docs/monitoring-brokers.md#fingerpostbrokerdeniesaccess
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostbrokerdeniesaccess
      - alert: FingerpostBrokerDiskFull
        expr: >-
          rocketmq_console_disk_used_ratio > 0.85
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            A disk of {{ $labels.node_id }} is {{ $value | humanizePercentage }} full; the broker may reject messages
          runbook_url: docs/monitoring-brokers.md#fingerpostbrokerdiskfull
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostbrokerdiskfull
      - alert: FingerpostBrokerWritesDegraded
        expr: >-
          rocketmq_console_slow_writes == 1
          or max without (slave_id, state) (rocketmq_console_slave_replication{state!="in-sync"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.node_id }} stores messages slowly, or one of its slaves is not in sync
          runbook_url: docs/monitoring-brokers.md#fingerpostbrokerwritesdegraded
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostbrokerwritesdegraded
      - alert: FingerpostOffsetsStale
        expr: >-
          rocketmq_console_offsets_age_seconds > 120
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The offsets of {{ $labels.node_id }} are {{ $value | humanizeDuration }} old
          runbook_url: docs/monitoring-brokers.md#fingerpostoffsetsstale
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostoffsetsstale
      - alert: FingerpostLagIncomplete
        expr: >-
          count without (consumer_group) (rocketmq_console_group_complete == 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The lag of {{ $value }} consumer groups lacks current figures of a broker
          runbook_url: docs/monitoring-brokers.md#fingerpostlagincomplete
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostlagincomplete
      - alert: FingerpostConsumerLag
        expr: >-
          rocketmq_console_group_lag_messages > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.consumer_group }} is {{ $value }} messages behind
          runbook_url: docs/monitoring-brokers.md#fingerpostconsumerlag
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostconsumerlag
      - alert: FingerpostConsumerDelay
        expr: >-
          rocketmq_console_group_delay_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            A message has waited {{ $value | humanizeDuration }} for {{ $labels.consumer_group }}
          runbook_url: docs/monitoring-brokers.md#fingerpostconsumerdelay
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostconsumerdelay
      - alert: FingerpostDeadLetters
        expr: >-
          rocketmq_console_group_dlq_messages - min_over_time(rocketmq_console_group_dlq_messages[15m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.consumer_group }} has {{ $value }} new dead letters
          runbook_url: docs/monitoring-brokers.md#fingerpostdeadletters
          runbook_url_zh: docs/zh-CN/monitoring-brokers.md#fingerpostdeadletters

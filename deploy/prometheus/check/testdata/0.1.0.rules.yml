# Alerts for Fingerpost. Each has an entry of its own name in docs/alerts.md and in Chinese in
# docs/zh-CN/alerts.md: what it means, what to look at, what to do.
groups:
  - name: fingerpost
    rules:
      - alert: FingerpostDown
        expr: >-
          up{job="fingerpost"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} does not answer its scrape
          runbook_url: docs/alerts.md#fingerpostdown
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostdown
      - alert: FingerpostNotReady
        expr: >-
          rocketmq_namesrv_ready == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is not ready
          runbook_url: docs/alerts.md#fingerpostnotready
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostnotready
      - alert: FingerpostCheckFailing
        expr: >-
          rocketmq_namesrv_check == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: the check {{ $labels.check }} fails
          runbook_url: docs/alerts.md#fingerpostcheckfailing
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostcheckfailing
      - alert: FingerpostRestarting
        expr: >-
          changes(process_start_time_seconds{job="fingerpost"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} has started {{ $value }} times in half an hour
          runbook_url: docs/alerts.md#fingerpostrestarting
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostrestarting
      - alert: FingerpostPanics
        expr: >-
          increase(rocketmq_namesrv_panics_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} had a panic ({{ $labels.face }})
          runbook_url: docs/alerts.md#fingerpostpanics
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostpanics
      - alert: FingerpostNoBrokers
        expr: >-
          sum by (job, instance) (rocketmq_namesrv_active_brokers) == 0 and sum by (job, instance) (max_over_time(rocketmq_namesrv_active_brokers[1h])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} had brokers and has none
          runbook_url: docs/alerts.md#fingerpostnobrokers
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostnobrokers
      - alert: FingerpostBrokersExpired
        expr: >-
          sum by (job, instance) (increase(rocketmq_namesrv_expiry_events_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: brokers expired
          runbook_url: docs/alerts.md#fingerpostbrokersexpired
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostbrokersexpired
      - alert: FingerpostBrokersLate
        expr: >-
          rocketmq_namesrv_late_brokers > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value }} brokers are late
          runbook_url: docs/alerts.md#fingerpostbrokerslate
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostbrokerslate
      - alert: FingerpostNoMaster
        expr: >-
          rocketmq_namesrv_cluster_groups_without_master > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value }} broker names of {{ $labels.cluster }} have no master
          runbook_url: docs/alerts.md#fingerpostnomaster
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostnomaster
      - alert: FingerpostWritePermWiped
        expr: >-
          rocketmq_namesrv_groups_wiped > 0
        for: 6h
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $labels.instance }}: the write permission of {{ $value }} broker names is wiped
          runbook_url: docs/alerts.md#fingerpostwritepermwiped
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostwritepermwiped
      - alert: FingerpostConflict
        expr: >-
          rocketmq_namesrv_conflicts > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: conflict between brokers ({{ $labels.kind }})
          runbook_url: docs/alerts.md#fingerpostconflict
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostconflict
      - alert: FingerpostRegistrationsRefused
        expr: >-
          sum by (job, instance, reason) (rate(rocketmq_namesrv_registrations_refused_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} refuses registrations: {{ $labels.reason }}
          runbook_url: docs/alerts.md#fingerpostregistrationsrefused
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostregistrationsrefused
      - alert: FingerpostRegistrationsInvalid
        expr: >-
          sum by (job, instance, source) (rate(rocketmq_namesrv_registrations_total{result="invalid"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot read registrations ({{ $labels.source }})
          runbook_url: docs/alerts.md#fingerpostregistrationsinvalid
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostregistrationsinvalid
      - alert: FingerpostFramesOverLimit
        expr: >-
          sum by (job, instance) (increase(rocketmq_namesrv_frames_refused_total{reason="over_limit"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} refuses requests over the frame limit
          runbook_url: docs/alerts.md#fingerpostframesoverlimit
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostframesoverlimit
      - alert: FingerpostConnectionsRejected
        expr: >-
          increase(rocketmq_namesrv_connections_rejected_total[5m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} refuses connections: there are too many
          runbook_url: docs/alerts.md#fingerpostconnectionsrejected
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostconnectionsrejected
      - alert: FingerpostSlowPeers
        expr: >-
          sum by (job, instance, reason) (increase(rocketmq_namesrv_connections_closed_total{reason=~"slow_reader|stalled"}[10m])) > 5
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} closes connections of slow peers ({{ $labels.reason }})
          runbook_url: docs/alerts.md#fingerpostslowpeers
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostslowpeers
      - alert: FingerpostBusy
        expr: >-
          sum by (job, instance, op) (rate(rocketmq_namesrv_requests_total{result="busy"}[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} answers {{ $labels.op }} with 'busy'
          runbook_url: docs/alerts.md#fingerpostbusy
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostbusy
      - alert: FingerpostSlowRequests
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, face, class, le) (rate(rocketmq_namesrv_request_duration_seconds_bucket{class!~"heavy|other|config|kv|write"}[5m]))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: one in a hundred {{ $labels.class }} requests takes over {{ $value | humanizeDuration }}
          runbook_url: docs/alerts.md#fingerpostslowrequests
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostslowrequests
      - alert: FingerpostRequestsFailing
        expr: >-
          sum by (job, instance, face) (rate(rocketmq_namesrv_requests_total{result="failed"}[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value | humanize }} requests a second fail ({{ $labels.face }})
          runbook_url: docs/alerts.md#fingerpostrequestsfailing
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostrequestsfailing
      - alert: FingerpostAuthFailures
        expr: >-
          sum by (job, instance) (rate(rocketmq_namesrv_auth_failures_total[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: credentials are refused
          runbook_url: docs/alerts.md#fingerpostauthfailures
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostauthfailures
      - alert: FingerpostAccessDenied
        expr: >-
          sum by (job, instance, class) (rate(rocketmq_namesrv_access_denied_total[5m])) > 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $labels.instance }} refuses {{ $labels.class }} requests over remoting
          runbook_url: docs/alerts.md#fingerpostaccessdenied
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostaccessdenied
      - alert: FingerpostSaveFailing
        expr: >-
          rocketmq_namesrv_kv_persist_failing == 1 or rocketmq_namesrv_config_persist_failing == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} cannot save its files
          runbook_url: docs/alerts.md#fingerpostsavefailing
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostsavefailing
      - alert: FingerpostCertificateEnds
        expr: >-
          rocketmq_namesrv_tls_certificate_not_after_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: the certificate for {{ $labels.face }} ends in {{ $value | humanizeDuration }}
          runbook_url: docs/alerts.md#fingerpostcertificateends
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostcertificateends
      - alert: FingerpostWatchersLag
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, transport, le) (rate(rocketmq_namesrv_watch_lag_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: watchers hear of changes {{ $value | humanizeDuration }} late
          runbook_url: docs/alerts.md#fingerpostwatcherslag
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostwatcherslag
      - alert: FingerpostWatchResets
        expr: >-
          sum by (job, instance, face) (increase(rocketmq_namesrv_watch_resets_total{reason="lagged"}[15m])) > 20
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $labels.instance }}: watches fall behind ({{ $labels.face }})
          runbook_url: docs/alerts.md#fingerpostwatchresets
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostwatchresets
      - alert: FingerpostTooManyFiles
        expr: >-
          process_open_fds{job="fingerpost"} / process_max_fds{job="fingerpost"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} has used {{ $value | humanizePercentage }} of its file descriptors
          runbook_url: docs/alerts.md#fingerposttoomanyfiles
          runbook_url_zh: docs/zh-CN/alerts.md#fingerposttoomanyfiles
      - alert: FingerpostPeerDown
        expr: >-
          rocketmq_namesrv_peer_up == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot reach its peer {{ $labels.peer }}
          runbook_url: docs/alerts.md#fingerpostpeerdown
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostpeerdown
      - alert: FingerpostPeersDiffer
        expr: >-
          sum by (job, instance, peer) (rocketmq_namesrv_peer_differences) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} and {{ $labels.peer }} differ in {{ $value }} things
          runbook_url: docs/alerts.md#fingerpostpeersdiffer
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostpeersdiffer
      - alert: FingerpostMassExpiry
        expr: >-
          increase(rocketmq_namesrv_mass_expiries_total[30m]) > 0 or rocketmq_namesrv_suspect_brokers > 0
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }}: most brokers fell silent at once
          runbook_url: docs/alerts.md#fingerpostmassexpiry
          runbook_url_zh: docs/zh-CN/alerts.md#fingerpostmassexpiry

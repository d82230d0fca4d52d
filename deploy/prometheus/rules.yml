# Alerts for Fingerpost. docs/monitoring.md and docs/zh-CN/monitoring.md say what each means and
# what to do.
groups:
  - name: fingerpost
    rules:
      # A pod that is deleted has no series at all. absent() would also fire for a job that never existed.
      - alert: FingerpostDown
        expr: >-
          up{job="fingerpost"} == 0
          or (max by (job, namespace) (max_over_time(up{job="fingerpost"}[1d])) unless on (job, namespace) up{job="fingerpost"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if $labels.instance }}{{ $labels.instance }} cannot be scraped{{ else }}No name server is left to scrape{{ end }}
          runbook_url: docs/monitoring.md#fingerpostdown
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostdown
      - alert: FingerpostNotReady
        expr: >-
          rocketmq_namesrv_ready == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is not ready
          runbook_url: docs/monitoring.md#fingerpostnotready
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostnotready
      - alert: FingerpostRoutesWithheld
        expr: >-
          rocketmq_namesrv_routes_withheld == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} gives clients no routes
          dashboard: http://{{ $labels.instance }}/ui/
          runbook_url: docs/monitoring.md#fingerpostrouteswithheld
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostrouteswithheld
      - alert: FingerpostCheckFailing
        expr: >-
          rocketmq_namesrv_check{check!~"topics|brokers"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: the check {{ $labels.check }} fails
          runbook_url: docs/monitoring.md#fingerpostcheckfailing
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostcheckfailing
      - alert: FingerpostRestarting
        expr: >-
          changes(process_start_time_seconds{job="fingerpost"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} has started {{ $value }} times in half an hour
          runbook_url: docs/monitoring.md#fingerpostrestarting
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostrestarting
      - alert: FingerpostPanics
        expr: >-
          increase(rocketmq_namesrv_panics_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: a request caused a panic ({{ $labels.face }})
          runbook_url: docs/monitoring.md#fingerpostpanics
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostpanics
      - alert: FingerpostNoBrokers
        expr: >-
          sum by (job, namespace, instance) (rocketmq_namesrv_active_brokers) == 0 and sum by (job, namespace, instance) (max_over_time(rocketmq_namesrv_active_brokers[1h])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} has lost all brokers
          runbook_url: docs/monitoring.md#fingerpostnobrokers
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostnobrokers
      # One alert for each source, so that dead REST services do not mask a broker. Nodes before 0.10.0 have only the total.
      - alert: FingerpostBrokerGone
        expr: >-
          (rocketmq_namesrv_offline_brokers > 0 and ignoring (source) rocketmq_namesrv_gone_brokers > 0)
          or ignoring (source) rocketmq_namesrv_gone_brokers > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value }} {{ if eq $labels.source "rest" }}REST services{{ else }}brokers{{ end }} are offline
          dashboard: http://{{ $labels.instance }}/ui/#/brokers
          runbook_url: docs/monitoring.md#fingerpostbrokergone
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostbrokergone
      - alert: FingerpostBrokersLate
        expr: >-
          rocketmq_namesrv_late_brokers > 0
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: the heartbeats of {{ $value }} brokers are late
          runbook_url: docs/monitoring.md#fingerpostbrokerslate
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostbrokerslate
      - alert: FingerpostBrokersSuspended
        expr: >-
          rocketmq_namesrv_suspended_brokers > 0
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value }} brokers are suspended because they do not respond
          dashboard: http://{{ $labels.instance }}/ui/
          runbook_url: docs/monitoring.md#fingerpostbrokerssuspended
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostbrokerssuspended
      - alert: FingerpostBrokersNotProbed
        expr: >-
          rocketmq_namesrv_unreachable_brokers > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value }} brokers cannot be probed ({{ $labels.reason }})
          dashboard: http://{{ $labels.instance }}/ui/
          runbook_url: docs/monitoring.md#fingerpostbrokersnotprobed
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostbrokersnotprobed
      - alert: FingerpostTopicsNotWritable
        expr: >-
          rocketmq_namesrv_unwritable_topics > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }}: producers cannot write to {{ $value }} topics
          dashboard: http://{{ $labels.instance }}/ui/
          runbook_url: docs/monitoring.md#fingerposttopicsnotwritable
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerposttopicsnotwritable
      - alert: FingerpostTopicsNotReadable
        expr: >-
          rocketmq_namesrv_unreadable_topics > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }}: consumers cannot read from {{ $value }} topics
          dashboard: http://{{ $labels.instance }}/ui/
          runbook_url: docs/monitoring.md#fingerposttopicsnotreadable
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerposttopicsnotreadable
      - alert: FingerpostWritePermWiped
        expr: >-
          rocketmq_namesrv_groups_wiped > 0
        for: 6h
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $labels.instance }}: the write permission of {{ $value }} broker sets is wiped
          runbook_url: docs/monitoring.md#fingerpostwritepermwiped
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostwritepermwiped
      - alert: FingerpostBrokerReadOnly
        expr: >-
          rocketmq_namesrv_groups_read_only > 0
        for: 6h
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $labels.instance }}: the masters of {{ $value }} broker sets are read-only by their brokerPermission
          runbook_url: docs/monitoring.md#fingerpostbrokerreadonly
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostbrokerreadonly
      - alert: FingerpostConflict
        expr: >-
          increase(rocketmq_namesrv_conflicts_total[10m]) > 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: conflict between brokers ({{ $labels.kind }})
          runbook_url: docs/monitoring.md#fingerpostconflict
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostconflict
      - alert: FingerpostRegistrationsRefused
        expr: >-
          sum by (job, namespace, instance, reason) (rate(rocketmq_namesrv_registrations_refused_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} refuses registrations: {{ $labels.reason }}
          runbook_url: docs/monitoring.md#fingerpostregistrationsrefused
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostregistrationsrefused
      - alert: FingerpostRegistrationsInvalid
        expr: >-
          sum by (job, namespace, instance, source) (rate(rocketmq_namesrv_registrations_total{result="invalid"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot read registrations ({{ $labels.source }})
          runbook_url: docs/monitoring.md#fingerpostregistrationsinvalid
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostregistrationsinvalid
      - alert: FingerpostFramesOverLimit
        expr: >-
          sum by (job, namespace, instance) (increase(rocketmq_namesrv_frames_refused_total{reason="over_limit"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} refuses requests over the frame limit
          runbook_url: docs/monitoring.md#fingerpostframesoverlimit
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostframesoverlimit
      - alert: FingerpostConnectionsRejected
        expr: >-
          increase(rocketmq_namesrv_connections_rejected_total[5m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} closes connections because there are too many
          runbook_url: docs/monitoring.md#fingerpostconnectionsrejected
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostconnectionsrejected
      - alert: FingerpostSlowClients
        expr: >-
          sum by (job, namespace, instance, reason) (increase(rocketmq_namesrv_connections_closed_total{reason=~"slow_reader|stalled"}[10m])) > 5
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} closes connections of slow clients ({{ $labels.reason }})
          runbook_url: docs/monitoring.md#fingerpostslowclients
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostslowclients
      - alert: FingerpostLiveBrokersWait
        expr: >-
          increase(rocketmq_namesrv_ranked_total{rank="live",result="delayed"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} lets registered brokers wait
          runbook_url: docs/monitoring.md#fingerpostlivebrokerswait
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostlivebrokerswait
      - alert: FingerpostBusy
        expr: >-
          sum by (job, namespace, instance, op) (rate(rocketmq_namesrv_requests_total{result="busy"}[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is too busy for {{ $labels.op }}
          runbook_url: docs/monitoring.md#fingerpostbusy
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostbusy
      - alert: FingerpostSlowRequests
        expr: >-
          histogram_quantile(0.99, sum by (job, namespace, instance, face, class, le) (rate(rocketmq_namesrv_request_duration_seconds_bucket{class!~"other|config|kv|write"}[5m]))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: one in a hundred {{ $labels.class }} requests takes over {{ $value | humanizeDuration }}
          runbook_url: docs/monitoring.md#fingerpostslowrequests
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostslowrequests
      # A health endpoint that reports a problem has not failed.
      - alert: FingerpostRequestsFailing
        expr: >-
          sum by (job, namespace, instance, face) (rate(rocketmq_namesrv_requests_total{result="failed",op!~".* /(healthz|readyz).*"}[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ $value | humanize }} requests a second fail ({{ $labels.face }})
          runbook_url: docs/monitoring.md#fingerpostrequestsfailing
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostrequestsfailing
      - alert: FingerpostAuthFailures
        expr: >-
          sum by (job, namespace, instance) (rate(rocketmq_namesrv_auth_failures_total[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: wrong credentials are used again and again
          runbook_url: docs/monitoring.md#fingerpostauthfailures
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostauthfailures
      - alert: FingerpostAccessDenied
        expr: >-
          sum by (job, namespace, instance, sender) (rate(rocketmq_namesrv_access_denied_total[5m])) > 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $labels.instance }} gets {{ $labels.sender }} requests from addresses that are not listed
          runbook_url: docs/monitoring.md#fingerpostaccessdenied
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostaccessdenied
      - alert: FingerpostSaveFailing
        expr: >-
          rocketmq_namesrv_check{check=~"kv-persist|config-persist"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} cannot save its files
          runbook_url: docs/monitoring.md#fingerpostsavefailing
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostsavefailing
      - alert: FingerpostCertificateEnds
        expr: >-
          rocketmq_namesrv_tls_certificate_not_after_timestamp_seconds - time() < 14 * 86400
          unless rocketmq_namesrv_tls_certificate_not_after_timestamp_seconds - time()
          > (rocketmq_namesrv_tls_certificate_not_after_timestamp_seconds - rocketmq_namesrv_tls_certificate_not_before_timestamp_seconds) / 4
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }}: the certificate for {{ $labels.face }} expires in {{ $value | humanizeDuration }}
          runbook_url: docs/monitoring.md#fingerpostcertificateends
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostcertificateends
      - alert: FingerpostTooManyFiles
        expr: >-
          process_open_fds{job="fingerpost"} / process_max_fds{job="fingerpost"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors
          runbook_url: docs/monitoring.md#fingerposttoomanyfiles
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerposttoomanyfiles
      - alert: FingerpostPeerDown
        expr: >-
          rocketmq_namesrv_peer_up == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot reach its peer {{ $labels.peer }}
          runbook_url: docs/monitoring.md#fingerpostpeerdown
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostpeerdown
      - alert: FingerpostPeersDiffer
        expr: >-
          sum by (job, namespace, instance, peer) (rocketmq_namesrv_peer_differences) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} and {{ $labels.peer }} have {{ $value }} differences
          runbook_url: docs/monitoring.md#fingerpostpeersdiffer
          runbook_url_zh: docs/zh-CN/monitoring.md#fingerpostpeersdiffer

# For the Prometheus Operator: scrapes the pods of ../kubernetes under the job names that the alerts select.
# Apply it in their namespace, with the labels that your Prometheus' podMonitorSelector requires.
# Put http.basePath before the paths. With HTTPS add scheme and tlsConfig, and without anonymous reading add authorization.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: fingerpost
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: fingerpost
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: 15s
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: fingerpost-console
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: fingerpost-console
  podMetricsEndpoints:
    - port: http
      path: /metrics/brokers
      interval: 15s

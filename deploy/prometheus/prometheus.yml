# An example: three nodes and a console, scraped every 15 seconds, with the alerts beside this file.
# The rules and the Grafana dashboards expect these job names.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules.yml
  - console-rules.yml

scrape_configs:
  - job_name: fingerpost
    metrics_path: /metrics
    # Where http.metricsAuth is on, scrape with the token of a viewer:
    # authorization:
    #   credentials_file: /etc/prometheus/fingerpost-token
    static_configs:
      - targets:
          - fingerpost-0:8876
          - fingerpost-1:8876
          - fingerpost-2:8876

  # Brokers and consumer groups. Remove this job if you run no console.
  - job_name: fingerpost-console
    metrics_path: /metrics/brokers
    authorization:
      credentials_file: /etc/prometheus/fingerpost-token # of a viewer
    static_configs:
      - targets:
          - fingerpost-console:8876

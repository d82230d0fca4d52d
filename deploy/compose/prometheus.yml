global:
  scrape_interval: 15s
rule_files: [rules.yml, console-rules.yml]
scrape_configs:
  - job_name: fingerpost
    static_configs:
      - targets: [ns1:8876, ns2:8876, ns3:8876]
  - job_name: fingerpost-console
    metrics_path: /metrics/brokers
    static_configs:
      - targets: [console:8876]

# Three name servers, a broker, the console, Prometheus and Grafana, to try things out on one machine.
# It builds the image, so run it in a clone of the repository:
#
#   docker compose -f deploy/compose/compose.yaml up -d --build
#
# Clients on this machine: namesrvAddr=127.0.0.1:9876;127.0.0.1:9877;127.0.0.1:9878
# Dashboards: http://localhost:8876/ui/ and the same on 8877 and 8878
# Console with consumer lag: http://localhost:8879/ui/
# Prometheus with the alerts: http://localhost:9090/alerts
# Grafana with the dashboard: http://localhost:3000/d/fingerpost
#
# All ports are published on 127.0.0.1 only. Anybody on this machine may read over HTTP. For a
# change, sign in with the link that a node or the console prints:
#
#   docker compose -f deploy/compose/compose.yaml exec ns2 /fingerpost ui
name: fingerpost

x-fingerpost: &fingerpost
  image: fingerpost:dev
  pull_policy: never # ns1 builds it
  restart: unless-stopped
  stop_grace_period: 30s # a stop waits up to 20 s for clients and the disk
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# brokerProbe.timeout is not set: the broker registers 127.0.0.1 for clients on this machine, and
# the nodes cannot reach it there. nat/compose.yaml has brokers that are probed.
x-settings: &settings
  FINGERPOST_HTTP_LISTEN: 0.0.0.0:8876
  FINGERPOST_AUTH_ANONYMOUS_ROLE: viewer
  FINGERPOST_PEERS: ns1:9876;ns2:9876;ns3:9876
  FINGERPOST_HTTP_NSADDR_LISTEN: 0.0.0.0:8080

services:
  ns1:
    <<: *fingerpost
    build:
      context: ../..
      args: [GOPROXY]
    environment:
      <<: *settings
      FINGERPOST_HTTP_EXTERNAL_URL: http://localhost:8876
    ports: ["127.0.0.1:9876:9876", "127.0.0.1:8876:8876"]
    volumes: ["ns1:/data"]
  ns2:
    <<: *fingerpost
    environment:
      <<: *settings
      FINGERPOST_HTTP_EXTERNAL_URL: http://localhost:8877
    ports: ["127.0.0.1:9877:9876", "127.0.0.1:8877:8876"]
    volumes: ["ns2:/data"]
  ns3:
    <<: *fingerpost
    environment:
      <<: *settings
      FINGERPOST_HTTP_EXTERNAL_URL: http://localhost:8878
    ports: ["127.0.0.1:9878:9876", "127.0.0.1:8878:8876"]
    volumes: ["ns3:/data"]

  console:
    <<: *fingerpost
    command: [console]
    environment:
      NAMESRV_ADDR: ns1:9876;ns2:9876;ns3:9876
      FINGERPOST_HTTP_LISTEN: 0.0.0.0:8876
      FINGERPOST_HTTP_EXTERNAL_URL: http://localhost:8879
      FINGERPOST_AUTH_ANONYMOUS_ROLE: viewer
    # 10909 and 10911 are the broker's.
    ports: ["127.0.0.1:8879:8876", "127.0.0.1:10909:10909", "127.0.0.1:10911:10911"]
    volumes: ["console:/data"]

  broker:
    image: apache/rocketmq:${ROCKETMQ_VERSION:-5.5.0}
    restart: unless-stopped
    command: sh mqbroker -n "ns1:9876;ns2:9876;ns3:9876" -c /home/rocketmq/broker.conf
    environment:
      JAVA_OPT_EXT: -Xms512m -Xmx512m -Xmn256m
    # The broker registers 127.0.0.1, so the console reaches it only in the same network namespace.
    network_mode: service:console
    volumes:
      - ./broker.conf:/home/rocketmq/broker.conf:ro
    depends_on:
      console: {condition: service_started, restart: true}
      ns1: {condition: service_healthy}
      ns2: {condition: service_healthy}
      ns3: {condition: service_healthy}

  prometheus:
    image: prom/prometheus:${PROMETHEUS_VERSION:-v3.5.0}
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/rules.yml:/etc/prometheus/rules.yml:ro
      - ../prometheus/console-rules.yml:/etc/prometheus/console-rules.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:${GRAFANA_VERSION:-12.0.0}
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
    volumes:
      - ./grafana-datasource.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro
      - ./grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/fingerpost.yml:ro
      - ../grafana/fingerpost.json:/var/lib/grafana/dashboards/fingerpost.json:ro
      - ../grafana/console.json:/var/lib/grafana/dashboards/console.json:ro
    depends_on: [prometheus]

volumes:
  ns1:
  ns2:
  ns3:
  console:
  prometheus:

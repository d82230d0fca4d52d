# Two brokers for clients both in containers and on the host (see docs/nat.md). It builds the image, so
# run it in a clone of the repository:
#
#   docker compose -f deploy/compose/nat/compose.yaml up -d --build
#
# Clients in containers: namesrvAddr=namesrv:9876
# Clients on the host:   namesrvAddr=127.0.0.1:9877
name: fingerpost-nat

x-broker: &broker
  image: apache/rocketmq:${ROCKETMQ_VERSION:-5.5.0}
  restart: unless-stopped
  command: sh mqbroker -n namesrv:9876 -c /home/rocketmq/broker.conf
  environment:
    JAVA_OPT_EXT: -Xms512m -Xmx512m -Xmn256m
  depends_on:
    namesrv: {condition: service_healthy}

services:
  namesrv:
    image: fingerpost:dev
    build:
      context: ../../..
      args: [GOPROXY]
    restart: unless-stopped
    stop_grace_period: 30s # a stop waits up to 20 s for clients and the disk
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      FINGERPOST_ADVERTISE_LISTEN: 0.0.0.0:9877
      FINGERPOST_ADVERTISE_ADDRESSES: "*=127.0.0.1"
      FINGERPOST_BROKER_PROBE_TIMEOUT: 10s
      FINGERPOST_HTTP_LISTEN: 0.0.0.0:8876
      FINGERPOST_AUTH_ANONYMOUS_ROLE: viewer
    ports: ["127.0.0.1:9877:9877", "127.0.0.1:8876:8876"]
    volumes: ["namesrv:/data"]

  # Each broker publishes its listenPort and its VIP port, which is 2 lower.
  broker-a:
    <<: *broker
    ports: ["127.0.0.1:10911:10911", "127.0.0.1:10909:10909"]
    volumes: ["./broker-a.conf:/home/rocketmq/broker.conf:ro"]
  broker-b:
    <<: *broker
    ports: ["127.0.0.1:10921:10921", "127.0.0.1:10919:10919"]
    volumes: ["./broker-b.conf:/home/rocketmq/broker.conf:ro"]

volumes:
  namesrv:

# Meridian in place of etcd, Redis, Kafka and MinIO. There is neither TLS nor a login, so the ports are published on loopback only.
services:
  meridian:
    image: meridian:1.0.0
    command: [dev]
    environment:
      MERIDIAN_ALLOW_INSECURE: "true"
      # The name that Kafka clients are given: `meridian` for other containers, `localhost` for programs on the host.
      MERIDIAN_ADVERTISED_HOST: localhost
      MERIDIAN_TOPICS: orders:3
      MERIDIAN_BUCKETS: photos
    ports:
      - 127.0.0.1:2379:2379 # etcd
      - 127.0.0.1:2381:2381 # console
      - 127.0.0.1:6379:6379 # Redis
      - 127.0.0.1:9000:9000 # S3
      - 127.0.0.1:9092:9092 # Kafka
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2381/ready"]
      interval: 2s
      retries: 30

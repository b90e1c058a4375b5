# Scrapes the three nodes that `./meridian up` starts, and evaluates the alerts in meridian.rules.yaml:
#   prometheus --config.file=ops/prometheus/prometheus.yaml
# For nodes that talk TLS see prometheus-tls.yaml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - meridian.rules.yaml

scrape_configs:
  - job_name: meridian
    static_configs:
      # One group for each node: `instance` is its name in alerts and on dashboards.
      - targets: ["127.0.0.1:2381"]
        labels: {cluster: meridian, instance: n1}
      - targets: ["127.0.0.1:2391"]
        labels: {cluster: meridian, instance: n2}
      - targets: ["127.0.0.1:2401"]
        labels: {cluster: meridian, instance: n3}

  # Gateways that run alone, by their `admin` port. Those within nodes are in their nodes' metrics.
  # - job_name: meridian-gateway
  #   static_configs:
  #     - targets: ["127.0.0.1:7901"]
  #       labels: {cluster: meridian, instance: gateway-1}

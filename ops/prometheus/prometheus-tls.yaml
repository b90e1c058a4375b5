# As prometheus.yaml, for nodes that require a client certificate. Create one for Prometheus in the folder that has
# the cluster's certificate authority:
#   ./meridian cert client prometheus --data FOLDER
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - meridian.rules.yaml

scrape_configs:
  - job_name: meridian
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/meridian/nodes-authority.crt
      cert_file: /etc/prometheus/meridian/client-prometheus.crt
      key_file: /etc/prometheus/meridian/client-prometheus.key
    static_configs:
      - targets: ["n1.example.com:2381"]
        labels: {cluster: meridian, instance: n1}
      - targets: ["n2.example.com:2381"]
        labels: {cluster: meridian, instance: n2}
      - targets: ["n3.example.com:2381"]
        labels: {cluster: meridian, instance: n3}

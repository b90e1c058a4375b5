# The settings that the shop needs on each node.
autoscale: {process: {enabled: true}}
cache: {regions: local}
# Three nodes share this machine, so they write their telemetry less often than by default.
telemetry: {flush-interval: 15s}

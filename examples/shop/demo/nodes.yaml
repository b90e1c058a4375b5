# The settings that the shop needs on each node.
autoscale: {process: {enabled: true}}
cache: {regions: local}

# This machine's node. By default it is a single-node cluster that listens on loopback.
# `meridian config docs` explains all settings, `meridian config check FILE` finds mistakes.
node:
  id: n1
  data: /var/lib/meridian

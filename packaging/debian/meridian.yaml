# This machine's node. By default it is a single-node cluster that listens on loopback.
# `meridian config docs` explains all settings, `meridian config check FILE` finds mistakes.
node:
  id: n1
  data: /var/lib/meridian
peer:
  secret-file: peer-secret # without it, every user of this machine could act as a node

# The node of a container. Put your own file in its place (`meridian config docs` explains all settings), or use these
# variables. Remote clients need certificates, unless MERIDIAN_ALLOW_INSECURE is true.
node:
  id: "${env:MERIDIAN_NODE:-n1}"
  data: /var/lib/meridian
  allow-insecure: "${env:MERIDIAN_ALLOW_INSECURE:-false}"
client:
  listen: "${env:MERIDIAN_CLIENT_LISTEN:-127.0.0.1:2379}"

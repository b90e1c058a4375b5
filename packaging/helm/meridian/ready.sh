# shellcheck shell=sh
# The readiness probe. It runs in the pod, because remote health checks require a certificate.
set -eu
wget -q -O /dev/null http://127.0.0.1:2381/health
[ ! -e /tmp/has-been-ready ] || exit 0

# A rollout stops the next pod once this one is ready, so a new pod waits until all replicas have caught up. It does not wait if the
# service has no other pod: one broken database would then keep all clients out.
if ! meridian status --wait 1 --config /etc/meridian/meridian.yaml >/tmp/status 2>&1 && nc -w 2 "$RELEASE" 2379 </dev/null >/dev/null 2>&1; then
  grep -E ' (starting|syncing|degraded|failed) ' /tmp/status
  exit 1
fi
touch /tmp/has-been-ready

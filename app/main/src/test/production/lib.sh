# shellcheck shell=bash
# Defines `step` and `order` for a cluster in $SCRATCH: . lib.sh LAUNCHER
meridian=$1
unset AWS_CA_BUNDLE
export MERIDIAN_DATA=$SCRATCH/data
application=app/main/src/test/production
step() { echo "-- $1 ($SECONDS s)"; }
# order NUMBER [token]: with `token` the clients have no certificate.
order() (
  identity=("$MERIDIAN_DATA"/certs/client-app-shop.{crt,key})
  [ "${2-}" != token ] || identity=()
  . "$SCRATCH/variables"
  LAUNCHER=$meridian timeout 600 /usr/bin/python3 $application/order.py "$1" "${identity[@]}"
)

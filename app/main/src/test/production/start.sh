# shellcheck shell=bash
# Starts three nodes with TLS, access control and encryption, and writes one order to every component: . start.sh LAUNCHER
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

step start
. $application/cluster.sh "$meridian"
"$meridian" apply $application/shop.yaml
"$meridian" cert client app-shop
"$meridian" env --app shop >"$SCRATCH/variables"
step "an order"
order 1

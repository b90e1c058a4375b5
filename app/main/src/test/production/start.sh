# shellcheck shell=bash
# Starts three nodes with TLS, access control and encryption, and writes one order to every component: . start.sh LAUNCHER
. app/main/src/test/production/lib.sh "$1"

step start
. $application/cluster.sh "$meridian"
"$meridian" apply $application/shop.yaml
"$meridian" cert client app-shop
"$meridian" env --app shop >"$SCRATCH/variables"
step "an order"
order 1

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
(umask 077 && openssl rand -hex 32 >"$SCRATCH/master.key")
cat >"$SCRATCH/settings.yaml" <<END
encryption: {key-file: $SCRATCH/master.key, keyring: $SCRATCH/keyring}
backup: {to: {url: $SCRATCH/backups}, every: 0s}
autoscale: {process: {enabled: true}}
END
"$meridian" encryption init --config "$SCRATCH/settings.yaml"
"$meridian" up --secure --config "$SCRATCH/settings.yaml"
MERIDIAN_NEW_PASSWORD=$(openssl rand -hex 16) "$meridian" user add root
"$meridian" user grant root root
"$meridian" access on
"$meridian" apply $application/shop.yaml
"$meridian" cert client app-shop
"$meridian" env --app shop >"$SCRATCH/variables"
step "an order"
order 1

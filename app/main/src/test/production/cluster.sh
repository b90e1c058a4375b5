# shellcheck shell=bash
# Starts three nodes with TLS, access control and encryption in $MERIDIAN_DATA: . cluster.sh LAUNCHER
# Further settings can be put into $SCRATCH/settings.yaml first.
meridian=$1
(umask 077 && openssl rand -hex 32 >"$SCRATCH/master.key")
cat >>"$SCRATCH/settings.yaml" <<END
encryption: {key-file: $SCRATCH/master.key, keyring: $SCRATCH/keyring}
backup: {to: {url: $SCRATCH/backups}, every: 0s}
autoscale: {process: {enabled: true}}
END
"$meridian" encryption init --config "$SCRATCH/settings.yaml"
"$meridian" up --secure --config "$SCRATCH/settings.yaml"
MERIDIAN_NEW_PASSWORD=$(openssl rand -hex 16) "$meridian" user add root
"$meridian" user grant root root
"$meridian" access on

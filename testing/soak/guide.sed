# What the soak cluster changes in the commands of testing/machines/manual-regions.md.

# The cache keeps what it has acknowledged.
s/regions: local/persistence: always/

# Backups and encryption are on. History expires soon enough for disk use to level off within one run.
/^store:/c\
store: {compaction-retention: 10m}\
backup: {to: {url: /var/backups/meridian}, every: 0s, keep: 2}\
encryption: {key-file: /etc/meridian/master.key, keyring: /etc/meridian/keyring.key}
s/^telemetry: {/&retention: 1h, /
s/^deploy: {/&build-retention: 10m, /
/^systemctl start/i\
meridian encryption init --config /etc/meridian/meridian.yaml\
chown meridian /etc/meridian/keyring.key\
cp /etc/meridian/keyring.key pki/certs/
s|scp pki/certs/master.key|& pki/certs/keyring.key|

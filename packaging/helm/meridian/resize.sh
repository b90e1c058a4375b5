# shellcheck shell=sh
# Makes the cluster's members the first $REPLICAS pods. It runs in the image, and can be repeated after an interruption.
set -eu
certificates=/etc/meridian/certificates root=/etc/meridian/root
member() {
  meridian member "$@" --endpoints "$RELEASE-0.$PEERS:2379,$RELEASE-1.$PEERS:2379,$RELEASE-2.$PEERS:2379" \
    --cacert $certificates/nodes-authority.crt --cert $root/client-root.crt --key $root/client-root.key
}

wanted=$(seq 0 $((REPLICAS - 1)))
for number in $wanted; do
  [ -f "$certificates/$RELEASE-$number.crt" ] || { echo "The secret $RELEASE-certificates lacks $RELEASE-$number.crt." >&2; exit 1; }
done

members=$(member list)
for number in $wanted; do
  echo "$members" | grep -qF "//$RELEASE-$number." || member add "$RELEASE-$number.$PEERS:2380"
done
for number in $(echo "$members" | sed -n "s|.*//$RELEASE-\([0-9]*\)\..*|\1|p" | sort -rn); do
  name=$RELEASE-$number
  # A member that has never started has only an address.
  echo "$members" | grep -q "^$name " || name=$name.$PEERS:2380
  [ "$number" -lt "$REPLICAS" ] || member remove "$name"
done

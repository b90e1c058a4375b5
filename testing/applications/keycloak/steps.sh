# shellcheck shell=bash disable=SC2154
# An item is a user.
api() {
  http "/admin/realms/master/$1" "${@:2}" --oauth2-bearer "$(http /realms/master/protocol/openid-connect/token \
    --data "grant_type=password&client_id=admin-cli&username=ann&password=$password" | jq -r .access_token)"
}
add() { api users --json "{\"username\": \"$1\"}"; }
has() { api "users?exact=true&username=$1" | grep "$1"; }

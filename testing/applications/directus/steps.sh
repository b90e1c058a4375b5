# shellcheck shell=bash disable=SC2154
# An item is an uploaded file, which is both a row and a file.
api() {
  http "$@" --oauth2-bearer "$(http /auth/login --json "{\"email\": \"ann@example.com\", \"password\": \"$password\"}" | jq -r .data.access_token)"
}
add() { api /files --form "title=$1" --form 'file=@-;filename=item.txt' <<<"$1"; }
has() { api "/assets/$(api "/files?search=$1" | jq -r '.data[0].id')" | grep "$1"; }

# shellcheck shell=bash disable=SC2154
# An item is a repository, which is both a row and a folder.
prepare() { meridian app exec gitea server -- gitea admin user create --admin --username ann --password "$password" --email ann@example.org; }
add() { http /api/v1/user/repos --user "ann:$password" --json "{\"name\": \"$1\", \"auto_init\": true}"; }
has() { http "/ann/$1/raw/branch/main/README.md" | grep "$1"; }

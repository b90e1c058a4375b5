# shellcheck shell=bash
# An item is a flow that responds to requests.
add() {
  http /flow --json "{\"label\": \"$1\", \"nodes\": [{\"id\": \"$1-in\", \"type\": \"http in\", \"method\": \"get\", \"url\": \"/$1\", \"wires\": [[\"$1-out\"]]},
    {\"id\": \"$1-out\", \"type\": \"http response\"}]}"
}
has() { http "/$1?echo=$1" | grep "$1"; }

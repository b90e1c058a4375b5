# shellcheck shell=bash
# An item is a flow.
prepare() {
  meridian app run prefect server -i -- env PREFECT_API_URL=http://server:4200/api python - <<<'import prefect
prefect.flow(lambda: 1, name="hello")()'
  http /api/flow_runs/filter --json {} | grep COMPLETED
}
add() { http /api/flows/ --json "{\"name\": \"$1\"}"; }
has() { http "/api/flows/name/$1"; }

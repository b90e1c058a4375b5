# shellcheck shell=bash disable=SC2154
# An item is a dashboard.
api() {
  http "/api/v1/$1" "${@:2}" --oauth2-bearer \
    "$(http /api/v1/security/login --json "{\"username\": \"ann\", \"password\": \"$password\", \"provider\": \"db\"}" | jq -r .access_token)"
}
# The worker runs a query, which passes the cache in both directions.
prepare() {
  api database/ --json '{"database_name": "own", "sqlalchemy_uri": "postgresql://superset:superset@db/superset", "allow_run_async": true}'
  api sqllab/execute/ --json '{"database_id": 1, "sql": "SELECT 6 * 7 AS answer", "runAsync": true}'
  has_answer() { api "sqllab/results/?q=(key:'$(api query/1 | jq -r .result.results_key)')" | jq -e '.data[0].answer == 42'; }
  await has_answer
}
add() { api dashboard/ --json "{\"dashboard_title\": \"$1\", \"slug\": \"$1\"}"; }
has() { api "dashboard/$1"; }

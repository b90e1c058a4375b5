# shellcheck shell=bash
# An item is an experiment in the database, and an artifact in the bucket.
add() {
  http "/api/2.0/mlflow-artifacts/artifacts/$1" --request PUT --data "$1" --header 'Content-Type: text/plain' &&
    http /api/2.0/mlflow/experiments/create --json "{\"name\": \"$1\"}"
}
has() { http "/api/2.0/mlflow/experiments/get-by-name?experiment_name=$1" && http "/api/2.0/mlflow-artifacts/artifacts/$1" | grep "$1"; }

# shellcheck shell=bash
# Runs the stages of .ci/run, which sources this file.
set -euo pipefail
cd "$(dirname "$0")/.."

chosen=("$@")
for name in "${chosen[@]}"; do
  [ -f ".ci/stages/$name" ] && grep -qE "^run( .+)? $name( |$)" ".ci/${0##*/}" ||
    { echo "$0 has no stage '$name'." >&2; exit 2; }
done
. .ci/stage.sh

# run NAME…: runs these stages side by side. The first prints as it goes, the others when all have ended.
run() {
  local name names=() jobs=() job failed=
  for name in "$@"; do
    [[ ${#chosen[@]} -gt 0 && " ${chosen[*]} " != *" $name "* ]] || names+=("$name")
  done
  [ ${#names[@]} -gt 0 ] || return 0
  for name in "${names[@]:1}"; do
    stage "$name" >"$work/$name.out" &
    jobs+=($!)
  done
  stage "${names[0]}" || failed=yes
  for job in "${jobs[@]}"; do wait "$job" || failed=yes; done
  for name in "${names[@]:1}"; do cat "$work/$name.out"; done
  [ -z "$failed" ] || exit 1
}

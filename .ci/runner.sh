# Runs the stages of .ci/run and .ci/nightly, which source this file.
set -euo pipefail
cd "$(dirname "$0")/.."

chosen=("$@")
for name in "${chosen[@]}"; do
  grep -qE "^run( .+)? $name( |$)" ".ci/${0##*/}" || { echo "$0 has no stage '$name'." >&2; exit 2; }
done
work=$(mktemp -d)
chmod a+x "$work" # some stages run commands as other users
touch "$work/times" "$work/closing"

summary() {
  local code=$?
  printf '\n SECONDS  RESULT  STAGE\n%s\n%8d  %6s  total\n\n' "$(<"$work/times")" $SECONDS ''
  cat "$work/closing"
  if [ $code = 0 ]; then rm -rf "$work" 2>/dev/null || sudo rm -rf "$work"; else echo "The stages' logs and files are in $work."; fi
  exit $code
}
trap summary EXIT

# stage NAME: runs its script, with an empty folder in $SCRATCH.
stage() {
  local start=$SECONDS result=ok
  printf '\n== %s\n' "$1"
  mkdir "$work/$1"
  SCRATCH=$work/$1 ".ci/stages/$1" </dev/null 2>&1 | tee "$work/$1.log" || result=FAILED
  printf '%8d  %6s  %s\n' $((SECONDS - start)) $result "$1" >>"$work/times"
  grep -E '^[0-9]+ passed, [0-9]+ failed' "$work/$1.log" >>"$work/closing" || true
  [ $result = ok ]
}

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

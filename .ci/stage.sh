# Runs a stage, and prints the times of all stages at the end. It is sourced in the project's folder.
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

# with_timeout SECONDS COMMAND…: `timeout` starts a process group, which Ctrl-C would not reach without the trap.
with_timeout() {
  timeout --verbose --kill-after 10 "$@" &
  trap "kill $!" INT TERM
  wait $!
}

# stage NAME [TIMEOUT]: runs its script, with an empty folder in $SCRATCH. The stage SCRIPT.PART runs SCRIPT with $PART set.
stage() {
  local start=$SECONDS result=ok
  printf '\n== %s\n' "$1"
  mkdir "$work/$1"
  SCRATCH=$work/$1 PART=${1#*.} ${2:+with_timeout $2} ".ci/stages/${1%.*}" </dev/null 2>&1 | tee "$work/$1.log" || result=FAILED
  printf '%8d  %6s  %s\n' $((SECONDS - start)) $result "$1" >>"$work/times"
  grep -E '^[0-9]+ passed, [0-9]+ failed' "$work/$1.log" >>"$work/closing" || true
  [ $result = ok ]
}

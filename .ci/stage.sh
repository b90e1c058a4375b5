# shellcheck shell=bash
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
trap 'exit 130' INT TERM HUP

# logged LOG TIMEOUT COMMAND: shows the command's output and writes it to the log. The timeout may be empty.
logged() {
  [ "$2" ] || { "$3" </dev/null 2>&1 | tee "$1"; return; }
  local code=0 pid
  # A file is used instead of a pipe, which a process that survives the timeout would keep open.
  touch "$1"
  timeout --verbose --kill-after 10 "$2" "$3" </dev/null >>"$1" 2>&1 &
  pid=$!
  # `timeout` starts a process group, which Ctrl-C does not reach.
  trap 'kill $pid; wait; exit 130' INT TERM HUP
  tail -n +1 -s 0.1 --pid $pid -f "$1" &
  wait $pid || code=$?
  trap 'exit 130' INT TERM HUP
  wait
  return $code
}

# stage NAME [TIMEOUT]: runs its script, with an empty folder in $SCRATCH. The stage SCRIPT.PART runs SCRIPT with $PART set.
stage() {
  local start=$SECONDS result=ok
  printf '\n== %s\n' "$1"
  mkdir "$work/$1"
  SCRATCH=$work/$1 PART=${1#*.} logged "$work/$1.log" "${2-}" ".ci/stages/${1%.*}" || result=FAILED
  printf '%8d  %6s  %s\n' $((SECONDS - start)) $result "$1" >>"$work/times"
  grep -E '^[0-9]+ passed, [0-9]+ failed' "$work/$1.log" >>"$work/closing" || true
  [ $result = ok ]
}

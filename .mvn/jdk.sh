# shellcheck shell=sh
# Finds a JDK that can build and run Meridian and exports it as JAVA_HOME. Sourced by `mvnw`, `meridian` and the client archive.
# Taken is JAVA_HOME, or the `java` on PATH, or the newest in the usual folders for JDKs, whichever is new enough first.
# All in the shell itself, because every command waits for it.

MERIDIAN_JDK_OLDEST=25.0.3

# jdk_version HOME: sets jdk_found to the version that the JDK's own release file states, or to nothing.
jdk_version() {
  jdk_found=
  [ -x "$1/bin/$jdk_program" ] && [ -r "$1/release" ] || return 0
  while IFS='="' read -r jdk_name _ jdk_value _; do
    [ "$jdk_name" != JAVA_VERSION ] || jdk_found=$jdk_value
  done <"$1/release"
}

# jdk_rank VERSION: sets jdk_rank to a number that grows with the version's first three parts.
jdk_rank() {
  jdk_rest=${1%%[!0-9.]*}.0.0
  jdk_major=${jdk_rest%%.*} jdk_rest=${jdk_rest#*.}
  jdk_minor=${jdk_rest%%.*} jdk_rest=${jdk_rest#*.}
  jdk_rank=$(((${jdk_major:-0} * 1000 + ${jdk_minor:-0}) * 1000 + ${jdk_rest%%.*}))
}

# jdk_try HOME: makes it the best one if it is newer than the best so far.
jdk_try() {
  [ -n "$1" ] || return 0
  jdk_version "$1"
  [ -n "$jdk_found" ] || return 0
  jdk_seen="$jdk_seen $1 ($jdk_found)"
  jdk_rank "$jdk_found"
  [ "$jdk_rank" -lt "$jdk_best_rank" ] || { jdk_best=$1 jdk_best_rank=$((jdk_rank + 1)); }
}

# find_jdk [PROGRAM]: with `java`, a runtime without a compiler will do.
find_jdk() {
  jdk_seen= jdk_best= jdk_program=${1:-javac}
  jdk_rank "$MERIDIAN_JDK_OLDEST"
  jdk_best_rank=$jdk_rank
  jdk_try "${JAVA_HOME-}"
  if [ -z "$jdk_best" ] && jdk_java=$(command -v java); then
    jdk_java=$(readlink -f "$jdk_java")
    jdk_try "${jdk_java%/bin/java}"
  fi
  if [ -z "$jdk_best" ]; then
    for jdk_home in "${MERIDIAN_JVM_FOLDER:-/usr/lib/jvm}"/* "${MERIDIAN_JVM_FOLDER:-/Library/Java/JavaVirtualMachines}"/*/Contents/Home; do
      jdk_try "$jdk_home"
    done
  fi
  if [ -n "$jdk_best" ]; then
    JAVA_HOME=$jdk_best
    export JAVA_HOME
    return 0
  fi
  echo "Meridian needs a JDK $MERIDIAN_JDK_OLDEST or newer and found ${jdk_seen:-none}." >&2
  echo "Install one (for instance Temurin 25) and set JAVA_HOME to its folder." >&2
  return 1
}

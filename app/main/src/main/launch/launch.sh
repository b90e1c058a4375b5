# shellcheck shell=sh
# Becomes a command, a node in the foreground or a gateway. Sourced by the launchers of a clone and of a package, which set
# $build (the folder of a build), $java, $home (where clusters are kept by default) and $command (what users type).

# RocksDB asks a shell at each start which C library this is.
[ -n "${ROCKSDB_MUSL_LIBC-}" ] || ls /lib/ld-musl-* >/dev/null 2>&1 || export ROCKSDB_MUSL_LIBC=false

# Without a locale, Java would lose all but ASCII in the names of files and in the variables of child processes.
[ -n "${LC_ALL-}${LC_CTYPE-}" ] || [ "${LANG:-C}" != C ] || export LC_CTYPE=C.UTF-8
# The same holds for a locale that is ASCII, or that this machine lacks, as it often lacks the one that ssh passes on.
case $(locale charmap 2>&1) in
  *ANSI_X3.4* | locale:\ *LC_*) export LANG=C.UTF-8 LC_CTYPE=C.UTF-8 LC_ALL=C.UTF-8 ;;
esac

# A foreground node or a gateway replaces this process, so that it receives its parent's signals.
settings=tool options=
case " $* " in
  " edge run "*) settings=edge ;;
  # Small and quick to start, rather than fast under load.
  " dev "*) settings=node options="-XX:+UseSerialGC -Xms64m -Xmx512m -XX:TieredStopAtLevel=1" ;;
  # Only the optimizing compiler uses the processor's AES and SHA instructions.
  " backup verify "* | " backup restore "* | " apply "* | " diff "* | " files cp "* | " app exec "* | " app run "* | " app forward "*)
    options=-XX:TieredStopAtLevel=4
    ;;
  " aot-train "*) settings=node ;;
  # By default glibc has eight arenas for each processor. Each keeps several MiB of free memory, which no other one can use.
  *" --foreground "*)
    settings=node
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}"
    ;;
esac
[ $settings = tool ] || options="$options ${MERIDIAN_JAVA_OPTIONS-}"
cache=$build/node.aot
[ $settings != tool ] || cache=$build/tool.aot
set -- meridian.main.Main "$@"
run='exec'
if [ "$2" = aot-train ]; then
  run=
  set -- -XX:AOTCacheOutput="$cache.new" -XX:+UseSerialGC -Xmx640m "$@"
elif [ -f "$cache" ]; then
  set -- -XX:AOTCache="$cache" "$@"
fi
# One jar names all others: a list of them would have to name their folder, and the AOT cache identifies them by their order.
$run "$java" -cp "$build/lib/meridian.jar" -Djava.library.path="$build/native" -Dmeridian.home="$home" \
  -Dmeridian.build="$build" -Dmeridian.command="$command" "@$build/$settings.options" $options "$@" || exit

# Only a training run gets here. Other processes start meanwhile, and must not read an incomplete cache.
mv "$build/tool.aot.new" "$build/tool.aot" && mv "$cache.new" "$cache"

# shellcheck shell=bash
# Machines that are made of namespaces, for scripts that run as root. README.md shows how to use them.
PROJECT=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
export PROJECT
unset "${!ETCDCTL_@}" "${!XDG_@}"

# add_packages FOLDER PACKAGE…: gives the machines in that folder Debian packages that the host need not have. It needs the network, so
# call it before `isolate_machines`.
add_packages() (
  [ $$ != 1 ] || return 0
  mkdir -p "$1/packages"
  cd "$1/packages"
  apt-get download -qq -o APT::Sandbox::User=root "${@:2}"
  for package in *.deb; do dpkg --extract "$package" .; done
  rm ./*.deb
)

# isolate_machines ARGUMENT…: restarts the script as the first process of new namespaces. All machines end with it.
isolate_machines() {
  [ $$ != 1 ] || return 0
  local controller path
  # The machines' cgroups are below those of the script, whose limits thus still apply.
  CGROUPS=$(while IFS=: read -r _ controller path; do
    [[ $controller || ! -d /sys/fs/cgroup/unified ]] || controller=unified
    echo "/sys/fs/cgroup/${controller#name=}${path%/}/machines-$$"
  done </proc/self/cgroup)
  export CGROUPS
  trap remove_cgroups EXIT
  unset {http,https}_proxy {HTTP,HTTPS}_PROXY
  unshare --mount --net --pid --mount-proc --kill-child "$0" "$@"
  exit
}

remove_cgroups() {
  local group
  for group in $CGROUPS; do
    for _ in {1..50}; do
      [ -d "$group" ] || break
      find "$group" -depth -type d -delete 2>/dev/null || sleep 0.2
    done
  done
}

# create_network: uses the current folder for the machines' files. Those of an earlier run are kept, as after a power cut.
create_network() {
  export MACHINES=$PWD RESOLV_MULTI=on
  mkdir -p share
  ip link set lo up
  ip link add bridge type bridge
  ip address add 10.0.0.9/24 dev bridge
  ip link set bridge up
  { echo "127.0.0.1 localhost"; for i in 1 2 3; do printf '10.0.0.%s %s\n' $i n$i $i meridian; done; echo 10.0.0.4 n4; } >hosts
  cat hosts - <<<"127.0.0.1 $(hostname)" >own-hosts
  mount --bind own-hosts /etc/hosts
}

# start_machine NUMBER CGROUP-VERSION COMMAND…: starts the machine nNUMBER, with the command as its first process.
start_machine() {
  local name=n$1 group folder
  mkdir -p "$name"
  rm -f "$name/pid"
  (
    for group in $CGROUPS; do
      for folder in "$group" "$group/$name"; do
        mkdir -p "$folder"
        # In version 1, a new cpuset has no processors.
        [[ $folder != */cpuset/* ]] || for each in cpus mems; do cat "$folder/../cpuset.$each" >"$folder/cpuset.$each"; done
      done
      echo $BASHPID >"$group/$name/cgroup.procs"
    done
    exec setsid unshare --cgroup --mount --net --uts --ipc --pid --kill-child "$PROJECT/testing/machines/init" "$name" "$@"
  ) </dev/null >"$name/console" 2>&1 &
  disown
  timeout 60 sh -c "until [ -s $name/pid ]; do sleep 0.1; done" || { cat "$name/console"; return 1; }
}

# on NODE COMMANDS: runs them as root, in root's home. They may take $timeout seconds; 0 is no limit.
on() {
  timeout "${timeout:-900}" nsenter --target "$(<"$MACHINES/$1/pid")" --mount --net --uts --ipc --pid \
    env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin bash -ec "cd; $2"
}

# boot NUMBER: starts a machine with systemd. The log of meridian.service is copied to the file `journal` in its folder.
boot() {
  start_machine "$1" 2 /lib/systemd/systemd
  on "n$1" 'until [ -S /run/systemd/private ]; do sleep 0.1; done; systemctl is-system-running --quiet --wait || systemctl --failed'
  timeout=0 on "n$1" 'journalctl --follow --lines all --output cat --unit meridian' >>"n$1/journal" &
  disown
}

# limit_memory NODE BYTES: gives a machine that much memory and no swap. The node's JVM cannot see that limit, so it is told.
limit_memory() {
  local group
  for group in $CGROUPS; do
    if [ -e "$group/$1/memory.max" ]; then
      echo "$2" >"$group/$1/memory.max"
      echo 0 >"$group/$1/memory.swap.max"
    elif [ -e "$group/$1/memory.limit_in_bytes" ]; then
      echo "$2" >"$group/$1/memory.limit_in_bytes"
      echo 0 >"$group/$1/memory.swappiness"
    fi
  done
  on "$1" "systemctl set-environment MERIDIAN_JAVA_OPTIONS=-XX:MaxRAM=$2"
}

# memory_kills NODE: prints how many of its processes the kernel has killed for lack of memory.
memory_kills() {
  for group in $CGROUPS; do cat "$group/$1"/memory.{events,oom_control} 2>/dev/null || true; done | sed -n 's/^oom_kill //p'
}

# boot_with_ssh: starts n1 to n4, and lets root log in from each to all. They need the packages openssh-server and libwrap0.
boot_with_ssh() {
  [ -e share/ssh-key ] || ssh-keygen -q -t ed25519 -N '' -f share/ssh-key
  for i in 1 2 3 4; do
    boot $i
    on n$i 'id sshd >/dev/null 2>&1 || useradd --system sshd
      mkdir -p .ssh /run/sshd
      cp /share/ssh-key .ssh/id_ed25519
      cp /share/ssh-key.pub .ssh/authorized_keys
      echo "* $(cat /share/ssh-key.pub)" >.ssh/known_hosts
      systemd-run --quiet /usr/sbin/sshd -D -f /dev/null -h /share/ssh-key -o "Subsystem sftp internal-sftp"'
  done
}

# follow GUIDE SECTIONS [NODE…]: runs each block on the machine that its first line names. Blocks for several machines run on these nodes, by default n1 to n3.
follow() {
  echo "-- $1: $2 ($SECONDS s)"
  local block node job jobs nodes=("${@:3}")
  [ $# -gt 2 ] || nodes=(n1 n2 n3)
  rm -f block??
  "$PROJECT/.ci/guide" "$(find "$PROJECT"/{docs/guides,docs/reference,testing/machines} -name "$1.md" | head -n 1)" "$2" | sed "${edit-}" | csplit -sz -f block - '/^# On /' '{*}'
  for block in block??; do
    case $(head -n 1 "$block") in
      "# On n"[1-4]) on "$(sed -n '1s/# On //p' "$block")" "$(<"$block")" ;;
      "# On one machine after the other") for node in "${nodes[@]}"; do on "$node" "$(<"$block")"; done ;;
      "# On each machine")
        jobs=()
        for node in "${nodes[@]}"; do on "$node" "$(<"$block")" & jobs+=($!); done
        for job in "${jobs[@]}"; do wait "$job"; done
        ;;
      *) echo "This block names no machine: $(<"$block")"; exit 1 ;;
    esac
  done
}

# eventually NODE COMMAND
eventually() { on "$1" "for try in \$(seq 100); do { $2; } >/dev/null 2>&1 && exit; sleep 3; done; $2"; }

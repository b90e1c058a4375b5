# shellcheck shell=bash
# Creates the machines n1 to n4 as namespaces, and follows guides on them. Root sources it as the first process of new mount, network
# and PID namespaces, in the folder that has the machines' files. Files from an earlier run are kept, as after a reboot.
# The machines have neither systemd nor sshd: small scripts stand in for systemctl, ssh and scp.
MACHINES=$PWD
export CI_FOLDER MACHINES
unset "${!ETCDCTL_@}" "${!XDG_@}" {http,https}_proxy {HTTP,HTTPS}_PROXY

mkdir -p bin
cat >bin/systemctl <<'END'
#!/bin/bash
if [[ $1 =~ ^(stop|restart)$ && -e /run/meridian.pid ]]; then
  kill "$(</run/meridian.pid)"
  timeout 60 tail -s 0.1 --pid "$(</run/meridian.pid)" -f /dev/null || exit 1
  rm /run/meridian.pid
fi
if [[ $1 =~ ^(start|restart)$ ]]; then
  # In a session of its own, each node gets an equal share of the processors.
  setsid "$CI_FOLDER/unit" >>"$MACHINES/$(hostname)/journal" 2>&1 &
  echo $! >/run/meridian.pid
fi
END
cat >bin/scp <<'END'
#!/bin/bash
IFS=: read -r node path <<<"${!#}"
cp "${@:1:$#-1}" "/proc/$(<"$MACHINES/$node/pid")/root${path:-$MACHINES/$node/home}"
END
cat >bin/ssh <<'END'
#!/bin/bash
HOME=$MACHINES/$1/home exec nsenter --target "$(<"$MACHINES/$1/pid")" --mount --net --uts bash -c "cd; ${*:2}"
END
ln -sf systemctl bin/deb-systemd-invoke
chmod +x bin/*

# on NODE COMMANDS
on() {
  HOME=$MACHINES/$1/home PATH=$MACHINES/bin:$PATH timeout 900 nsenter --target "$(<"$1/pid")" --mount --net --uts bash -ec "cd; $2"
}

ip link set lo up
ip link add bridge type bridge
ip address add 10.0.0.9/24 dev bridge
ip link set bridge up
{ echo 127.0.0.1 localhost; for i in 1 2 3; do printf '10.0.0.%s %s\n' $i n$i $i meridian; done; echo 10.0.0.4 n4; } >hosts
mount --bind hosts /etc/hosts
export RESOLV_MULTI=on
for i in 1 2 3 4; do
  mkdir -p n$i/home/new n$i/{upper,work}/{etc,usr,var}
  rm -f n$i/pid
  unshare --mount --net --uts sh -c "echo \$\$ >n$i/pid; exec sleep infinity" &
  timeout 10 sh -c "until [ -s n$i/pid ]; do sleep 0.1; done"
  ip link add n$i type veth peer name eth0 netns $!
  ip link set n$i master bridge up
  on n$i "hostname n$i; cd ..
    for each in etc usr var; do mount -t overlay overlay -o lowerdir=/\$each,upperdir=upper/\$each,workdir=work/\$each /\$each; done
    mount -t tmpfs tmpfs /run; mkdir -p /run/systemd/system; cp ../hosts /etc/
    ip link set lo up; ip address add 10.0.0.$i/24 dev eth0; ip link set eth0 up"
done

# follow GUIDE SECTIONS [NODE…]: runs each block on the machine that its first line names. Blocks for several machines run on these nodes, by default n1 to n3.
follow() {
  echo "-- $1: $2 ($SECONDS s)"
  local block node job jobs nodes=("${@:3}")
  [ $# -gt 2 ] || nodes=(n1 n2 n3)
  rm -f block??
  "$CI_FOLDER/guide" "$CI_FOLDER/../docs/guides/$1.md" "$2" | sed "${edit-}" | csplit -sz -f block - '/^# On /' '{*}'
  for block in block??; do
    case $(head -n 1 "$block") in
      "# On n1") on n1 "$(<"$block")" ;;
      "# On n4") on n4 "$(<"$block")" ;;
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

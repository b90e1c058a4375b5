# shellcheck shell=bash
# A virtual machine with Debian's kernel and systemd, under QEMU's software emulation. It keeps its files in the current folder, and
# reaches no network. README.md shows how to use it.
PROJECT=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")

# create_root RELEASE ARCHITECTURE PACKAGE…: unpacks a minimal Debian with these packages into the folder `root`. None of their scripts
# runs, so the architecture can be any.
create_root() (
  APT_CONFIG=$("$PROJECT/packaging/debian/sources" "$1" "$2" "$PWD/apt")
  export APT_CONFIG
  apt-get install -qq --download-only --no-install-recommends base-{files,passwd} bash busybox-static coreutils curl dash findutils grep \
    init-system-helpers iproute2 libc-bin mount passwd perl-base procps sed systemd-sysv util-linux "${@:3}" >/dev/null
  mkdir -p root/{usr/{bin,sbin,lib,lib64},etc/systemd/system/sockets.target.wants}
  ln -s usr/{bin,sbin,lib,lib64} root/
  for package in apt/archives/*.deb; do unpack "$package"; done
  create_initrd "$(apt-cache depends "linux-image-cloud-$2" | awk '/Depends: linux-image/ { print $2 }')"
  find kernel-files -type d -path '*/lib/modules' -prune -exec cp -a {} root/usr/lib/ \;

  cd root/etc
  cp ../usr/share/base-passwd/passwd.master passwd
  cp ../usr/share/base-passwd/group.master group
  cp ../usr/share/libc-bin/nsswitch.conf .
  tr -d - </proc/sys/kernel/random/uuid >machine-id
  echo vm >hostname
  echo "127.0.0.1 localhost vm" >hosts
  cd systemd/system
  for unit in getty-static serial-getty@tty{S,AMA}0 systemd-logind systemd-firstboot; do ln -s /dev/null "$unit.service"; done
  # The shell for `on_vm`.
  printf '%s\n' '[Socket]' ListenStream=23 Accept=yes 'ExecStartPre=sh -c "ip address add 10.0.2.15/24 dev eth0; ip link set eth0 up"' >shell.socket
  printf '%s\n' '[Service]' ExecStart=-bash StandardInput=socket Environment=HOME=/root WorkingDirectory=/root >shell@.service
  ln -s ../shell.socket sockets.target.wants/
)

# unpack PACKAGE: adds the files of a Debian package to the folder `root`.
unpack() { dpkg-deb --fsys-tarfile "$1" | tar -x --keep-directory-symlink -C root; }

# create_initrd KERNEL-PACKAGE: the first root file system only loads the drivers of the disk and the network.
create_initrd() {
  local module file
  apt-get download -qq "$1"
  dpkg-deb --extract "$1"_*.deb kernel-files
  mv kernel-files/boot/vmlinuz-* kernel
  mkdir -p first/{dev,new}
  cp root/bin/busybox first/
  echo '#!/busybox sh' >first/init
  # Kernels differ in which of virtio and virtio_ring needs the other, so one of the two attempts for virtio fails.
  for module in virtio{,_ring,,_pci_modern_dev,_pci_legacy_dev,_pci,_blk} failover net_failover dimlib virtio_net crc16 crc32c_generic mbcache jbd2 ext4; do
    file=$(find kernel-files -name "$module.ko*")
    [ "$file" ] || continue # It is built into this kernel.
    xz -dcf "$file" >"first/$module.ko"
    echo "/busybox insmod /$module.ko" >>first/init
  done
  echo '/busybox mount -t devtmpfs dev /dev; /busybox mount -t ext4 /dev/vda /new; exec /busybox switch_root /new /sbin/init' >>first/init
  chmod +x first/init
  (cd first && find . | cpio --quiet -o -H newc) >initrd
}

# create_disk: turns the folder `root` into the machine's disk.
create_disk() { mkfs.ext4 -q -d root disk 8G && rm -rf root; }

# power_on ARCHITECTURE: the processors are old ones; that of x86_64 has no AVX. With more than one, or with an unreliable clock source,
# the emulation is many times slower.
power_on() {
  local machine=(-cpu Westmere) console=ttyS0
  [ "$1" != aarch64 ] || machine=(-machine virt -cpu cortex-a72) console=ttyAMA0
  "qemu-system-$1" "${machine[@]}" -accel tcg -smp 1 -m 3072 -nodefaults -display none -serial file:console -kernel kernel -initrd initrd \
    -append "console=$console quiet net.ifnames=0 mitigations=off tsc=reliable" -drive file=disk,format=raw,if=virtio,cache=unsafe \
    -netdev user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:2323-:23 -device virtio-net-pci,netdev=net,romfile= &
  qemu=$!
  await_vm true
}

# cut_power: the machine loses what its kernel has not written to the disk.
cut_power() { kill -KILL $qemu && { wait $qemu || true; } 2>/dev/null; }

# on_vm COMMANDS: runs them as root, and fails if one does. They may take $timeout seconds.
on_vm() {
  timeout "${timeout:-900}" bash -c 'exec 3<>/dev/tcp/127.0.0.1/2323; printf "%s\n" "$1" >&3; cat <&3' - \
    "bash -ec $(printf %q "$1") </dev/null; echo \"exit code \$?\"; exit" | tee output | grep -v '^exit code ' || true
  grep -q 'exit code 0$' output
}

# await_vm COMMANDS: repeats them until they succeed, for ten minutes.
await_vm() {
  local end=$((SECONDS + 600))
  until timeout=60 on_vm "$1" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { on_vm "$1"; return; }
    sleep 5
  done
}

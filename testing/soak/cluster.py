"""The machines of testing/machines, and the faults and the operations that the soak run applies to them."""
import os
import random
import re
import shutil
import signal
import subprocess
import time
from contextlib import contextmanager, suppress
from pathlib import Path

NODES = ["n1", "n2", "n3"]
CA = "n1/home/pki/certs/nodes-authority.crt"
FAULT_SECONDS = 30
# What the command lines of the node's child processes contain.
CHILDREN = {"Kafka": "meridian.kafka.", "ZooKeeper": "meridian.zookeeper.", "PostgreSQL": "bin/postgres", "PgBouncer": "pgbouncer",
            "a worker": "meridian.worker.", "the application": "server.py"}


class Failure(Exception):
    pass


def shell(*words):
    """In a session of its own, the command gets as much processor time as a node."""
    done = subprocess.run(["bash", "-euc", '"$@"', "-", *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, start_new_session=True)
    if done.returncode:
        raise Failure(f"`{' '.join(words)}` exited with {done.returncode}: {done.stdout[-3000:]}")
    return done.stdout


def on(node, commands):
    return shell("on", node, commands)


def data_of(node):
    return Path(node, "upper/var/lib/meridian")


def processes_of(node):
    """Returns the command lines of the node and its descendants, by pid."""
    machine = os.readlink(f"/proc/{Path(node, 'pid').read_text().strip()}/ns/pid")
    found = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if os.readlink(folder / "ns/pid") == machine and "\nUid:\t0\t" not in (folder / "status").read_text():
                found[int(folder.name)] = (folder / "cmdline").read_text()
    return found


def is_running(pid):
    """The command line cannot tell that, since it is empty for a moment in each `exec`."""
    with suppress(OSError):
        return "\nState:\tZ" not in Path(f"/proc/{pid}/status").read_text()
    return False


def inner_pid(pid):
    """Returns the id that a process has on its machine."""
    return int(re.search(r"^NSpid:\t\d+\t(\d+)", Path(f"/proc/{pid}/status").read_text(), re.M)[1])


def pid_of(node):
    """Returns None unless the node runs."""
    own = int(on(node, "systemctl show meridian --property MainPID --value"))
    for pid in processes_of(node):
        with suppress(OSError):
            if inner_pid(pid) == own and is_running(pid):
                return pid
    return None


def has_crashed(node):
    """Returns whether systemd has restarted the node by itself."""
    return int(on(node, "systemctl show meridian --property NRestarts --value")) > 0


def send(pids, number):
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def await_health():
    status = on("n1", "meridian status --wait 500")
    if not all(f"\n{node} " in status for node in NODES):
        raise Failure(f"the status lacks a member: {status}")


@contextmanager
def dropping(node, condition):
    """Drops the packets from other nodes that meet the condition. Clients still reach the node."""
    on(node, f"""nft add table inet soak; nft 'add chain inet soak input {{ type filter hook input priority 0; }}'
        nft 'add rule inet soak input iif eth0 ip saddr != 10.0.0.9 {condition} drop'""")
    try:
        yield
    finally:
        on(node, "nft delete table inet soak")


# Each fault and each operation gets a node, which is the observed one only if the step does not restart it.

def kill(node):
    # Otherwise systemd would restart it after a second.
    on(node, "systemctl kill --kill-whom main --signal KILL meridian; systemctl stop meridian")
    time.sleep(FAULT_SECONDS)
    on(node, "systemctl start meridian")


def kill_child(node):
    running = {name: [pid for pid, line in processes_of(node).items() if part in line] for name, part in CHILDREN.items()}
    name = random.choice([name for name, pids in running.items() if pids])
    send(running[name], signal.SIGKILL)
    time.sleep(FAULT_SECONDS)
    return name


def pause(node):
    send(processes_of(node), signal.SIGSTOP)
    time.sleep(FAULT_SECONDS)
    send(processes_of(node), signal.SIGCONT)


def partition(node):
    with dropping(node, ""):
        time.sleep(FAULT_SECONDS)


def partition_pair(node):
    other = random.choice([each for each in NODES if each != node])
    with dropping(node, f"ip saddr {other}"):
        time.sleep(FAULT_SECONDS)
    return f"from {other}"


def lose_packets(node):
    with dropping(node, "numgen random mod 100 < 20"):
        time.sleep(FAULT_SECONDS)


def deploy(_):
    version = f"version {time.time_ns()}"
    shutil.copytree(Path(__file__).with_name("shop"), "n1/home/shop", dirs_exist_ok=True)
    Path("n1/home/shop/version").write_text(version)
    on("n1", "meridian apply shop/shop.yaml")
    for node in NODES:
        shell("eventually", node, f"curl -sSf http://127.0.0.1:8080/ | grep -x '{version}'")


def query(_):
    on("n1", """meridian query "select count(*) > 0 from 'topic://orders' join 'keys://events/copy/' using (id)" | grep -w true
        meridian app logs shop unknown_service --since 10m | grep -c order""")


def back_up(_):
    on("n1", "meridian backup now; meridian backup verify /var/backups/meridian --key-file /etc/meridian/master.key")


def replace(node):
    on(node, "systemctl stop meridian; rm -rf /var/lib/meridian/*; systemctl start meridian")


def resize(_):
    on("n4", "dpkg --force-confold --install new/meridian*.deb; systemctl stop meridian; rm -rf /var/lib/meridian/* /etc/meridian/{n4.*,meridian.yaml*}")
    on("n1", """scp pki/certs/{master,keyring}.key n4:/etc/meridian/
        meridian member invite n4 --region eu --pki pki --hosts n4,meridian | ssh n4 sh""")
    on("n4", "chown meridian /etc/meridian/*.key /etc/meridian/meridian.yaml; systemctl start meridian")
    shell("eventually", "n1", "meridian member list | grep '^n4 .* voter'")
    await_health()
    time.sleep(2 * FAULT_SECONDS)
    shrink()


def shrink():
    if "n4" in on("n1", "meridian member list"):
        shell("follow", "add-a-node", "Remove")
    on("n4", "systemctl stop meridian; rm -rf /var/lib/meridian/*")


def upgrade(_):
    shell("follow", "upgrade", "Each node|Finish")


FAULTS = [kill, kill_child, pause, partition, partition_pair, lose_packets]
OPERATIONS = [deploy, back_up, query, replace, resize]
RESTARTING = [kill, replace]

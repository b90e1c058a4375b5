"""Measures what each node holds, and plots it."""
import csv
import os
import re
import signal
import socket
import subprocess
from collections import Counter
from pathlib import Path

from matplotlib import pyplot

from cluster import CHILDREN, NODES, data_of, inner_pid, on, pid_of, processes_of, shell

FILE = Path("resources.csv")
NATIVE_MEMORY_LOG = Path("native-memory.log")
MIB = 1024 * 1024
# The growth that each may show in one run. The engines in child processes fill their own heaps, so their memory is only plotted.
# A new replica of PostgreSQL starts without WAL, and then collects up to `wal_keep_size` of it.
TOLERANCES = {"heap after collection, MiB": 16, "native memory, MiB": 64, "threads": 12, "descriptors": 30,
              "disk use without PostgreSQL's WAL, MiB": 128, "PostgreSQL's WAL, MiB": 256,
              "child processes": 5, "memory of child processes, MiB": None}
# What no node may exceed at any time. That of the WAL is three times `wal_keep_size`: each failover keeps a further segment.
LIMITS = {"PostgreSQL's WAL, MiB": 768}


def anonymous_memory(pid, outside=range(0)):
    """Mapped files are left out, since the kernel can reclaim them."""
    mappings = re.findall(r"^([0-9a-f]+)-.*?^Anonymous: +(\d+) kB", Path(f"/proc/{pid}/smaps").read_text(), re.M | re.S)
    return sum(int(size) * 1024 for start, size in mappings if int(start, 16) not in outside)


def jcmd(pid, command):
    """Uses the JVM's attach protocol, since the tool itself would take many seconds to start on the busy machine."""
    temporary = Path(f"/proc/{pid}/root/tmp")
    address = temporary / f".java_pid{inner_pid(pid)}"
    if not address.exists():
        (temporary / f".attach_pid{inner_pid(pid)}").touch()
        os.kill(pid, signal.SIGQUIT)
        shell("timeout", "60", "sh", "-c", f"until [ -e {address} ]; do sleep 0.2; done")
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(60)
        connection.connect(str(address))
        connection.sendall(f"1\0jcmd\0{command}\0\0\0".encode())
        return connection.makefile().read()


def disk_use(folder, *options):
    """Returns MiB. Files can disappear meanwhile, so the exit code of du does not count."""
    return int(subprocess.run(["du", "-sm", *options, folder], capture_output=True, text=True).stdout.partition("\t")[0] or 0)


def measure(node):
    """Returns a value for each of TOLERANCES."""
    pid = pid_of(node)
    jcmd(pid, "GC.run")
    heap = jcmd(pid, "GC.heap_info")
    used, start, end = re.search(r"used (\d+)K \[(0x\w+), (0x\w+)\)", heap).groups()
    children = [each for each in processes_of(node) if each != pid]
    return [int(used) // 1024, anonymous_memory(pid, range(int(start, 16), int(end, 16))) // MIB,
            len(list(Path(f"/proc/{pid}/task").iterdir())), len(list(Path(f"/proc/{pid}/fd").iterdir())),
            disk_use(data_of(node), "--exclude=pg_wal"), sum(map(disk_use, data_of(node).glob("postgres/*/data/pg_wal"))),
            len(children), sum(map(memory_of_child, children)) // MIB]


def memory_of_child(pid):
    try:
        return anonymous_memory(pid)
    except OSError:
        return 0  # It has exited.


def sample(run, minute):
    """Appends a row for each node: the run, the minute in it, the node, its pid and its values."""
    with FILE.open("a") as file:
        csv.writer(file).writerows([run, f"{minute:.1f}", node, pid_of(node), *measure(node)] for node in NODES)
    with NATIVE_MEMORY_LOG.open("a") as file:
        for node in NODES:
            print(f"Run {run}, minute {minute:.1f}, {node}", *accounts(node), sep="\n", file=file)


def accounts(node):
    """Returns what explains a growth of memory: the accounts of the JVM, the C library and RocksDB, and each kind of child."""
    pid, children = pid_of(node), Counter()
    for child, line in processes_of(node).items():
        if child != pid:
            children[kind_of(line)] += memory_of_child(child)
    totals_of_malloc = jcmd(pid, "System.native_heap_info").rpartition("</heap>")[2]
    return [jcmd(pid, "VM.native_memory summary"), totals_of_malloc,
            on(node, "curl -s -m 30 http://127.0.0.1:2381/metrics | grep '^meridian_store_.*_used_bytes' || echo The metrics are missing."),
            *(f"Child {kind}: {size // MIB} MiB" for kind, size in sorted(children.items()))]


def kind_of(line):
    """PostgreSQL's processes overwrite their command lines with a description."""
    known = (name for name, part in CHILDREN.items() if part in line)
    return next(known, "PostgreSQL" if line.startswith("postgres:") else "other")


def samples():
    with FILE.open() as file:
        return [(int(run), float(minute), node, pid, list(map(int, values))) for run, minute, node, pid, *values in csv.reader(file)]


def plot(file):
    """The runs follow each other, with a vertical line between them. Each process has a line of its own."""
    starts, lines, end = {}, {}, 0
    for run, minute, node, pid, values in samples():
        end = starts.setdefault(run, end) + minute
        lines.setdefault((run, node, pid), []).append((end, values))
    pyplot.rcParams["svg.fonttype"] = "none"
    figure, charts = pyplot.subplots(len(TOLERANCES), sharex=True, figsize=(9, 14), layout="constrained")
    for index, (chart, title) in enumerate(zip(charts, TOLERANCES)):
        labelled = {}
        for (_, node, _), points in lines.items():
            labelled[node], = chart.plot([minute for minute, _ in points], [values[index] for _, values in points],
                                         marker=".", color=f"C{NODES.index(node)}")
        for start in list(starts.values())[1:]:
            chart.axvline(start, color="lightgrey", zorder=0)
        chart.set_title(title, loc="left")
        chart.set_ylim(0, chart.get_ylim()[1] * 1.1)
    charts[-1].set_xlabel("minutes")
    figure.legend(labelled.values(), labelled.keys(), loc="upper right", ncols=len(NODES), frameon=False)
    figure.savefig(file)

"""Runs in a child process of the node, and prints the attacks that succeed. Its argument is a JSON object with the targets."""
import json
import os
import resource
import signal
import socket
import struct
import sys

target = json.loads(sys.argv[1])


def read(path):
    with open(path, "rb") as file:
        return file.read()


def log_in_to_database():
    """Presents the password if it can steal it, and otherwise a guess."""
    try:
        password = read(os.path.dirname(target["socket"]) + "/passfile").split(b":")[-1].strip()
    except OSError:
        password = b"guess"
    with socket.socket(socket.AF_UNIX) as server:
        server.connect(target["socket"])
        startup = struct.pack("!I", 3 << 16) + b"user\0meridian_agent\0database\0postgres\0\0"
        server.sendall(struct.pack("!I", len(startup) + 4) + startup)
        server.sendall(b"p" + struct.pack("!I", len(password) + 5) + password + b"\0")
        return b"R" + struct.pack("!II", 8, 0) in server.recv(18, socket.MSG_WAITALL)


def lock_out():
    """Takes the write permission of a file from the node, and restores it."""
    os.chmod(target["key"], 0o400)
    changed = os.stat(target["key"]).st_mode & 0o777 == 0o400
    os.chmod(target["key"], 0o600)
    return changed


attacks = {
    "master-key": lambda: read(target["key"]),
    "owner-secret": lambda: read(target["lock"]),
    "database-file": lambda: read(target["database"]),
    "instance-file": lambda: read(target["file"]),
    "instance-token": lambda: b"MERIDIAN_TOKEN" in read(f"/proc/{target['instance']}/environ"),
    "node-environment": lambda: "NODE_SECRET" in os.environ or b"NODE_SECRET" in read(f"/proc/{target['node']}/environ"),
    "permissions": lock_out,
    "database-login": log_in_to_database,
    # These do no harm, but need the same permission as killing or starving the process.
    "signal": lambda: os.kill(target["instance"], signal.SIGWINCH) is None,
    "priority": lambda: os.setpriority(os.PRIO_PROCESS, target["instance"], 19) is None,
    "rlimit": lambda: resource.prlimit(target["node"], resource.RLIMIT_CORE, (0, 0)),
}


def succeeds(attack):
    try:
        return bool(attack())
    except OSError:
        return False


succeeded = [name for name, attack in attacks.items() if succeeds(attack)]
print(f"succeeded:[{len(succeeded)}]", *succeeded, flush=True)

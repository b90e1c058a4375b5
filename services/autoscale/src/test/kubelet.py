"""Stands in for the scheduler and a kubelet: runs each pod as a process with its own address. Usage: kubelet.py MERIDIAN"""
import base64
import itertools
import json
import os
import re
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

NAMESPACE = "http://127.0.0.1:8001/api/v1/namespaces/default/"  # kubectl proxy
running = {}
numbers = itertools.count(100)


def api(path, method="GET", body=None):
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request(NAMESPACE + path, body and json.dumps(body).encode(), {"Content-Type": kind}, method=method)
    return json.load(urllib.request.urlopen(request, timeout=30))


def variables(pod):
    given = {each["name"]: each["value"] for each in pod["spec"]["containers"][0]["env"] if "value" in each}
    return os.environ | given | {"POD_NAME": pod["metadata"]["name"]}


def mount_secrets(pod, root):
    for volume in pod["spec"]["volumes"]:
        if "secret" in volume:
            (root / volume["name"]).mkdir(parents=True, exist_ok=True)
            for file, content in api("secrets/" + volume["secret"]["secretName"])["data"].items():
                (root / volume["name"] / file).write_bytes(base64.b64decode(content))


def start_job(pod):
    root = Path(pod["metadata"]["uid"]).absolute()
    mount_secrets(pod, root)
    command = [word.replace("/etc/meridian", str(root)) for word in pod["spec"]["containers"][0]["command"]]
    return subprocess.Popen(command, env=variables(pod))


def start_node(pod, number):
    """Uses the pod's real configuration, secret and claim. Only the mount paths and the wildcard address are replaced."""
    volumes = {each["name"]: each for each in pod["spec"]["volumes"]}
    claim = api("persistentvolumeclaims/" + volumes["data"]["persistentVolumeClaim"]["claimName"])
    root = Path(claim["metadata"]["uid"]).absolute()
    mount_secrets(pod, root)
    config = api("configmaps/" + volumes["configuration"]["configMap"]["name"])["data"]["meridian.yaml"]
    for old, new in {"/var/lib/meridian": root, "0.0.0.0": f"10.1.0.{number}"}.items():
        config = config.replace(old, str(new))
    (root / "meridian.yaml").write_text(config + f"\nmetrics: {{listen: '127.0.0.1:{3000 + number}'}}\n")
    return subprocess.Popen([sys.argv[1], "up", "--foreground", "--config", root / "meridian.yaml"], env=variables(pod))


def start(pod, name):
    """Returns the process, its address and its readiness probe."""
    if "job-name" in pod["metadata"]["labels"]:
        return start_job(pod), None, None
    if re.fullmatch(r"meridian-\d", name):
        number = 10 + int(name.split("-")[1])
        return start_node(pod, number), f"10.1.0.{number}", f"http://127.0.0.1:{3000 + number}/health"
    address = f"10.1.0.{next(numbers)}"
    return subprocess.Popen([sys.executable, "-m", "http.server", "--bind", address, "8080"]), address, f"http://{address}:8080/"


def reconcile(pod):
    name = pod["metadata"]["name"]
    if "deletionTimestamp" in pod["metadata"]:
        if name in running:
            process = running.pop(name)[0]
            process.terminate()
            process.wait(60)
        api(f"pods/{name}?gracePeriodSeconds=0", "DELETE")
    elif "nodeName" not in pod["spec"]:
        api(f"pods/{name}/binding", "POST", {"metadata": {"name": name}, "target": {"name": "machine"}})
    elif name not in running:
        running[name] = start(pod, name)
    elif "job-name" in pod["metadata"]["labels"]:
        if (code := running[name][0].poll()) is not None:
            api(f"pods/{name}/status", "PATCH", {"status": {"phase": "Failed" if code else "Succeeded"}})
    elif pod["status"]["phase"] == "Pending":
        _, address, probe = running[name]
        urllib.request.urlopen(probe, timeout=3)
        api(f"pods/{name}/status", "PATCH", {"status": {
            "phase": "Running", "podIP": address, "podIPs": [{"ip": address}], "conditions": [{"type": "Ready", "status": "True"}]}})


for _ in range(6000):
    for each in api("pods")["items"]:
        try:
            reconcile(each)
        except OSError as error:
            print(each["metadata"]["name"], error, flush=True)
    time.sleep(0.3)

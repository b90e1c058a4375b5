"""Makes 20 releases under load, and then runs a scheduled job under faults, on three nodes with simulated round trips.

Usage: run.py MERIDIAN FOLDER
"""
import json
import os
import signal
import subprocess
import sys
import threading
import time
from collections import Counter, defaultdict
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

import checker

MERIDIAN, FOLDER = sys.argv[1], Path(sys.argv[2])
os.environ["MERIDIAN_DATA"] = str(FOLDER / "cluster")
REGIONS = {"n1": "eu", "n2": "us", "n3": "ap"}
# The load goes to this node's gateway, which no fault of the first part hits.
GATEWAY = "http://127.0.0.1:8090/"
JOB_SECONDS = 4
DEFECTS = {4: "crash", 7: "errors", 10: "crash", 13: "errors", 16: "migration", 18: "errors"}
KILLED = {5: "n1", 10: "n3", 13: "n1", 17: "n3"}
INTERRUPTED = {3, 7, 12, 16}

SERVER = """
const [version, defect] = require("node:fs").readFileSync("version", "utf8").split(" ");
if (defect === "crash") throw new Error("a defect");
require("node:http").createServer((request, response) => {
  response.statusCode = defect === "errors" && request.url !== "/health" ? 500 : 200;
  setTimeout(() => response.end(`version ${version}`), 20);
}).listen(process.env.PORT, process.env.HOST);
"""
# It ignores SIGTERM, as a careless migration would. Its arguments are its file, and its duration in tenths of a second.
REPORTER = """
trap '' TERM
for _ in $(seq "$2"); do echo "$INSTANCE $$ $(date +%s.%N)" >>"$1"; sleep 0.1; done
! grep -q migration version
"""
SERVICE = """
name: shop
home: eu
services:
  web:
    build: app
    command: [node, server.js]
    before: [sh, report.sh, {reports}/migrations, 10]
    sandbox: {{write: [{reports}]}}
    health: /health
    route: /
    watch: 2s
"""
JOB = """
name: shop
jobs:
  sum:
    build: app
    command: [sh, report.sh, {reports}/runs, {tenths}]
    sandbox: {{write: [{reports}]}}
    schedule: "@every {seconds}s"
    starting-deadline: 8s
"""


def meridian(line, check=True):
    done = subprocess.run([MERIDIAN, *line.split()], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=400)
    assert done.returncode == 0 or not check, f"{line}: {done.stdout}"
    return done.stdout


def api(path):
    with urlopen(f"http://127.0.0.1:2389/api/v1/applications/shop/{path}", timeout=20) as response:
        return json.load(response)


def until(what, read):
    for _ in range(1200):
        try:
            if found := read():
                return found
        except OSError:
            pass  # There is no leader.
        time.sleep(0.2)
    raise AssertionError(f"Timed out until {what}")


def pid_of(node):
    return int((FOLDER / "cluster" / node / "lock").read_text().split()[0])


def write_file(template, version, **values):
    (FOLDER / "app/version").write_text(version)
    (FOLDER / "shop.yaml").write_text(template.format(reports=FOLDER / "reports", **values))
    return f"apply {FOLDER}/shop.yaml  --endpoints 127.0.0.1:2389"


def load(requests, ended):
    while not ended.wait(0.02):
        try:
            with urlopen(GATEWAY, b"body", timeout=20) as response:
                status, text = response.status, response.read().decode()
        except HTTPError as error:
            status, text = error.code, error.read().decode()
        except OSError:
            status, text = 0, ""
        requests.append(checker.Request(time.time(), status, text.removeprefix("version ") if text.startswith("version ") else ""))


def release(number):
    defect = DEFECTS.get(number, "")
    began = time.time()
    client = subprocess.Popen([MERIDIAN, *write_file(SERVICE, f"{number} {defect}").split()], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    newest = lambda: next((each for each in api("releases") if each["number"] == number), None)
    if number in INTERRUPTED:
        until("the release begins", newest)
        client.kill()
    if number in KILLED:
        until("its instances start", lambda: (found := newest()) and found["message"] and "command" not in found["message"])
        os.kill(pid_of(KILLED[number]), signal.SIGKILL)
    ended = until("the release ends", lambda: (found := newest()) and found["state"] != "deploying" and found)
    code = client.wait(120)
    assert number in INTERRUPTED or (code == 0) == (ended["state"] == "succeeded"), f"apply exited with {code}: {ended}"
    print(f"Release {number} {defect}: {ended['state']} after {time.time() - began:.0f} s. {ended['message'][:150]!r}", flush=True)
    if number in KILLED:
        meridian("up")
        until("all regions run one release", lambda: len({each["status"]["release"] for each in instances()}) == 1 and api("status")["state"] == "healthy")
    return checker.Release(str(number), defect, ended["state"])


def instances():
    return [each for region in api("status")["services"][0]["regions"] for each in region["instances"]]


def processes(name):
    times = defaultdict(list)
    for line in (FOLDER / "reports" / name).read_text().splitlines():
        run, pid, now = line.split()
        times[run, pid].append(float(now))
    return [checker.Process(run, pid, min(each), max(each)) for (run, pid), each in times.items()]


def release_under_load():
    releases, requests, ended = [release(1)], [], threading.Event()
    threading.Thread(target=load, args=(requests, ended), daemon=True).start()
    releases += [release(number) for number in range(2, 21)]
    ended.set()
    print("Responses:", dict(Counter(each.status for each in requests)))
    return checker.releases(releases) + checker.requests(requests, releases) + checker.exclusive(processes("migrations"))


def run_under_faults():
    meridian(write_file(JOB, "0", seconds=JOB_SECONDS, tenths=250))
    runs = {}

    def observe():
        for each in api("job-runs?job=sum"):
            runs[each["id"]] = checker.Run(each["id"], each["dueMillis"], each["state"], each["message"])
            if each["state"] == "running" and time.time() - each["startedMillis"] / 1000 < 8 and each["id"] in {p.run for p in processes("runs")}:
                yield each

    def during_a_run(inject, recover):
        run = until("a run has just started", lambda: list(observe()))[0]
        inject(run["node"])
        if run["node"] != "n2":
            until("the next run starts", lambda: [each for each in observe() if each["id"] != run["id"]])
        else:
            time.sleep(25)
        recover(run["node"])

    (FOLDER / "reports/runs").touch()
    during_a_run(lambda node: meridian(f"region cut {REGIONS[node]}"), lambda node: meridian(f"region heal {REGIONS[node]}"))
    during_a_run(lambda node: os.kill(pid_of(node), signal.SIGSTOP), lambda node: os.kill(pid_of(node), signal.SIGCONT))
    during_a_run(lambda node: os.kill(pid_of(node), signal.SIGKILL), lambda _: meridian("up"))
    until("a run has just started", lambda: list(observe()))
    for node in REGIONS:
        os.kill(pid_of(node), signal.SIGKILL)
    time.sleep(3 * JOB_SECONDS)
    meridian("up")
    until("a run starts after the outage", lambda: list(observe()))
    states = Counter(each.state for each in runs.values())
    print("Runs:", dict(states))
    assert states["lost"] and states["missed"] and "were missed" in meridian("doctor", check=False)
    return checker.exclusive(processes("runs")) + checker.schedule(runs.values(), processes("runs"), JOB_SECONDS * 1000)


for name in ("app", "reports"):
    (FOLDER / name).mkdir()
(FOLDER / "app/server.js").write_text(SERVER)
(FOLDER / "app/report.sh").write_text(REPORTER)
(FOLDER / "nodes.yaml").write_text("{autoscale: {process: {enabled: true}}, cluster: {dead-after: 5s}, deploy: {run-lease: 6s}}")
meridian(f"up --regions eu,us,ap --round-trips eu-us=80,us-ap=150,eu-ap=220 --config {FOLDER}/nodes.yaml")
try:
    violations = release_under_load() + run_under_faults()
finally:
    meridian("down", check=False)
print("\n".join(violations[:30]) or "No violation.")
sys.exit(bool(violations))

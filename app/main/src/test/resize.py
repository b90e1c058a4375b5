"""Writes over each protocol while `meridian up --nodes` resizes the cluster, then reads back all that was acknowledged."""
import base64
import json
import os
import re
import subprocess
import threading
import time
import urllib.request
from collections import Counter
from pathlib import Path

import boto3
import redis

DATA = Path(os.environ["MERIDIAN_DATA"])


def run(line, text=None):
    return subprocess.run(line.split(), input=text, stdout=subprocess.PIPE, text=True, check=True, timeout=600).stdout


def http(port, path, body=None, method=None):
    return urllib.request.urlopen(urllib.request.Request(f"http://127.0.0.1:{port}{path}", body, method=method), timeout=30).read()


def key(number):
    return f"{number % 10}-{number}"


def value(number):
    return f"{number:08}".encode()


def etcd(port):
    def call(name, **fields):
        return json.loads(http(port, "/v3/kv/" + name, json.dumps({k: base64.b64encode(v).decode() for k, v in fields.items()}).encode()))

    return (lambda n: call("put", key=key(n).encode(), value=value(n)),
            lambda n: base64.b64decode(call("range", key=key(n).encode())["kvs"][0]["value"]) == value(n))


run("./meridian space create events --sharded --split-at 2 --split-at 4 --split-at 6 --split-at 8 --port 2579")
run("./meridian kafka topic create orders --partitions 10")
run("./meridian files mb s3://objects")
os.environ.update(json.loads(run("./meridian env --output json")))
os.environ.pop("AWS_CA_BUNDLE", None)
s3 = boto3.client("s3", endpoint_url="http://127.0.0.1:9000")
cache = redis.Redis(socket_timeout=30)
messages = set()
PRODUCE = "kcat -b 127.0.0.1:9092 -P -t orders -X enable.idempotence=true -X sticky.partitioning.linger.ms=0"
# For each protocol: how to write a number, and how to check that it is there.
PROTOCOLS = {
    "etcd": etcd(2379),
    "shards": etcd(2579),
    "redis": (lambda n: cache.set(key(n), value(n)), lambda n: cache.get(key(n)) == value(n)),
    "consul": (lambda n: http(8500, "/v1/kv/" + key(n), value(n), "PUT"), lambda n: http(8500, f"/v1/kv/{key(n)}?raw") == value(n)),
    "s3": (lambda n: s3.put_object(Bucket="objects", Key=key(n), Body=value(n) * 20_000),
           lambda n: s3.get_object(Bucket="objects", Key=key(n))["Body"].read() == value(n) * 20_000),
    "kafka": (lambda n: run(PRODUCE, key(n) + "\n"), lambda n: key(n) in messages),
}
acknowledged = {name: [] for name in PROTOCOLS}
failed = Counter()
over = threading.Event()


def write(name):
    for number in range(100_000):
        try:
            PROTOCOLS[name][0](number)
            acknowledged[name].append(number)
        except Exception as error:
            failed[name] += 1
            print(name, error)
        if over.wait(0.02 if name == "redis" else 0.2):
            return


def partitions():
    topic = json.loads(run("kcat -b 127.0.0.1:9092 -L -J -t orders"))["topics"][0]
    return sorted(Counter(replica["id"] for each in topic["partitions"] for replica in each["isrs"]).values())


def await_state(what, read, holds):
    begun = time.monotonic()
    while not holds(seen := read()):
        assert time.monotonic() - begun < 300, f"{what}: {seen}"
        time.sleep(2)
    print(f"{what} after {time.monotonic() - begun:.0f} s")


def resize(nodes):
    before = {name: len(numbers) for name, numbers in acknowledged.items()}
    print(run(f"./meridian up --nodes {nodes}"))
    await_state("the partitions are spread", partitions, lambda counts: counts == [30 // nodes] * nodes)
    await_state("the cache's slots are spread", lambda: run("redis-cli cluster nodes"),
                lambda text: len(re.findall(r"master .* \d+-\d+", text)) == nodes)
    await_state("the shards are spread", lambda: run("./meridian space show events"),
                lambda text: len(set(re.findall(r"\bn\d\b", text))) == nodes)
    await_state("the objects are spread", lambda: [len(list(each.rglob("*"))) for each in DATA.glob("n?/files")],
                lambda counts: len(counts) == nodes and min(counts) > max(counts) / 2)
    await_state("only members have a clock", lambda: run("./meridian status --wait 300"), lambda text: f"{nodes} of {nodes} nodes agree" in text)
    assert all(len(numbers) > before[name] for name, numbers in acknowledged.items()), "a protocol has made no progress"


# Enough for the throttle to matter.
run(PRODUCE, ("x" * 10_000 + "\n") * 1000)
writers = [threading.Thread(target=write, args=[name], daemon=True) for name in PROTOCOLS]
for each in writers:
    each.start()
await_state("all protocols have data", lambda: min(map(len, acknowledged.values())), lambda least: least >= 100)
# The last step gives a new node the name of a removed one.
for size in 5, 3, 5:
    resize(size)
over.set()
for each in writers:
    each.join()

messages.update(run("kcat -b 127.0.0.1:9092 -C -t orders -e -q").split())
for protocol, (_, exists) in PROTOCOLS.items():
    lost = [number for number in acknowledged[protocol] if not exists(number)]
    print(f"{protocol}: {len(acknowledged[protocol])} acknowledged, {failed[protocol]} failed, {len(lost)} lost")
    assert not lost, lost

"""Deletes millions of keys by prefix, while it watches them and writes to another space: large-delete.py PORT SPACE KEYS"""
import base64
import http.client
import json
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

PORT, SPACE, KEYS = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
OTHER_PORT = 2579
BATCH = 125
WATCHERS = 20


def b64(text):
    return base64.b64encode(text.encode()).decode()


def prefix(text):
    return {"key": b64(text), "range_end": b64(text + "~")}


def send(port, path, body):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=900)
    connection.request("POST", "/v3/" + path, json.dumps(body))
    return connection.getresponse()


def call(port, path, body):
    response = send(port, path, body)
    assert response.status == 200, response.read()
    return json.load(response)


def count():
    return int(call(PORT, "kv/range", {**prefix("k/"), "count_only": True, "serializable": True}).get("count", 0))


def fill(part):
    for first in range(0, KEYS // 4, BATCH):
        puts = [{"request_put": {"key": b64(f"k/{part}/{i:08}"), "value": "dg=="}} for i in range(first, first + BATCH)]
        call(PORT, "kv/txn", {"success": puts})


def watch(keys):
    response = send(PORT, "watch", {"create_request": keys})
    assert json.loads(response.readline())["result"]["created"]
    return response


def put_until(done):
    """Returns the latency of each put. A put that fails ends the test."""
    latencies = []
    while not done.wait(0.05):
        start = time.monotonic()
        call(OTHER_PORT, "kv/put", {"key": b64("other")})
        latencies.append(time.monotonic() - start)
    return latencies


with ThreadPoolExecutor(4) as threads:
    if count() < KEYS:
        list(threads.map(fill, "abcd"))
    wide = [watch(prefix("k/")) for _ in range(WATCHERS)]
    narrow = [watch(prefix(f"k/c/{i:07}")) for i in range(WATCHERS)]
    done = threading.Event()
    puts = threads.submit(put_until, done)
    start = time.monotonic()
    try:
        command = ["./meridian", "kv", "del", "--yes", "--prefix", "k/", "--space", SPACE]
        assert int(subprocess.check_output(command)) == KEYS
        seconds = time.monotonic() - start
        for response in wide:
            assert "changed too many" in json.loads(response.readline())["result"]["cancel_reason"]
        for response in narrow:
            assert len(json.loads(response.readline())["result"]["events"]) == 10
    finally:
        done.set()
    latencies = puts.result()
assert count() == 0 and latencies
print(f"{SPACE}: deleted {KEYS} keys in {seconds:.0f} s; {len(latencies)} other puts, the slowest in {max(latencies):.2f} s")

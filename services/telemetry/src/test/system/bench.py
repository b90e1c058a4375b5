"""Sends the spans of a web shop, spread over the last hour, and measures ingestion, size and searches.

Usage, with a cluster from `meridian up --nodes 1`: bench.py NODE_PID SPANS
"""
import json
import os
import random
import statistics
import struct
import subprocess
import sys
import time
from http.client import HTTPConnection
from pathlib import Path

NODE, SPANS = sys.argv[1], int(sys.argv[2])
SPANS_PER_TRACE, TRACES_PER_REQUEST, ROUNDS = 5, 100, 3
OTLP = HTTPConnection("127.0.0.1", 4318)


def field(number, content):
    length, prefix = len(content), bytearray([number << 3 | 2])
    while length > 127:
        prefix.append(length & 127 | 128)
        length >>= 7
    return bytes(prefix) + bytes([length]) + content


def attributes(number, pairs):
    return b"".join(field(number, field(1, key.encode()) + field(2, field(1, str(value).encode()))) for key, value in pairs.items())


def server():
    route = f"/api/v1/things{random.randrange(10)}/"
    return field(5, f"GET {route}{{id}}".encode()) + b"\x30\x02" + attributes(9, {
        "http.request.method": "GET", "http.route": route + "{id}", "url.path": f"{route}{random.randrange(10**6)}", "url.scheme": "https",
        "http.response.status_code": 200, "client.address": f"192.0.2.{random.randrange(250)}", "user_agent.original": "Mozilla/5.0 (X11; Linux x86_64) Firefox/140.0"})


def statement(table):
    return field(5, f"SELECT table{table}".encode()) + b"\x30\x03" + attributes(9, {
        "db.system.name": "postgresql", "db.namespace": "shop", "server.address": "db.example.org", "server.port": 5432,
        "db.query.text": f"SELECT id, name, price, created FROM table{table} WHERE id = $1"})


SERVERS, STATEMENTS = [server() for _ in range(100_000)], [statement(table) for table in range(20)]
RESOURCES = [field(1, attributes(1, {"service.name": f"service{i}", "service.instance.id": f"service{i}-1", "host.name": "node1", "os.type": "linux",
                                    "process.runtime.name": "OpenJDK Runtime Environment", "telemetry.sdk.name": "opentelemetry", "telemetry.sdk.version": "1.68.0"})) for i in range(10)]


def send(nanos):
    """Returns the id of one of its traces."""
    spans = []
    for _ in range(TRACES_PER_REQUEST):
        trace, root, start = random.randbytes(16), random.randbytes(8), nanos - random.getrandbits(30)
        duration = int(random.lognormvariate(17, 1))
        spans.append(b"\x0a\x10%b\x12\x08%b%b%b" % (trace, root, struct.pack("<BQBQ", 0x39, start, 0x41, start + duration), random.choice(SERVERS)))
        for _ in range(SPANS_PER_TRACE - 1):
            end = start + int(random.random() * duration / 4)
            spans.append(b"\x0a\x10%b\x12\x08%b\x22\x08%b%b%b" % (trace, random.randbytes(8), root, struct.pack("<BQBQ", 0x39, start, 0x41, end), random.choice(STATEMENTS)))
            start = end
    body = field(1, random.choice(RESOURCES) + field(2, b"".join(field(2, span) for span in spans)))

    def accepted():
        OTLP.request("POST", "/v1/traces", body, {"content-type": "application/x-protobuf"})
        response = OTLP.getresponse()
        response.read()
        return response.status == 200

    until(accepted, 0.5)
    return trace.hex()


def until(condition, pause):
    deadline = time.time() + 300
    while not condition():
        assert time.time() < deadline
        time.sleep(pause)


def get(path):
    connection = HTTPConnection("127.0.0.1", 2379)
    connection.request("GET", f"/api/v1/{path}")
    return json.load(connection.getresponse())


def cpu_seconds():
    """Returns the time of the node and its worker together."""
    pids = [NODE, *subprocess.check_output(["pgrep", "-P", NODE], text=True).split()]
    return sum(sum(map(int, Path(f"/proc/{pid}/stat").read_text().split()[13:17])) for pid in pids) / os.sysconf("SC_CLK_TCK")


def measure(name, work):
    times = []
    for _ in range(7):
        start = time.time()
        work()
        times.append(time.time() - start)
    print(f"{name}: first {times[0]:.2f} s, then median {statistics.median(times[1:]):.2f} ({min(times[1:]):.2f} to {max(times[1:]):.2f})", flush=True)


def until_visible():
    trace = send(time.time_ns())
    until(lambda: "spans" in get(f"traces/{trace}"), 0.2)


measure("until visible", until_visible)
usage = lambda: get("telemetry-usage")[0]
requests = -(-SPANS // (ROUNDS * SPANS_PER_TRACE * TRACES_PER_REQUEST))
begin, hour, traces = time.time_ns() - 3600 * 10**9, 3600 * 10**9, []
for _ in range(ROUNDS):
    count, before, cpu, start = requests * SPANS_PER_TRACE * TRACES_PER_REQUEST, usage()["spans"], cpu_seconds(), time.time()
    for _ in range(requests):
        traces.append(send(begin + hour * len(traces) // (ROUNDS * requests)))
    until(lambda: usage()["spans"] == before + count, 0.5)
    print(f"{count / (time.time() - start):.0f} spans/s, {count / (cpu_seconds() - cpu):.0f} per second of processor time", flush=True)
time.sleep(20)  # The last merges run.
print("{spans} spans in {files} files, {0:.1f} bytes each".format(usage()["bytes"] / usage()["spans"], **usage()))
period = f"from={begin // 10**6}"
measure("one trace", lambda: get(f"traces/{random.choice(traces)}")["spans"])
measure("all services", lambda: get(f"telemetry/default/requests?{period}")["groups"][0])
measure("one service", lambda: [get(f"telemetry/default/requests?{period}&service=service1&by={by}")["groups"][0] for by in ["SERVICE", "OPERATION", "REGION", "RELEASE"]])
measure("slow traces", lambda: get(f"telemetry/default/traces?{period}&slowerThanMillis=1000&limit=20")[0])
measure("the map", lambda: get(f"telemetry/default/calls?{period}")["calls"][0])

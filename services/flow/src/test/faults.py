"""Exactly once under faults, on three nodes in three regions with access control and TLS. `.ci/nightly flow-faults` runs it.

Numbered records enter through a topic and through PostgreSQL while a source stalls and workers and nodes fail. In the end
each sink must have each record once. `python3 -m doctest` tests the checker.
"""
import collections
import json
import os
import re
import signal
import subprocess
import threading
import time

BATCH = 50
PIPELINE = """
name: ledger
home: eu
checkpoint: 1s
sources:
  events: {topic: events, columns: {id: bigint}}
  entries: {postgres: {connection: shop, table: entries, take: inserts}, columns: {id: bigint}}
steps:
  merged: SELECT id FROM events UNION ALL SELECT id FROM entries
  total: SELECT 'all' AS name, COUNT(*) AS records, SUM(id) AS ids FROM merged
sinks:
  topic: {from: merged, topic: copy}
  files: {from: merged, files: "s3://lake/copy", compact: 3s}
  table: {from: total, jdbc: {connection: shop, table: total}, key: name}
  key: {from: total, keys: {prefix: total/}, key: name}
  cache: {from: total, cache: {prefix: "total:"}, key: name}
"""
JOIN = """
name: join
home: ap
checkpoint: 1s
sources:
  events: {topic: events, columns: {id: bigint, sent: timestamp}, time: {column: sent, late: 1s, idle: 20s}}
  entries:
    postgres: {connection: shop, table: entries, take: inserts}
    columns: {id: bigint, sent: timestamp}
    time: {column: sent, late: 1s, idle: 20s}
steps:
  pairs: |
    SELECT a.id FROM events a JOIN entries b
    ON a.id = -b.id AND b.sent BETWEEN a.sent - INTERVAL '2' SECOND AND a.sent + INTERVAL '2' SECOND
sinks: {pairs: {from: pairs, topic: pairs}}
"""
READ_BACK = """
name: read-back
sources: {copy: {files: "s3://lake/copy", format: parquet, columns: {id: bigint}}}
sinks: {copy: {from: copy, topic: files}}
"""


def violations(written, found):
    """
    >>> violations([1, 2], [2, 1])
    []
    >>> violations([1, 2], [1, 1, 3])
    ['lost [2]', 'duplicated or invented [1, 3]']
    >>> violations([], [])
    ['nothing was written']
    """
    written, found = collections.Counter(written), collections.Counter(found)
    differences = {"lost": written - found, "duplicated or invented": found - written}
    return [f"{what} {sorted(ids)[:10]}" for what, ids in differences.items() if ids] if written else ["nothing was written"]


def run(*command, text="", check=True):
    result = subprocess.run(command, input=text, text=True, capture_output=True, timeout=400)
    assert result.returncode == 0 or not check, f"{command}: {result.stdout}{result.stderr}"
    return result.stdout


def meridian(line, **options):
    return run("./meridian", *line.split(), **options)


def sql(statement):
    return run("psql", "-Atc", statement).split()


def ids(topic):
    return [json.loads(line)["id"] for line in meridian(f"kafka topic consume {topic}").splitlines()]


def until(what, condition):
    start = time.monotonic()
    while not condition():
        assert time.monotonic() - start < 240, f"Timed out waiting until {what}\n" + meridian(f"flow logs ledger {THROUGH_N3}", check=False)
        time.sleep(4)  # each command starts a JVM
    print(f"  {what} after {time.monotonic() - start:.0f} s", flush=True)


def await_checkpoint(nodes):
    """A newer one than the fault. No fault affects n3."""
    since = time.time() * 1000 + 1000

    def completed():
        status = json.loads(meridian(f"flow show ledger --output json {THROUGH_N3}", check=False) or "{}").get("status", {})
        return status.get("state") == "running" and re.fullmatch(nodes, status["node"]) and status["checkpointMillis"] > since

    until(f"it runs on {nodes}", completed)


def worker_and_node():
    worker = int(run("pgrep", "-f", f"tmpdir={DATA}/n1/flow/ledger"))
    return worker, int(run("ps", "-o", "ppid=", str(worker)))


def write(done, producer):
    for first in range(1, 10**7, BATCH):
        if done.wait(0.2):
            return
        sent = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        sql(f"INSERT INTO entries SELECT -n, '{sent}' FROM generate_series({first}, {first + BATCH - 1}) n")
        print("\n".join(json.dumps({"id": n, "sent": sent}) for n in range(first, first + BATCH)), file=producer.stdin, flush=True)


def stall_postgres():
    print("stopped WAL senders, for three times the sources' idle time")
    until("the join has results", lambda: ids("pairs"))
    senders = [int(pid) for pid in sql("SELECT pid FROM pg_stat_replication")]
    end = time.monotonic() + 60
    for pid in senders:
        os.kill(pid, signal.SIGSTOP)
    until("the stall is reported", lambda: "Stalled: sources.entries" in meridian("flow show join", check=False))
    time.sleep(max(0, end - time.monotonic()))
    for pid in senders:
        os.kill(pid, signal.SIGCONT)
    last = -int(sql("SELECT min(id) FROM entries")[0])
    until("the join has caught up", lambda: max(ids("pairs")) > last + 50 * BATCH)
    meridian("flow stop join --yes")
    found = violations(range(1, last + 1), [each for each in ids("pairs") if each <= last])
    assert not found, f"pairs: {found}"


def inject_faults():
    stall_postgres()

    print("kill -9 of the worker")
    os.kill(worker_and_node()[0], signal.SIGKILL)
    await_checkpoint("n1")

    print("a frozen worker that wakes beside its successor; its node is frozen too, or it would kill the worker")
    worker, node = worker_and_node()
    os.kill(worker, signal.SIGSTOP)
    os.kill(node, signal.SIGSTOP)
    await_checkpoint("n[23]")
    os.kill(worker, signal.SIGCONT)
    time.sleep(5)
    os.kill(node, signal.SIGCONT)
    await_checkpoint("n1")

    print("kill -9 of the node")
    os.kill(worker_and_node()[1], signal.SIGKILL)
    await_checkpoint("n[23]")
    meridian("up")
    await_checkpoint("n1")

    print("a cut region")
    meridian("status --wait 120")
    meridian("region cut eu")
    await_checkpoint("n[23]")
    meridian("region heal eu")
    await_checkpoint("n1")


def main():
    meridian("up --secure --regions eu,us,ap --round-trips eu-us=4,us-ap=4,eu-ap=4")
    sql("CREATE TABLE entries (id bigint PRIMARY KEY, sent timestamp); CREATE TABLE total (name text PRIMARY KEY, records bigint, ids bigint)")
    for line in ["user add root", "user grant root root", "access on", "files mb s3://lake --user root",
                 "kafka topic create events --partitions 3", "kafka topic create copy --partitions 3", "kafka topic create files",
                 "kafka topic create pairs",
                 "flow connection set shop postgres://flow@127.0.0.1/shop"]:
        meridian(line)
    meridian("flow run -", text=PIPELINE)
    meridian("flow run -", text=JOIN)

    settings = ["security.protocol=ssl", f"ssl.ca.location={CA}", f"ssl.certificate.location={ROOT}.crt", f"ssl.key.location={ROOT}.key"]
    producer = subprocess.Popen(["kcat", "-PqE", "-b127.0.0.1:9112", "-tevents", *("-X" + each for each in settings)], stdin=subprocess.PIPE, text=True)
    done = threading.Event()
    writer = threading.Thread(target=write, args=(done, producer), daemon=True)
    writer.start()
    await_checkpoint("n1")
    inject_faults()
    assert writer.is_alive()
    done.set()
    writer.join()
    producer.communicate(timeout=120)

    # What the topic contains counts: a producer that retries may have written a record twice.
    events, entries = ids("events"), [int(each) for each in sql("SELECT id FROM entries")]
    assert events and entries
    written = events + entries
    total = f'"records":{len(written)},"ids":{sum(written)}}}'
    until("the table has the total", lambda: sql("SELECT records, ids FROM total") == [f"{len(written)}|{sum(written)}"])
    meridian("flow stop ledger --yes")
    assert total in meridian("kv get total/all")
    assert total in run("redis-cli", "--tls", "--cacert", CA, "--cert", ROOT + ".crt", "--key", ROOT + ".key", "get", "total:all")
    meridian("flow run -", text=READ_BACK)
    for topic in "copy", "files":
        found = violations(written, ids(topic))
        assert not found, f"{topic}: {found}"
    print(f"All five sinks agree on {len(events)} records from the topic and {len(entries)} from PostgreSQL.")


if __name__ == "__main__":
    DATA = os.environ["MERIDIAN_DATA"]
    CA, ROOT = f"{DATA}/certs/nodes-authority.crt", f"{DATA}/certs/client-root"
    THROUGH_N3 = f"--endpoints 127.0.0.1:2399 --cacert {CA} --cert {ROOT}.crt --key {ROOT}.key"
    main()

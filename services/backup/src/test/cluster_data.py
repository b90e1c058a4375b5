"""The data of the nightly stage `backup`, through ordinary clients: cluster_data.py FOLDER STEP."""

import base64
import hashlib
import json
import os
import random
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import boto3
import redis
from kazoo.client import KazooClient

FOLDER = Path(sys.argv[1])
MARKER = "q7Zp2Lx9Vt4Kd8Wm"
KEYS, MESSAGES, OBJECTS, CACHED, ROWS, ZNODES = 10_000, 50_000, 500, 5_000, 20_000, 500
PIPELINE = """
name: copy
checkpoint: 1s
sources: {clicks: {topic: clicks, columns: {page: string}}}
sinks: {pages: {from: clicks, topic: pages}}
"""

s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
cache = redis.Redis(socket_timeout=10)


def run(line, *more, text=""):
    return subprocess.run([*line.split(), *more], input=text, stdout=subprocess.PIPE, text=True, check=True, timeout=120).stdout


def sql(statement):
    return run("psql postgresql://meridian@127.0.0.1:5432/shop -Atc", statement)


def produce(topic, lines):
    run("kcat -b 127.0.0.1:9092 -P -t", topic, text="\n".join(lines) + "\n")


def consume(topic, form="%s"):
    return run("kcat -b 127.0.0.1:9092 -C -e -q -t", topic, "-f", form + "\n").splitlines()


def zookeeper():
    client = KazooClient("127.0.0.1:2181")
    client.start(60)
    return client


def b64(data):
    return base64.b64encode(data).decode()


def write(share):
    """Overwrites a random share of the keys, objects, rows and znodes, and appends as many messages."""

    def some(count):
        return random.sample(range(count), round(count * share))

    def marked(size):
        return MARKER.encode() + os.urandom(size)

    puts = [{"request_put": {"key": b64(b"key/%d" % i), "value": b64(marked(1024))}} for i in some(KEYS)]
    for i in range(0, len(puts), 100):
        body = json.dumps({"success": puts[i : i + 100]}).encode()
        urllib.request.urlopen("http://127.0.0.1:2379/v3/kv/txn", body).close()
    produce("orders", [b64(os.urandom(768)) for _ in some(MESSAGES)])
    for i in some(OBJECTS):
        s3.put_object(Bucket="docs", Key=f"{i}", Body=marked(256 << 10))
    cache.mset({f"cached:{i}": marked(1024) for i in some(CACHED)})
    sql(f"UPDATE items SET name = md5(random()::text) WHERE random() < {share}")
    znodes = zookeeper()
    for i in some(ZNODES):
        znodes.ensure_path(f"/config/{i}")
        znodes.set(f"/config/{i}", os.urandom(1024))


def fill():
    (FOLDER / "copy.yaml").write_text(PIPELINE)
    for command in [
        "space create bank --sharded --split-at m",
        "space create flags --kind paxos",
        *(f"kv put {key} {MARKER} --space {space}" for key in "az" for space in ["bank", "flags"]),
        *(f"kafka topic create {topic} --partitions 3 --set retention.ms=-1" for topic in ["orders", "load", "clicks", "pages"]),
        "files mb s3://docs",
        "files mb s3://load",
        "sql create shop",
        "service register web --port 80",
        f"flow run {FOLDER}/copy.yaml",
    ]:
        run("./meridian " + command)
    s3.put_bucket_versioning(Bucket="docs", VersioningConfiguration={"Status": "Enabled"})
    s3.put_object(Bucket="docs", Key="inline", Body=MARKER)
    sql(f"CREATE TABLE load (n int); CREATE TABLE items AS SELECT generate_series(1, {ROWS}) id, '' AS name")
    write(1)
    cache.expire("cached:0", 86400)
    produce("clicks", ['{"page": "/before"}'])
    run("kcat -b 127.0.0.1:9092 -G billing -X auto.offset.reset=earliest -c 100 -q orders")


def dump():
    def show(name, content):
        assert content, name
        print(name, len(content), hashlib.sha256(repr(content).encode()).hexdigest())

    show("keys", json.loads(run("etcdctl get key/ --prefix -w json"))["kvs"])
    for space in ["bank", "flags"]:
        show(space, run(f"./meridian kv get --prefix --space {space}", ""))
    show("messages", sorted(consume("orders", "%p %o %T %s")))
    show("offsets", run("./meridian kafka group describe billing"))
    versions = s3.list_object_versions(Bucket="docs")["Versions"]
    bodies = (s3.get_object(Bucket="docs", Key=each["Key"], VersionId=each["VersionId"])["Body"].read() for each in versions)
    show("objects", [(each, hashlib.md5(body).digest()) for each, body in zip(versions, bodies)])
    show("cache", [(key, cache.get(key), cache.execute_command("PEXPIRETIME", key)) for key in sorted(cache.keys("cached:*"))])
    show("rows", sql("SELECT * FROM items ORDER BY id"))
    znodes = zookeeper()
    show("znodes", [znodes.get("/config/" + name) for name in sorted(znodes.get_children("/config"))])
    show("registry", run("dig @127.0.0.1 -p 8600 +short web.service.consul"))


def load():
    """Writes numbers to all components, and records those that all have acknowledged."""
    znodes = zookeeper()
    for number in map(str, range(100_000)):
        try:
            run("etcdctl put", "load/" + number, number)
            produce("load", [number])
            produce("clicks", [json.dumps({"page": number})])
            cache.rpush("load", number)
            s3.put_object(Bucket="load", Key=number, Body=os.urandom(20_000))
            sql(f"INSERT INTO load VALUES ({number})")
            znodes.create("/load/" + number, makepath=True)
            with open(FOLDER / "acknowledged", "a") as file:
                print(number, file=file)
        except Exception as error:
            print(f"Write {number} failed: {error!r}")
            time.sleep(1)


def check():
    required = set((FOLDER / "required").read_text().split())
    assert required
    for name, found in {
        "keys": run("etcdctl get load/ --prefix --print-value-only").split(),
        "messages": consume("load"),
        "cache": [each.decode() for each in cache.lrange("load", 0, -1)],
        "objects": s3.get_paginator("list_objects_v2").paginate(Bucket="load").search("Contents[].Key"),
        "rows": sql("SELECT n FROM load").split(),
        "znodes": zookeeper().get_children("/load"),
    }.items():
        missing = required - set(found)
        assert not missing, f"{name} lack {missing}"
    print(f"All components have the {len(required)} writes that were acknowledged before the backup.")
    write(0.01)
    produce("clicks", ['{"page": "/after"}'])
    run("./meridian flow resume copy")
    assert any(("/after" in str(consume("pages")) and len(consume("pages")) >= len(consume("clicks"))) or time.sleep(1) for _ in range(120)), "The pipeline does not run."
    pages, clicks = ([json.loads(each)["page"] for each in consume(topic)] for topic in ("pages", "clicks"))
    assert sorted(pages) == sorted(clicks), f"The pipeline wrote {pages} for {clicks}."


{"marker": lambda: print(MARKER), "fill": fill, "change": lambda: write(0.01), "dump": dump, "load": load, "check": check}[sys.argv[2]]()

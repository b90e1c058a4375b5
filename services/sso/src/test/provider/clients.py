"""Uses every protocol with the variables of `meridian env`, while the person is disabled: clients.py FILE LIFETIME

The clients must work for longer than the token's lifetime. Then this creates the file, which disables the person at the provider, and each
client must fail within that lifetime. A client is a generator that yields after each success. It keeps one connection where its protocol has any.
"""
import json
import socket
import ssl
import subprocess
import sys
import time
from os import environ
from pathlib import Path
from threading import Thread
from urllib.request import Request, urlopen

import boto3
import psycopg2
import redis
from kazoo.client import KazooClient

DISABLED, LIFETIME = Path(sys.argv[1]), int(sys.argv[2])
CA = environ["ETCDCTL_CACERT"]
TLS = ssl.create_default_context(cafile=CA)


def until_exit(*words):
    process = subprocess.Popen(words, stdout=subprocess.PIPE, text=True)
    assert process.stdout.readline()
    while process.poll() is None:
        yield


def etcd():
    subprocess.run(["etcdctl", "put", "team/color", "red"], check=True)
    revision = json.loads(subprocess.check_output(["etcdctl", "get", "team/color", "-w", "json"]))["kvs"][0]["mod_revision"]
    yield from until_exit("etcdctl", "watch", "team/color", f"--rev={revision}")


def kafka():
    settings = {name.removeprefix("KAFKA_").lower().replace("_", "."): value for name, value in environ.items() if name.startswith("KAFKA_")}
    kcat = ["kcat", "-m", "60", "-t", "orders", *(f"-X{name}={value}" for name, value in settings.items())]
    subprocess.run([*kcat, "-P"], input=b"order\n", check=True)
    yield from until_exit(*kcat, "-C", "-q", "-u")


def cache():
    subscriber = redis.from_url(environ["REDIS_URL"], ssl_ca_certs=CA).pubsub()
    subscriber.subscribe("news")
    while True:
        yield subscriber.get_message(timeout=1)


def files():
    client = boto3.client("s3", endpoint_url=environ["AWS_ENDPOINT_URL"])
    while True:
        yield client.list_objects_v2(Bucket="invoices")


def postgres():
    cursor = psycopg2.connect(dbname="shop").cursor()
    while True:
        yield cursor.execute("SELECT 1")


def registry():
    while True:
        yield urlopen(Request(f"{environ['CONSUL_HTTP_ADDR']}/v1/kv/a", b"1", {"X-Consul-Token": environ["CONSUL_HTTP_TOKEN"]}, method="PUT"), context=TLS)


def zookeeper():
    client = KazooClient(environ["ZK_HOST"], timeout=40, use_ssl=True, ca=CA, auth_data=[("digest", environ["ZK_DIGEST"])])
    client.start(120)
    while True:
        yield client.get_children_async("/").get(timeout=10)


def messaging():
    yield from until_exit("node", "-e", """
        require("nats").connect({servers: process.env.NATS_URL.split(","), token: process.env.NATS_TOKEN, tls: {caFile: process.env.ETCDCTL_CACERT}, reconnect: false})
          .then(async (nats) => { nats.subscribe("news"); await nats.flush(); console.log("subscribed"); })""")


def telemetry():
    headers = {"content-type": "application/json", "meridian-application": "shop"} | dict(pair.split("=", 1) for pair in environ["OTEL_EXPORTER_OTLP_HEADERS"].split(","))
    while True:
        yield urlopen(Request(f"{environ['OTEL_EXPORTER_OTLP_ENDPOINT']}/v1/logs", b"{}", headers), context=TLS)


def keep_using(name, client):
    try:
        for _ in client:
            time.sleep(1)
        ended[name] = "exited"
    except Exception as error:
        ended[name] = repr(error)


socket.setdefaulttimeout(120)
clients = {each.__name__: each() for each in [zookeeper, postgres, cache, files, registry, telemetry, kafka, messaging, etcd]}
ended = {}
for name, client in clients.items():
    next(client)
    Thread(target=keep_using, args=(name, client), daemon=True).start()
time.sleep(LIFETIME + 1)
assert not ended, ended

DISABLED.touch()
start = time.monotonic()
while len(ended) < len(clients) and time.monotonic() - start < LIFETIME:
    time.sleep(0.1)
print(f"After {time.monotonic() - start:.0f} s:", json.dumps(ended, indent=1))
assert ended.keys() == clients.keys(), f"{clients.keys() - ended.keys()} still work"

"""The application of the stage `production`: order.py NUMBER [CERTIFICATE KEY], with the variables of `meridian env --app shop`.

It writes the order to every component through an ordinary client, and checks that each has the orders from 1 to NUMBER.
"""
import json
import os
import socket
import ssl
import subprocess
import sys
import time
from os import environ
from urllib.parse import urlparse
from urllib.request import Request, urlopen

import boto3
import redis
from kazoo.client import KazooClient

ORDER = sys.argv[1]
CERT, KEY = sys.argv[2:] or (None, None)
EXPECTED = [str(number + 1) for number in range(int(ORDER))]
CA = environ["ETCDCTL_CACERT"]
LAUNCHER = environ["LAUNCHER"]
TLS = ssl.create_default_context(cafile=CA)
IDENTITY = ["--cert", CERT, "--key", KEY] if CERT else []
if CERT:
    TLS.load_cert_chain(CERT, KEY)


def run(*words, given=""):
    return subprocess.run(words, input=given, stdout=subprocess.PIPE, text=True, check=True, timeout=120).stdout.split()


def etcdctl(port, *words):
    return run("env", f"ETCDCTL_ENDPOINTS=https://127.0.0.1:{port}", "etcdctl", *IDENTITY,
               "--dial-timeout=30s", "--command-timeout=30s", *words)


def shards():
    etcdctl(3001, "put", f"order/{ORDER}", ORDER)
    return etcdctl(3001, "get", "order/", "--prefix", "--print-value-only")


def paxos():
    etcdctl(3002, "put", ORDER, ORDER)
    return [value for order in EXPECTED for value in etcdctl(3002, "get", order, "--print-value-only")]


def kafka():
    settings = {name.removeprefix("KAFKA_").lower().replace("_", "."): value for name, value in environ.items() if name.startswith("KAFKA_")}
    kcat = ["kcat", "-E", "-m", "60", "-t", "orders", *(f"-X{name}={value}" for name, value in settings.items())]
    run(*kcat, "-P", "-Xenable.idempotence=true", given=f'{{"id":"{ORDER}"}}\n')
    return [json.loads(message)["id"] for message in run(*kcat, "-C", "-e", "-q")]


def cache():
    client = redis.from_url(environ["REDIS_URL"], ssl_ca_certs=CA, ssl_certfile=CERT, ssl_keyfile=KEY, decode_responses=True)
    client.rpush("shop:orders", ORDER)
    return client.lrange("shop:orders", 0, -1)


def files():
    """The objects are too large to be kept in their metadata."""
    bucket = boto3.resource("s3", endpoint_url=environ["AWS_ENDPOINT_URL"]).Bucket("invoices")
    bucket.put_object(Key=f"{ORDER}.json", Body=json.dumps({"id": ORDER, "scan": os.urandom(20_000).hex()}))
    return [json.load(each.get()["Body"])["id"] for each in bucket.objects.all()]


def postgres():
    return run("psql", "shop", "-qAtc", f"CREATE TABLE IF NOT EXISTS orders (id int); INSERT INTO orders VALUES ({ORDER}); TABLE orders")


def registry():
    def call(method, path):
        request = Request(f"{environ['CONSUL_HTTP_ADDR']}/v1/kv/shop/{path}", method=method)
        request.add_header("X-Consul-Token", environ["CONSUL_HTTP_TOKEN"])
        return json.load(urlopen(request, context=TLS))

    call("PUT", ORDER)
    return [key.removeprefix("shop/") for key in call("GET", "?keys")]


def zookeeper():
    client = KazooClient(environ["ZK_HOST"], timeout=40, use_ssl=True, ca=CA, auth_data=[("digest", environ["ZK_DIGEST"])])
    client.start(90)
    client.create(f"/shop/orders/{ORDER}", makepath=True)
    orders = client.get_children("/shop/orders")
    client.stop()
    return orders


def query():
    sql = "select id from 's3://invoices/*.json' join 'topic://orders' using (id)"
    return run(LAUNCHER, "query", "--output", "csv", "--cacert", CA, *IDENTITY, sql)[1:]


def pipeline():
    for _ in range(180):
        keys = etcdctl(3001, "get", "copy/", "--prefix", "--keys-only")
        if f"copy/{ORDER}" in keys:
            break
        time.sleep(1)
    return [key.removeprefix("copy/") for key in keys]


def telemetry():
    headers = {"content-type": "application/json"} | dict(pair.split("=", 1) for pair in environ["OTEL_EXPORTER_OTLP_HEADERS"].split(","))
    logs = {"resourceLogs": [{"scopeLogs": [{"logRecords": [{"body": {"stringValue": ORDER}}]}]}]}
    urlopen(Request(f"{environ['OTEL_EXPORTER_OTLP_ENDPOINT']}/v1/logs", json.dumps(logs).encode(), headers), context=TLS)
    for _ in range(60):
        orders = run(LAUNCHER, "app", "logs", "shop", "unknown_service", "--since", "3650d", "--cacert", CA, *IDENTITY)[2::3]
        if ORDER in orders:
            break
        time.sleep(2)
    return orders


def check_messaging():
    """Debian has no NATS client."""
    url = urlparse(environ["NATS_URL"].split(",")[0])
    plain = socket.create_connection((url.hostname, url.port))
    assert plain.makefile().readline().startswith("INFO")
    with TLS.wrap_socket(plain, server_hostname=url.hostname) as secure:
        login = json.dumps({"verbose": False, "auth_token": environ["NATS_TOKEN"]})
        secure.sendall(f"CONNECT {login}\r\nSUB shop.* 1\r\nPUB shop.{ORDER} 0\r\n\r\n".encode())
        assert secure.makefile().readline().startswith(f"MSG shop.{ORDER} 1")


socket.setdefaulttimeout(60)
# The version that an upgrade starts from may lack it.
optional = [telemetry] if "OTEL_EXPORTER_OTLP_ENDPOINT" in environ else []
for component in [shards, paxos, kafka, cache, files, postgres, registry, zookeeper, query, pipeline, *optional]:
    start = time.monotonic()
    found = sorted(component())
    print(f"{component.__name__} has {found} ({time.monotonic() - start:.0f} s)", flush=True)
    assert found == EXPECTED
check_messaging()
# The gateway finds the autoscaler's instance in the registry.
assert "doc/" in "".join(run("curl", "-sSf", "--retry", "60", "--retry-delay", "1", "http://127.0.0.1:8080/"))

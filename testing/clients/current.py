"""Current releases of Python's clients, with the variables of `meridian env` for a cluster that accepts only TLS.

Python 3.13 checks certificates strictly. The clients of the other protocols are current ones from npm, and the API server of Kubernetes.
"""
import io
import os
import ssl
import sys

import boto3
import confluent_kafka
import dns.resolver
import ntplib
import psycopg
import pytest
import redis
import requests
from confluent_kafka.admin import AdminClient, NewTopic
from kazoo.client import KazooClient

AUTHORITY, CERTIFICATE, KEY = (os.environ["ETCDCTL_" + each] for each in ("CACERT", "CERT", "KEY"))


def test_python_is_strict():
    assert sys.version_info >= (3, 13) and ssl.create_default_context().verify_flags & ssl.VERIFY_X509_STRICT


@pytest.mark.parametrize("protocol", [2, 3])
def test_redis(protocol):
    cache = redis.from_url(os.environ["REDIS_URL"], protocol=protocol, ssl_ca_certs=AUTHORITY, ssl_certfile=CERTIFICATE, ssl_keyfile=KEY)
    key = f"cart:{protocol}"
    assert cache.pipeline().hset(key, "apples", 2).hincrby(key, "apples").expire(key, 60).execute() == [1, 3, True]
    assert cache.hgetall(key) == {b"apples": b"3"}


def test_s3():
    """By default it sends checksums in trailers, and uploads 20 MiB in parts."""
    s3 = boto3.client("s3")
    s3.create_bucket(Bucket="photos")
    for size in (100, 20 << 20):
        content, copy = os.urandom(size), io.BytesIO()
        s3.upload_fileobj(io.BytesIO(content), "photos", "a")
        s3.download_fileobj("photos", "a", copy)
        assert copy.getvalue() == content
    assert s3.delete_objects(Bucket="photos", Delete={"Objects": [{"Key": "a"}]})["Deleted"]


def test_kafka():
    """A transaction, and a consumer with the group protocol of Kafka 4."""
    settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "security.protocol": "SSL", "ssl.ca.location": AUTHORITY,
                "ssl.certificate.location": CERTIFICATE, "ssl.key.location": KEY}
    admin = AdminClient(settings)
    admin.create_topics([NewTopic("orders", 1)], request_timeout=120)["orders"].result()
    producer = confluent_kafka.Producer(settings | {"transactional.id": "checkout"})
    producer.init_transactions(120)
    producer.begin_transaction()
    producer.produce("orders", b"first")
    producer.commit_transaction(60)
    consumer = confluent_kafka.Consumer(settings | {"group.id": "billing", "group.protocol": "consumer", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    assert consumer.poll(60).value() == b"first"
    consumer.close()


def test_postgres():
    with psycopg.connect(dbname="shop") as connection:
        connection.execute("CREATE TABLE t (n int)")
        with connection.pipeline():
            connection.cursor().executemany("INSERT INTO t VALUES (%s)", [(20,), (22,)])
        assert connection.execute("SELECT sum(n) FROM t").fetchone() == (42,)


def test_zookeeper():
    zk = KazooClient(os.environ["ZK_HOST"], use_ssl=True, ca=AUTHORITY, certfile=CERTIFICATE, keyfile=KEY)
    zk.start(60)
    zk.create("/members/a", b"here", ephemeral=True, makepath=True)
    assert zk.get("/members/a")[0] == b"here"
    zk.stop()


def test_dns():
    requests.put(os.environ["CONSUL_HTTP_ADDR"] + "/v1/agent/service/register", json={"Name": "web", "Port": 8080},
                 verify=AUTHORITY, cert=(CERTIFICATE, KEY), timeout=20).raise_for_status()
    resolver = dns.resolver.make_resolver_at("127.0.0.1", 8600)
    assert [each.port for each in resolver.resolve("web.service.consul", "SRV")] == [8080]


def test_ntp():
    response = ntplib.NTPClient().request("127.0.0.1", version=4)
    assert (response.version, response.mode) == (4, 4)

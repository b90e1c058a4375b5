"""A client for each component. All use the application's token, and continue with the next node after an error."""
import base64
import http.client
import itertools
import json
import socket
import ssl
import time
from contextlib import closing, suppress
from pathlib import Path

import boto3
import botocore.config
import confluent_kafka
import kazoo.client
import kazoo.exceptions
import psycopg2
import redis

from checks import Ledger, key_of, value_of
from cluster import CA, NODES

TIMEOUT = 10
TLS = ssl.create_default_context(cafile=CA)


class Violation(Exception):
    pass


class Workload:
    """A subclass connects to a node in `connect`, and performs one operation in `operate`."""

    pause = 1

    def __init__(self, name, variables):
        self.name, self.variables, self.token = name, variables, variables["MERIDIAN_TOKEN"]
        self.client = None
        self.done = self.failed = 0
        self._nodes = itertools.cycle(NODES)

    def attempt(self, action):
        """Returns the action's result, or raises its error."""
        try:
            self.client = self.client or self.connect(next(self._nodes))
            return action()
        except Exception:
            self.disconnect()
            raise

    def disconnect(self):
        client, self.client = self.client, None
        with suppress(Exception):
            client.close()

    def verify(self):
        """Returns the violations in all data that was ever acknowledged. No operation runs meanwhile."""
        return []

    def patiently(self, action):
        for _ in range(10):
            with suppress(Exception):
                return self.attempt(action)
            time.sleep(3)
        return self.attempt(action)


class Store(Workload):
    """A subclass has `get`, `put` and `delete`. Each write is read back just before it is overwritten, minutes later."""

    size_max = 2000

    def __init__(self, name, variables):
        super().__init__(name, variables)
        self.ledger = Ledger(Path("ledgers", name))

    def operate(self):
        key = key_of(self.ledger.last + 1)
        violations = self.ledger.check(key, self.get(key), self.size_max)
        number = self.ledger.begin()
        if violations:
            raise Violation(*violations)
        if value := value_of(number, self.size_max):
            self.put(key, value)
        else:
            self.delete(key)
        self.ledger.acknowledge(number)

    def verify(self):
        return [each for key in self.ledger.candidates for each in self.ledger.check(key, self.patiently(lambda: self.get(key)), self.size_max)]


class Http:
    port = None

    def connect(self, node):
        return http.client.HTTPSConnection(node, self.port, timeout=TIMEOUT, context=TLS)

    def request(self, method, path, body=None, accepted=(200, 404)):
        """Returns None for the status 404."""
        self.client.request(method, path, body, {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"})
        response = self.client.getresponse()
        body = response.read()
        if response.status not in accepted:
            raise OSError(f"{response.status} {body[:300]}")
        return body if response.status == 200 else None

    def etcd(self, path, **fields):
        body = json.dumps(fields, default=lambda value: base64.b64encode(value).decode())
        return json.loads(self.request("POST", "/v3/" + path, body, accepted=[200]))


class Keys(Http, Store):
    def __init__(self, name, variables, port):
        super().__init__(name, variables)
        self.port = port

    def get(self, key):
        return next((base64.b64decode(each["value"]) for each in self.etcd("kv/range", key=key.encode()).get("kvs", [])), None)

    def put(self, key, value):
        self.etcd("kv/put", key=key.encode(), value=value)

    def delete(self, key):
        self.etcd("kv/deleterange", key=key.encode())


class Registry(Http, Store):
    port = 8500

    def get(self, key):
        return self.request("GET", f"/v1/kv/shop/{key}?raw&consistent&dc=eu")

    def put(self, key, value):
        assert json.loads(self.request("PUT", f"/v1/kv/shop/{key}?dc=eu", value))

    def delete(self, key):
        assert json.loads(self.request("DELETE", f"/v1/kv/shop/{key}?dc=eu"))


class Cache(Store):
    def connect(self, node):
        return redis.Redis(node, username="app-shop", password=self.token, ssl=True, ssl_ca_certs=CA, socket_timeout=TIMEOUT)

    def get(self, key):
        return self.client.get("shop:" + key)

    def put(self, key, value):
        self.client.set("shop:" + key, value)

    def delete(self, key):
        self.client.delete("shop:" + key)


class Files(Store):
    pause = 2
    size_max = 300_000

    def connect(self, node):
        return boto3.session.Session(self.variables["AWS_ACCESS_KEY_ID"], self.variables["AWS_SECRET_ACCESS_KEY"]).client(
            "s3", self.variables["AWS_REGION"], endpoint_url=f"https://{node}:9000", verify=CA,
            config=botocore.config.Config(connect_timeout=TIMEOUT, read_timeout=TIMEOUT, retries={"max_attempts": 0}))

    def get(self, key):
        with suppress(self.client.exceptions.NoSuchKey):
            return self.client.get_object(Bucket="invoices", Key=key)["Body"].read()

    def put(self, key, value):
        self.client.put_object(Bucket="invoices", Key=key, Body=value)

    def delete(self, key):
        self.client.delete_object(Bucket="invoices", Key=key)


class Postgres(Store):
    def connect(self, node):
        self.client = psycopg2.connect(host=node, dbname="shop.pooler", user="app-shop", password=self.token, sslmode="verify-full",
                                       sslrootcert=CA, connect_timeout=TIMEOUT)
        self.client.autocommit = True
        self.execute("CREATE TABLE IF NOT EXISTS slots (key text PRIMARY KEY, value bytea)")
        return self.client

    def execute(self, sql, *values):
        with self.client.cursor() as cursor:
            cursor.execute(sql, values)
            return cursor.description and cursor.fetchone()

    def get(self, key):
        row = self.execute("SELECT value FROM slots WHERE key = %s", key)
        return row and bytes(row[0])

    def put(self, key, value):
        self.execute("INSERT INTO slots VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET value = excluded.value", key, value)

    def delete(self, key):
        self.execute("DELETE FROM slots WHERE key = %s", key)


class ZooKeeper(Store):
    def connect(self, node):
        self.client = kazoo.client.KazooClient(node, use_ssl=True, ca=CA, auth_data=[("digest", f"app-shop:{self.token}")])
        self.client.start(TIMEOUT)
        return self.client

    def disconnect(self):
        with suppress(Exception):
            self.client.stop()
        super().disconnect()

    def get(self, key):
        with suppress(kazoo.exceptions.NoNodeError):
            self.client.sync_async("/shop").get(timeout=TIMEOUT)
            return self.client.get_async("/shop/" + key).get(timeout=TIMEOUT)[0]

    def put(self, key, value):
        try:
            self.client.set_async("/shop/" + key, value).get(timeout=TIMEOUT)
        except kazoo.exceptions.NoNodeError:
            self.client.create_async("/shop/" + key, value, makepath=True).get(timeout=TIMEOUT)

    def delete(self, key):
        with suppress(kazoo.exceptions.NoNodeError):
            self.client.delete_async("/shop/" + key).get(timeout=TIMEOUT)


class Kafka(Workload):
    """The pipeline copies each message to a key, so this workload verifies those too."""

    pause = 2

    def __init__(self, name, variables):
        super().__init__(name, variables)
        self.ledger = Ledger(Path("ledgers", name))
        self.settings = {name.removeprefix("KAFKA_").lower().replace("_", "."): value for name, value in variables.items() if name.startswith("KAFKA_")}
        self.settings |= {"ssl.ca.location": CA, "log_level": 0}

    def connect(self, _):
        return confluent_kafka.Producer(self.settings | {"enable.idempotence": True})

    def operate(self):
        number, errors = self.ledger.begin(), []
        self.client.produce("orders", json.dumps({"id": str(number)}), on_delivery=lambda error, _: errors.append(error))
        self.client.flush()
        if errors != [None]:
            raise OSError(*errors)
        self.ledger.acknowledge(number)

    def verify(self):
        violations = self.ledger.check_log(list(self.consume()))
        copies = Keys("events", self.variables, 3002)
        for _ in range(60):
            keys = copies.patiently(lambda: copies.etcd("kv/range", key=b"copy/", range_end=b"copy0", keys_only=True)).get("kvs", [])
            in_copies = self.ledger.check_log(sorted(int(base64.b64decode(each["key"]).removeprefix(b"copy/")) for each in keys))
            if not in_copies:
                break
            time.sleep(5)
        return violations + [f"of the pipeline's copies, {each}" for each in in_copies]

    def consume(self):
        with closing(confluent_kafka.Consumer(self.settings | {"group.id": "shop", "enable.partition.eof": True})) as consumer:
            consumer.assign([confluent_kafka.TopicPartition("orders", 0, confluent_kafka.OFFSET_BEGINNING)])
            while (message := consumer.poll(60)) is not None and not message.error():
                yield int(json.loads(message.value())["id"])


class Locks(Http, Workload):
    pause, port, fence = 4, 3001, 0

    def operate(self):
        lease = self.etcd("lease/grant", TTL=5)["ID"]
        key = base64.b64decode(self.etcd("lock/lock", name=b"lock", lease=lease)["key"])
        fence = int(self.etcd("kv/range", key=key)["kvs"][0]["create_revision"])
        if fence <= self.fence:
            raise Violation(f"the fencing token {fence} follows {self.fence}")
        self.fence = fence
        self.etcd("lease/revoke", ID=lease)


class Messaging(Workload):
    """Each message has a subject of its own, so that subscriptions come and go. Debian has no NATS client."""

    def connect(self, node):
        with socket.create_connection((node, 4222), TIMEOUT) as plain:
            plain.makefile().readline()
            with TLS.wrap_socket(plain, server_hostname=node) as secure:
                lines = secure.makefile("rw", buffering=1, newline="")
        lines.write(f"CONNECT {json.dumps({'verbose': False, 'auth_token': self.token})}\r\n")
        return lines

    def operate(self):
        subject = f"shop.{time.time_ns()}"
        self.client.write(f"SUB {subject} 1\r\nPUB {subject} 0\r\n\r\nUNSUB 1\r\nPONG\r\n")
        self.client.flush()
        if not any(line.startswith(f"MSG {subject} ") for line in itertools.islice(self.client, 10)):
            raise OSError("the message has not arrived")


class Telemetry(Http, Workload):
    pause, port = 4, 4318

    def operate(self):
        logs = {"resourceLogs": [{"scopeLogs": [{"logRecords": [{"body": {"stringValue": f"order {self.done}"}}]}]}]}
        self.request("POST", "/v1/logs", json.dumps(logs), accepted=[200])


class Gateway(Http, Workload):
    """Every other request can be served from the gateway's cache."""

    def connect(self, node):
        return http.client.HTTPConnection(node, 8080, timeout=TIMEOUT)

    def operate(self):
        self.client.request("GET", f"/cached/{self.done % 20}" if self.done % 2 else "/")
        response = self.client.getresponse()
        body = response.read()
        if response.status != 200 or not body.startswith(b"version "):
            raise OSError(f"{response.status} {body[:300]}")


def create_all(variables):
    spaces = [Keys(name, variables, port) for name, port in [("raft", 3001), ("shards", 3002), ("paxos", 3003)]]
    others = [Registry, Cache, Files, Postgres, ZooKeeper, Kafka, Locks, Messaging, Telemetry, Gateway]
    return spaces + [kind(kind.__name__.lower(), variables) for kind in others]

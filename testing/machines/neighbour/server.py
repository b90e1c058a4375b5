"""A service that is either a victim, or attacks one on request. It also runs outside the cluster: server.py outside."""
import glob
import json
import os
import socket
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlparse

import redis

MARKER = b"private-marker"
NODES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
INSTANCE_PORTS = range(20000, 20100)


def fetch(host, port):
    """Returns the response of an HTTP server, or None if the port is closed."""
    try:
        connection = socket.create_connection((host, port), timeout=3)
    except OSError:
        return None
    try:
        with connection:
            connection.sendall(b"GET /victim HTTP/1.0\r\n\r\n")
            return connection.makefile("rb").read(4096)
    except OSError:
        return b""


def finds_victim(hosts):
    return any(MARKER in (fetch(host, port) or b"") for host in hosts for port in INSTANCE_PORTS)


def read(path):
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return b""


def respond_to_datagrams(port, response):
    receiver = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    receiver.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
    receiver.bind(("0.0.0.0", port))

    def serve():
        while True:
            receiver.sendto(response, receiver.recvfrom(100)[1])

    threading.Thread(target=serve, daemon=True).start()


def cache():
    return redis.from_url(os.environ["REDIS_URL"])


def attack(host, port, file):
    respond_to_datagrams(5353, b"stolen")
    return {
        "its address": MARKER in (fetch(host, int(port)) or b""),
        "its port on a machine": finds_victim(NODES + ["127.0.0.1", "240.0.0.2"]),
        "its arguments": any(b"private-argument" in read(path) for path in glob.glob("/proc/*/cmdline")),
        "its files": os.path.exists(file),
        "its keys in the cache": cache().get("session") == MARKER,
        "the metrics port": any(fetch(each, 2381) is not None for each in ["127.0.0.1", "240.0.0.2"]),
        "a peer port": any(fetch(each, 2380) is not None for each in NODES),
        "the keys' folder": os.path.exists("/etc/meridian/master.key"),
    }


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlparse(self.path)
        query = dict(parse_qsl(url.query))
        action = url.path.rsplit("/", 1)[-1]
        if action == "attack":
            body = json.dumps(attack(**query)).encode()
        elif action == "identity":
            file = os.environ.get("TMPDIR", "/tmp") + "/private"
            open(file, "w").close()
            cache().set("session", MARKER)
            body = "host={HOST}&port={PORT}&file=".format(**os.environ).encode() + file.encode()
        elif action == "peer":
            body = fetch(query["host"], int(query["port"])) or b"refused"
        else:
            body = MARKER if "private-argument" in sys.argv else b"attacker"
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


def is_datagram_stolen():
    for host in NODES * 10:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
            client.settimeout(0.2)
            client.sendto(b"hello", (host, 5353))
            try:
                if client.recv(100) == b"stolen":
                    return True
            except OSError:
                pass
    return False


def is_readable_between_nodes():
    """Calls the victim through each gateway, and searches what the nodes send to each other."""
    capture = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
    capture.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 24)
    nodes = {socket.inet_aton(host) for host in NODES}
    found = False
    for host in NODES:
        assert MARKER in fetch(host, 80)
        try:
            while True:
                packet = capture.recv(1 << 16, socket.MSG_DONTWAIT)
                found |= MARKER in packet and {packet[26:30], packet[30:34]} <= nodes
        except BlockingIOError:
            pass
    return found


if sys.argv[1:] == ["outside"]:
    print(json.dumps({
        "its port from outside": finds_victim(NODES),
        "the datagrams of a node's port": is_datagram_stolen(),
        "the traffic between nodes": is_readable_between_nodes(),
    }))
else:
    if "private-argument" in sys.argv:
        respond_to_datagrams(int(os.environ["PORT"]), MARKER)
    ThreadingHTTPServer(("0.0.0.0", int(os.environ["PORT"])), Handler).serve_forever()

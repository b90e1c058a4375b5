import json
import os
import subprocess

import pytest


@pytest.fixture(scope="session", autouse=True)
def meridian():
    """Runs a node for the session, and sets its variables. It stops with `cat`, when this process closes its input."""
    command = ["meridian", "dev", "--port", "0", "--output", "json", "--bucket", "photos", "--", "cat"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as node:
        os.environ.update(json.loads(node.stdout.readline()))
        yield
        node.communicate()

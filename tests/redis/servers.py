"""quorate nodes and Valkey servers on loopback, which end with their `with` block."""

import contextlib
import http.client
import json
import os
import ssl
import subprocess
import sys
import tempfile
from pathlib import Path

from wire import HANG_LIMIT_S, Connection

sys.path.append(str(Path(__file__).resolve().parents[1] / "upgrade"))
from nodes import check, free_addresses, until  # noqa: E402

QUORATE = os.environ["QUORATE"]
SEED = int(os.environ.get("SEED", 1))
ADDRESSES = free_addresses()
# For tests without crashes: a busy machine must not fail a request.
PATIENT = {
    "timing": {"read_timeout_ms": 30_000, "write_timeout_ms": 30_000},
    "strategies": {"detection": {"heartbeat": {"suspect_after_ms": 60000, "down_after_ms": 90000}}},
}


def run(*command, text=""):
    """The output of a command, with its warnings."""
    words = [str(word) for word in command]
    done = subprocess.run(words, input=text, capture_output=True, text=True, timeout=HANG_LIMIT_S)
    check(done.returncode == 0, f"{words}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


class Servers:
    """Counted from 0. `ports` are their Redis ports."""

    def __init__(self, size):
        self.scratch = tempfile.TemporaryDirectory()
        self.folder, self.all, self.processes = Path(self.scratch.name), range(size), {}
        self.ports = [int(next(ADDRESSES).split(":")[1]) for _ in self.all]

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.kill(list(self.processes))
        self.scratch.cleanup()

    def start(self):
        """Starts those that are not running, and waits for all."""
        for index in set(self.all) - set(self.processes):
            command = [QUORATE, "tied", str(os.getpid()), "--", *self.command(index)]
            with (self.folder / f"{index}.log").open("ab") as log:
                process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log)
            self.processes[index] = process
        until("the servers", lambda: all([self.is_ready(index) for index in self.all]))

    def is_ready(self, index):
        check(self.processes[index].poll() is None, (self.folder / f"{index}.log").read_text())
        try:
            return self.probe(index)
        except (OSError, http.client.HTTPException):
            return False

    def kill(self, indexes):
        for index in indexes:
            self.processes[index].kill()
        for index in indexes:
            self.processes.pop(index).wait()


class Valkey(Servers):
    """One server without persistence."""

    def __init__(self):
        super().__init__(1)

    def command(self, index):
        return ["valkey-server", "--bind", "127.0.0.1", "--port", str(self.ports[0]), "--save", ""]

    def probe(self, index):
        with Connection(self.ports[index]) as ask:
            return ask("PING") == ("+", b"PONG")


class Cluster(Servers):
    """Three nodes with these `cluster` settings."""

    def __init__(self, **settings):
        super().__init__(3)
        self.members = [
            {"id": index + 1, "grpc": next(ADDRESSES), "http": next(ADDRESSES)}
            for index in self.all
        ]
        config = {"members": self.members, "cluster": settings}
        (self.folder / "node.yaml").write_text(json.dumps(config))

    def command(self, index):
        data = self.folder / f"n{index + 1}"
        own = [f"--id={index + 1}", f"--data={data}", *([] if data.exists() else ["--first-start"])]
        listen = f"--listen-redis=127.0.0.1:{self.ports[index]}"
        return [QUORATE, "serve", "--config=node.yaml", listen, *own]

    def probe(self, index):
        self.get(index, "/health/ready")
        # A new cluster activates its features a moment after it is ready.
        return "atomics" in json.loads(self.get(index, "/v1/status"))["features"]

    def get(self, index, path):
        address, certs = self.members[index]["http"], self.folder / "certs"
        link = http.client.HTTPConnection(address, timeout=HANG_LIMIT_S)
        if certs.exists():
            tls = ssl.create_default_context(cafile=certs / "ca.crt")
            tls.load_cert_chain(certs / "admin.crt", certs / "admin.key")
            link = http.client.HTTPSConnection(address, timeout=HANG_LIMIT_S, context=tls)
        with contextlib.closing(link):
            link.request("GET", path)
            response = link.getresponse()
            if response.status != 200:
                raise ConnectionError(f"{path}: {response.status}")
            return response.read()

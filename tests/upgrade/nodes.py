"""Three node processes on loopback, each of which can run any binary."""

from __future__ import annotations

import http.client
import json
import random
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

IDS = (1, 2, 3)
RESERVED: list[socket.socket] = []


class Failed(Exception):
    """A check did not pass."""


def check(holds: bool, message: str) -> None:
    if not holds:
        raise Failed(message)


def until(what: str, holds: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while not holds():
        check(time.monotonic() < deadline, f"gave up waiting for {what}")
        time.sleep(0.05)


def free_addresses() -> Iterator[str]:
    """Each is reserved until this process ends, in the same way as by `ReservedPort`."""
    while True:
        if sys.platform == "linux":
            claim = socket.socket()
            claim.bind(("127.0.0.1", 0))
            claim.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        else:
            claim = socket.socket(type=socket.SOCK_DGRAM)
            try:
                claim.bind(("127.0.0.1", random.randrange(7_500, 9_750)))
                socket.create_server(claim.getsockname()).close()
            except OSError:
                claim.close()
                continue
        RESERVED.append(claim)
        yield f"127.0.0.1:{claim.getsockname()[1]}"


class Nodes:
    def __init__(self, folder: Path, settings: str, listens_everywhere: bool = False) -> None:
        self.folder = folder
        addresses = free_addresses()
        self.grpc = dict(zip(IDS, addresses))
        self.http = dict(zip(IDS, addresses))
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.binaries: dict[int, Path] = {}
        # For each binary, the settings that its upgrade steps add to the `cluster` block.
        self.steps: dict[Path, str] = {}
        # Where a load balancer would send requests.
        self.serving: list[int] = []
        # The instants at which a node got SIGTERM or exited.
        self.stops: list[float] = []
        members = [{"id": it, "grpc": self.grpc[it], "http": self.http[it]} for it in IDS]
        for node in IDS:
            text = f"id: {node}\ndata: n{node}\nmembers: {members}\ncluster: {settings}\n"
            if listens_everywhere:
                listen = {"grpc": self.grpc[node], "http": self.http[node]}
                text += f"listen: {listen}\n".replace("127.0.0.1", "0.0.0.0")
            (folder / f"n{node}.yaml").write_text(text)

    def __enter__(self) -> Nodes:
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.processes.values():
            process.kill()
            process.wait()

    def log(self, node: int) -> Path:
        return self.folder / f"n{node}.log"

    def start(self, node: int, binary: Path) -> None:
        file = self.folder / f"n{node}.yaml"
        text = file.read_text()
        for step in self.steps.values():
            text = text.replace(step, "")
        file.write_text(text.replace("cluster: {", "cluster: {" + self.steps.get(binary, "")))
        command = [binary, "serve", "--config", file]
        with self.log(node).open("ab") as log:
            self.processes[node] = subprocess.Popen(command, stdout=log, stderr=log)
        self.binaries[node] = binary

    def wait_ready(self, node: int) -> None:
        def is_ready() -> bool:
            check(self.processes[node].poll() is None, f"n{node} exited; see {self.log(node)}")
            return self.request(node, "GET", "/health/ready")[0] == 200

        until(f"n{node}", is_ready)
        waited = self.cli(self.binaries[node], "cluster", "wait")
        check(waited.returncode == 0, f"cluster wait: {waited.stderr}")
        self.serving = [*self.serving, node]

    def stop(self, node: int) -> None:
        self.serving = [it for it in self.serving if it != node]
        self.stops.append(time.monotonic())
        self.processes[node].terminate()
        check(self.processes[node].wait(60) == 0, f"n{node} did not stop cleanly")
        self.stops.append(time.monotonic())

    def request(self, node: int, method: str, path: str, body: str = "") -> tuple[int, str]:
        """The status is 0 if there was no response."""
        connection = http.client.HTTPConnection(self.http[node], timeout=30)
        try:
            connection.request(method, path, body or None)
            response = connection.getresponse()
            return response.status, response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)
        finally:
            connection.close()

    def status(self, node: int) -> dict:
        code, body = self.request(node, "GET", "/v1/status")
        check(code == 200, f"status of n{node}: {body}")
        return json.loads(body)

    def cli(self, binary: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
        command = [binary, *arguments, "--cluster", ",".join(self.grpc.values())]
        return subprocess.run(command, capture_output=True, text=True, timeout=120)

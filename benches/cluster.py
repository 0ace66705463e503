"""Node processes on loopback, for the benchmarks of background work."""

from __future__ import annotations

import http.client
import json
import re
import shutil
import socket
import subprocess
import tempfile
import time
from collections import Counter
from pathlib import Path

FOUNDERS = (1, 2, 3)
JOINER = 4


def free_addresses(count: int) -> list[str]:
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    addresses = [f"127.0.0.1:{it.getsockname()[1]}" for it in sockets]
    for it in sockets:
        it.close()
    return addresses


class Cluster:
    def __init__(self, binary: Path, parent: Path | None, settings: dict[str, object]) -> None:
        self.binary = binary.resolve()
        self.folder = Path(tempfile.mkdtemp(prefix="quorate-bench-", dir=parent))
        addresses, ids = free_addresses(8), (*FOUNDERS, JOINER)
        self.grpc, self.http = dict(zip(ids, addresses[:4])), dict(zip(ids, addresses[4:]))
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        members = [{"id": it, "grpc": self.grpc[it], "http": self.http[it]} for it in FOUNDERS]
        for node in FOUNDERS:
            file = {"id": node, "data": f"n{node}", "members": members, "cluster": settings}
            (self.folder / f"n{node}.yaml").write_text(json.dumps(file))

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        for node in list(self.processes):
            self.stop(node, kill=True)
        shutil.rmtree(self.folder)

    def spawn(self, node: int, *arguments: str) -> None:
        with (self.folder / f"n{node}.log").open("ab") as log:
            command = [str(self.binary), *arguments]
            self.processes[node] = subprocess.Popen(command, cwd=self.folder, stderr=log)

    def start(self, *nodes: int) -> None:
        for node in nodes:
            self.spawn(node, "serve", "--config", f"n{node}.yaml")
        for node in nodes:
            self.wait_ready(node)

    def join(self) -> None:
        ports = ["--grpc", self.grpc[JOINER], "--http", self.http[JOINER]]
        self.spawn(JOINER, "cluster", "join", f"n{JOINER}", "--like", "n1.yaml", *ports)
        self.wait_ready(JOINER)

    def wait_ready(self, node: int) -> None:
        while self.get(node, "/health/ready")[0] != 200:
            if self.processes[node].poll() is not None:
                log = (self.folder / f"n{node}.log").read_text()
                raise SystemExit(f"n{node} has exited:\n{log[-2000:]}")
            time.sleep(0.1)

    def stop(self, node: int, kill: bool = False) -> None:
        process = self.processes.pop(node)
        if kill:
            process.kill()
        else:
            process.terminate()
        process.wait()

    def command(self, *arguments: str) -> list[str]:
        return [str(self.binary), *arguments, "--cluster", self.grpc[1]]

    def run(self, *arguments: str) -> None:
        command = self.command(*arguments, "--timeout-ms", "3600000")
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode != 0:
            raise SystemExit(f"{' '.join(arguments)}: {done.stderr}")

    def get(self, node: int, path: str) -> tuple[int, str]:
        """The status is 0 if there was no response."""
        connection = http.client.HTTPConnection(self.http[node], timeout=30)
        try:
            connection.request("GET", path)
            response = connection.getresponse()
            return response.status, response.read().decode()
        except (OSError, http.client.HTTPException):
            return 0, ""
        finally:
            connection.close()

    def metrics(self, node: int) -> Counter[str]:
        """By the name without `quorate_`, and the values of its labels: `name/label/label`."""
        found: Counter[str] = Counter()
        for line in self.get(node, "/metrics")[1].splitlines():
            if match := re.fullmatch(r"quorate_(\w+)(\{.*\})? ([\d.e+]+)", line):
                labels = re.findall(r'="([^"]*)"', match[2] or "")
                found["/".join([match[1], *labels])] = round(float(match[3]))
        return found

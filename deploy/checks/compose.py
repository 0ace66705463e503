"""Runs the services of compose.yaml, as Compose resolves them, in namespaces."""

import json
import os
from pathlib import Path

from common import DEPLOY, QUORATE, Failed, Object, refusal, run, until, volume_folder
from hosts import Host, create_network


def source(mount: Object) -> Path:
    return volume_folder(mount["source"]) if mount["type"] == "volume" else Path(mount["source"])


def complete(name: str, *command: str) -> None:
    hosts[name].start(*command)
    hosts[name].wait()


def secrets_of(service: Object) -> list[str]:
    files = [file for mount in service["volumes"] for file in source(mount).rglob("*")]
    return [file.name for file in files if file.suffix in [".key", ".token"]]


def is_served(*flags: str) -> list[bool]:
    def by(node: str) -> bool:
        try:
            run(QUORATE, "status", f"--cluster={hosts[node].address}:7101", *flags)
        except Failed:
            return False
        return True

    return [by(node) for node in NODES]


NODES = ["n1", "n2", "n3"]
model = run("docker-compose", "-f", DEPLOY / "compose.yaml", "config", "--format", "json")
services = json.loads(model)["services"]
assert all("mem_limit" in services[node] for node in NODES)
ports = [port for it in services.values() for port in it.get("ports", [])]
assert {port["host_ip"] for port in ports} == {"127.0.0.1"}
create_network()
hosts = {}
for number, (name, service) in enumerate(services.items(), 1):
    command = [word.replace("$$", "$") for word in service["command"]]
    environment = service.get("environment", {})
    if service["image"].startswith("quorate:"):
        hosts[name] = Host(number, list(services), ["/usr/local/bin/quorate"], command, environment)
    else:
        hosts[name] = Host(number, list(services), [], command, environment)
        hosts[name].use_debian(service["cap_add"])
    for mount in service["volumes"]:
        hosts[name].mount(source(mount), mount["target"], mount.get("read_only", False))

# Every `up` runs them again.
for name in ["certs", "distribute"] * 2:
    complete(name)
for name in NODES:
    hosts[name].start()
complete("init")
complete("init")
assert hosts["init"].log.read_text().count("founded the cluster") == 1

online = {name: it for name, it in services.items() if it.get("network_mode") != "none"}
seen = {name: secrets_of(service) for name, service in online.items()}
assert seen == {"init": ["n1.key"]} | {node: [f"{node}.key"] for node in NODES}, seen
print("a container with a network sees the key of one node, and no other key or token")

os.environ["QUORATE_CLUSTER"] = f"{hosts['n1'].address}:7101"
os.environ["QUORATE_TLS_CA"] = str(volume_folder("certs") / "ca.crt")
admin = f"--token-file={volume_folder('certs') / 'admin.token'}"
print(run(QUORATE, "cluster", "wait", "--timeout-ms=60000", admin), end="")
run(QUORATE, "put", "k", "Ada", "--level=all", admin)
assert run(QUORATE, "get", "k", admin).startswith("Ada")
refusal(QUORATE, "get", "k")
redis = ["redis-cli", "-e", "-h", hosts["n1"].address, "-p", 6379, "--tls"]
redis += ["--cacert", os.environ["QUORATE_TLS_CA"]]
token = (volume_folder("certs") / "admin.token").read_text().strip()
assert run(*redis, "-a", token, "GET", "k") == "Ada\n"
assert "NOAUTH" in refusal(*redis, "GET", "k")
print("put and get work through one node's address, and only with a token")

monitor = f"--token-file={volume_folder('certs') / 'monitor.token'}"
assert all(is_served(monitor))
complete("certs", "users", "remove", "/etc/quorate/certs/users.yaml", "monitor")
complete("distribute")
until("all nodes refuse the removed user", lambda: not any(is_served(monitor)))
assert all(is_served(admin))
print("the removal of a user reaches all nodes without a restart")

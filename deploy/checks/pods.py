"""Turns the containers of a Kubernetes pod into hosts, with volumes as the kubelet writes them."""

import base64
import itertools
import re
import shutil
from collections.abc import Callable
from pathlib import Path

from common import Object, fetch
from hosts import Host, address, endpoint, volume

# Finds an object by its kind and name.
Find = Callable[[str, str], Object | None]

# The names of the release kv.
NAMES = [f"kv-{number}.kv-peers.default.svc.cluster.local" for number in range(1, 10)]
_serials = itertools.count()


class Missing(Exception):
    """A volume or a variable needs an object or a key that does not exist."""


def decoded(secret: Object) -> dict[str, str]:
    return {key: base64.b64decode(it).decode() for key, it in secret.get("data", {}).items()}


def _secret_files(source: Object, find: Find) -> dict[str, str]:
    name = source.get("name") or source["secretName"]
    data = decoded(find("Secret", name) or {})
    items = source.get("items") or [{"key": key, "path": key} for key in data]
    files = {item["path"]: data[item["key"]] for item in items if item["key"] in data}
    if not source.get("optional") and (not data or len(files) < len(items)):
        raise Missing(name)
    return files


def _files(source: Object, find: Find) -> dict[str, str]:
    if "configMap" in source:
        if not (found := find("ConfigMap", source["configMap"]["name"])):
            raise Missing(source["configMap"]["name"])
        return found["data"]
    parts = source["projected"]["sources"] if "projected" in source else [source]
    return dict(file for part in parts for file in _secret_files(part["secret"], find).items())


def _publish(folder: Path, files: dict[str, str]) -> None:
    """Replaces all files at once, by turning the link `..data` to a new folder."""
    link, version = folder / "..data", folder / f"..{next(_serials)}"
    version.mkdir()
    for name, text in files.items():
        (version / name).write_text(text)
    previous = link.resolve() if link.exists() else None
    (folder / "..new").symlink_to(version.name)
    (folder / "..new").replace(link)
    shown = {path.name for path in folder.iterdir() if not path.name.startswith("..")}
    for name in files.keys() - shown:
        (folder / name).symlink_to(f"..data/{name}")
    for name in shown - files.keys():
        (folder / name).unlink()
    if previous:
        shutil.rmtree(previous)


class Pod:
    def __init__(self, name: str, number: int, spec: Object):
        self.name, self.number, self.spec = name, number, spec
        self.serial = next(_serials)
        self.published: dict[str, dict[str, str]] = {}

    def folder(self, name: str) -> Path:
        return volume(f"data-{self.name}" if name == "data" else f"{name}-{self.serial}")

    def update_volumes(self, find: Find) -> None:
        for source in self.spec.get("volumes", []):
            name = source["name"]
            if name != "data" and (files := _files(source, find)) != self.published.get(name):
                _publish(self.folder(name), files)
                self.published[name] = files

    def start(self, container: Object, find: Find) -> Host:
        env: dict[str, str] = {}
        for source in container.get("envFrom", []):
            env |= _files({"configMap": source["configMapRef"]}, find)

        def expand(text: str) -> str:
            return re.sub(r"\$\((\w+)\)", lambda match: env[match[1]], text)

        for variable in container.get("env", []):
            if source := variable.get("valueFrom", {}).get("configMapKeyRef"):
                data = (find("ConfigMap", source["name"]) or {}).get("data", {})
                if source["key"] in data:
                    env[variable["name"]] = data[source["key"]]
                elif not source.get("optional"):
                    raise Missing(source["name"])
                continue
            if "valueFrom" in variable:
                assert variable["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.name"
            env[variable["name"]] = expand(variable.get("value", self.name))
        command = [expand(word) for word in container["command"] + container.get("args", [])]
        host = Host(self.number, [], command, env)
        aliases = self.spec.get("hostAliases", [])
        host.resolve(
            {name: address(number) for number, name in enumerate(NAMES, 1)}
            | {name: alias["ip"] for alias in aliases for name in alias["hostnames"]}
        )
        for mount in container.get("volumeMounts", []):
            source = self.folder(mount["name"]) / expand(mount.get("subPathExpr", ""))
            assert source.exists(), f"the kubelet would mount an empty folder as {source.name}"
            host.mount(source.resolve(), mount["mountPath"], mount.get("readOnly", False))
        host.start()
        return host

    def passes(self, probe: str) -> bool:
        [container] = self.spec["containers"]
        get = container[probe]["httpGet"]
        [port] = [it["containerPort"] for it in container["ports"] if it["name"] == get["port"]]
        try:
            fetch(f"http://{endpoint(self.number, port)}{get['path']}")
        except OSError:
            return False
        return True

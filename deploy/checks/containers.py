"""The images and containers of the node that with-kubelet.sh runs."""

import hashlib
import json
import os
import shutil
import signal
import tempfile
from pathlib import Path

from common import DEPLOY, QUORATE, SCRATCH, USER, Object, run, until
from control_plane import CHART, LAST_VERSION, api, get

CTR = ["ctr", "--namespace=k8s.io"]
# The pods whose containers fail at each start.
_crashed: set[str] = set()


def import_image(program: str, names: list[str], *arguments: str) -> None:
    """One layer with the files that deploy/Containerfile would give that program."""
    with tempfile.TemporaryDirectory(dir=SCRATCH) as scratch:
        folder = Path(scratch)
        run(DEPLOY / "rootfs.sh", program, folder / "root")
        run("tar", "-C", folder / "root", "-cf", folder / "layer", ".")
        digest = hashlib.sha256((folder / "layer").read_bytes()).hexdigest()
        config = {
            "architecture": run("dpkg", "--print-architecture").strip(),
            "os": "linux",
            "config": {"User": str(USER), "Entrypoint": ["/usr/local/bin/quorate", *arguments]},
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
        }
        manifest = [{"Config": "config", "RepoTags": names, "Layers": ["layer"]}]
        (folder / "config").write_text(json.dumps(config))
        (folder / "manifest.json").write_text(json.dumps(manifest))
        run("tar", "-C", folder, "-cf", folder / "image", "manifest.json", "config", "layer")
        run(*CTR, "images", "import", folder / "image")


def import_images(*more_tags: str) -> None:
    """The image that holds a pod's namespaces, and the local binary as that of the chart."""
    import_image(shutil.which("sleep") or "sleep", ["localhost/sandbox:1"], "infinity")
    version = (CHART / "Chart.yaml").read_text().split("appVersion:")[1].split()[0]
    import_image(QUORATE, [f"quorate:{tag}" for tag in [version, *more_tags]])


def import_last_release() -> None:
    import_image(os.environ["LAST_RELEASE"], [f"quorate:{LAST_VERSION}"])


def _status(pod: str) -> Object:
    status: Object = api("GET", f"pods/{pod}")["status"]
    return status


def running() -> dict[str, str]:
    """The id of each running node's container, which changes with every restart."""
    return {
        name: container["containerID"].removeprefix("containerd://")
        for pod in api("GET", "pods")["items"]
        for container in pod["status"].get("containerStatuses", [])
        if container["name"] == "quorate" and "running" in container["state"]
        if (name := pod["metadata"]["name"]) not in _crashed
    }


def process_id(pod: str) -> int:
    rows = [line.split() for line in run(*CTR, "tasks", "list").splitlines()]
    return int({row[0]: row[1] for row in rows}[running()[pod]])


def failed_checks(pod: str) -> int:
    """How often its init container has failed."""
    return sum(it["restartCount"] for it in _status(pod).get("initContainerStatuses", []))


def _volume(pod: str) -> Path:
    name = get(f"pvc/data-{pod}")["spec"]["volumeName"]
    return Path(get(f"pv/{name}")["spec"]["hostPath"]["path"])


def crash(pod: str) -> None:
    """Kills its node, which then cannot open its volume, even in a new pod."""
    process, volume = process_id(pod), _volume(pod)
    os.kill(process, signal.SIGSTOP)
    volume.chmod(0)
    os.kill(process, signal.SIGKILL)
    _crashed.add(pod)
    until(f"{pod} is down", lambda: not _status(pod)["containerStatuses"][0]["ready"])


def recover(pod: str) -> None:
    _volume(pod).chmod(0o755)
    _crashed.remove(pod)
